/**
 * Collects the pages that clients see from the pages of single partitions: {@link KeyListing} for a range of keys, and
 * {@link IndexListing} for a query of an index. A position advances only past what its page covers, so a listing
 * neither skips nor repeats a key when a page ends early.
 *
 * <p>For example, a client lists three keys. Partition 0 holds a, and partition 1 holds b, c and d. The page has a, b
 * and c, and its position says "partition 1, after c". If the owners of partition 1 do not answer, the page has only a,
 * and its position is the beginning of partition 1.
 *
 * <p>These loops send nothing themselves. They return a {@link Reading}, which the caller carries out.
 */
@NullMarked
package dev.gramme.protocol.paging;

import org.jspecify.annotations.NullMarked;
