/**
 * Chooses the node for a request. {@link Router} asks the owners that {@link Discovery} has found, prefers the quick
 * ones, and falls back on the {@link NodeList} that the application gave. It is internal, and may change in any
 * release.
 */
@NullMarked
package dev.gramme.client.routing;

import org.jspecify.annotations.NullMarked;
