package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import java.util.function.Function;

/**
 * The pages of several owners as one. A key that has a state here needs no get. In a strong bucket, that state is just
 * the decided version.
 *
 * @param owners the R of the listing
 * @param fence the lowest of the pages' fences. It goes with each state to its reader, so that replicas can refuse a
 *     write that builds on a state from before a purge, which could bring a deleted value back
 * @param isStrong whether the states were compared as a {@link StrongPage}. An owner has then decided that their values
 *     have not expired, and this node must not judge that again by its own clock
 * @param toAnswer turns the keys, once they are read, into the client's answer. A sorted listing needs this to order
 *     its items by the values that were read
 */
record MergedPage(
        KeyPage page,
        int owners,
        PurgeFence fence,
        boolean isStrong,
        Function<ListOutcome.Keys, ListOutcome> toAnswer) {
    MergedPage(KeyPage page, int owners, PurgeFence fence, boolean isStrong) {
        this(page, owners, fence, isStrong, read -> read);
    }

    /** Gets exactly one call. */
    interface Receiver {
        /** @param source has produced the page, and is finished */
        void merged(MergedPage page, Operation source, EventContext event);

        /** Takes a failure or a page of buckets. */
        void ended(ListOutcome outcome, EventContext event);
    }
}
