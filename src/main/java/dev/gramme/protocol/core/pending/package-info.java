/**
 * Background requests between nodes. At the sender, they wait for their replies in the {@link PendingRequests}. At the
 * receiver, they wait for their turn in the {@link DeferredRequests}.
 */
@NullMarked
package dev.gramme.protocol.core.pending;

import org.jspecify.annotations.NullMarked;
