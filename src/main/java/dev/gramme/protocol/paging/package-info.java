/**
 * Collects the pages that clients see from the pages of single partitions: {@link KeyListing} for a range of keys, and
 * {@link IndexListing} for a query of an index. A position advances only past what its page covers, so a listing
 * neither skips nor repeats a key when a page ends early.
 *
 * <p>These loops send nothing themselves. They return a {@link Reading}, which the caller carries out.
 */
@NullMarked
package dev.gramme.protocol.paging;

import org.jspecify.annotations.NullMarked;
