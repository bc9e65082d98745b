/** Walks through the keys of a bucket or an index, page by page, for all front ends. */
@NullMarked
package dev.gramme.http.listing;

import org.jspecify.annotations.NullMarked;
