/** The JSON of members, rings, plans, repairs and scrubs. */
@NullMarked
package dev.gramme.api.cluster;

import org.jspecify.annotations.NullMarked;
