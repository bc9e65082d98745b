/** Adapts the cache in {@link dev.gramme.client.cache} to {@code @Cacheable}. */
@NullMarked
package dev.gramme.spring.cache;

import org.jspecify.annotations.NullMarked;
