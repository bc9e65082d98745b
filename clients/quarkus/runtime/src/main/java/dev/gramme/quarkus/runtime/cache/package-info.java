/** The backend for the caching annotations of Quarkus. Not an API. */
@NullMarked
package dev.gramme.quarkus.runtime.cache;

import org.jspecify.annotations.NullMarked;
