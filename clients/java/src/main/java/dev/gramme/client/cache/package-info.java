/**
 * The cache behind {@code @CacheResult} in Quarkus and {@code @Cacheable} in Spring. Not an API.
 *
 * <p><b>A hit returns what the method returned.</b> A JSON mapper is set up for responses, so it hides fields and
 * forgets classes. {@code EntryWriter} therefore stores the class and every field of each object, and refuses a result
 * that it can't store whole. An entry whose classes have changed since is a miss.
 *
 * <p>Concurrent callers share one of the {@code Lookups}, and all callers skip the cluster during an {@code Outage}.
 */
@NullMarked
package dev.gramme.client.cache;

import org.jspecify.annotations.NullMarked;
