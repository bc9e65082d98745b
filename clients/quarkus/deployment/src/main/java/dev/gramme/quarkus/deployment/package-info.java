/** The build steps of the Quarkus extension, and its Dev Services. */
@NullMarked
package dev.gramme.quarkus.deployment;

import org.jspecify.annotations.NullMarked;
