package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;

/**
 * A get that this node coordinates, with its partition, quorum and deadline worked out. It comes from a client, or from
 * a listing that needs the value of a key.
 *
 * @param requester receives the outcome
 * @param needed R
 * @param strictRing for a strict get, the version of the ring whose owners count; else 0
 */
public record GetRequest(
        Requester requester, Key key, int partition, int needed, Quorum quorum, long strictRing, long deadlineNanos) {
    /** Takes the answer. */
    public interface Requester {
        void answer(GetOutcome outcome, EventContext event);

        /**
         * Whether the requester may read other keys as soon as it has the answer, as a listing does. The data loop asks
         * this to predict whether handling a reply may block on the disk.
         */
        default boolean getsOthersNext() {
            return false;
        }
    }

    public static GetRequest of(Requester requester, GetCommand command, EventContext event) {
        Key key = command.key();
        int partition = event.cluster().partitionOf(key);
        Quorum quorum = command.options().quorum();
        ClusterView view = event.cluster().view();
        return new GetRequest(
                requester,
                key,
                partition,
                QuorumRules.ofGet(command.options(), event.cluster().bucket(key.bucket()), view, partition),
                quorum,
                quorum.isStrict() ? view.ring().version() : 0,
                event.nanosIn(command.options().timeoutMillis()));
    }

    /** Whether only the key's N owners count, and no fallbacks. */
    public boolean strict() {
        return quorum.isStrict();
    }
}
