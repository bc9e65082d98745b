/**
 * Background requests between nodes. At the sender, they wait for their replies in the {@link PendingRequests}. At the
 * receiver, they wait for their turn in the {@link DeferredRequests}.
 *
 * <p>For example, n1 asks n2 for a page of a partition that it is taking over. n2 is busy with clients, and defers the
 * request until its budget allows the read. If n1 times out first, it backs off and asks again, and the new request
 * replaces any earlier one that n2 still holds.
 */
@NullMarked
package dev.gramme.protocol.core.pending;

import org.jspecify.annotations.NullMarked;
