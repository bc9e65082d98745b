/** What the front ends share for listings. The paging of keys is in {@code protocol.paging}. */
@NullMarked
package dev.gramme.http.listing;

import org.jspecify.annotations.NullMarked;
