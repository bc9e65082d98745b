/**
 * Lists the keys of a bucket, the records beneath a key, or the matches of an index, one page per request. Listings
 * share their paths with single keys, so {@code KvResource} receives them and calls {@link KeyListings}.
 */
@NullMarked
package dev.gramme.http.rest.listing;

import org.jspecify.annotations.NullMarked;
