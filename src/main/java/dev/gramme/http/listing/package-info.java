/** Carries out listings for all front ends. The paging of keys is in {@code protocol.paging}. */
@NullMarked
package dev.gramme.http.listing;

import org.jspecify.annotations.NullMarked;
