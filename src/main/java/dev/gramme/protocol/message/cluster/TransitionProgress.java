package dev.gramme.protocol.message.cluster;

import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import org.jspecify.annotations.Nullable;

/**
 * A member's progress in a transition. All members go through its phases in step. Each gossips its progress, so that
 * the others know when they may enter the next phase. So it contains only what the member has stored durably and what
 * all its data loops already use.
 *
 * @param settled the version of its settled ring; 0 if it knows none
 * @param proposal identifies the proposed ring to which it is moving; null outside a transition
 * @param phase its phase in the transition; null before the first one
 * @param gained the number of partitions that it gains
 * @param received how many of these it holds already
 * @param receivedBytes bytes of states received for this proposal since its process started
 * @param bytesPerSecond its speed over the last seconds
 */
public record TransitionProgress(
        long settled,
        Proposal.@Nullable Id proposal,
        @Nullable Phase phase,
        int gained,
        int received,
        long receivedBytes,
        long bytesPerSecond) {
    public static final TransitionProgress NONE = new TransitionProgress(0, null, null, 0, 0, 0, 0);
}
