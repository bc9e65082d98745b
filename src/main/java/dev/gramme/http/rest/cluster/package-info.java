/** REST resources for operators: members, ring changes, repair, scrub, backup and restore. */
@NullMarked
package dev.gramme.http.rest.cluster;

import org.jspecify.annotations.NullMarked;
