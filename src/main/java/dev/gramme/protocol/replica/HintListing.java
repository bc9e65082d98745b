package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Answers a {@link ListRequest.Hinted} from this node's hints, on the loop and in small pages. */
final class HintListing {
    private static final Knob PAGE_KEYS = new Knob("page of hinted keys", 64, 2);
    private static final int PAGE_BYTES = 256 << 10;

    private final NodeId self;
    private final Hints hints;
    private final PendingStateView stateView;
    private final IncompletePartitions incompletePartitions;

    HintListing(NodeId self, Hints hints, PendingStateView stateView, IncompletePartitions incompletePartitions) {
        this.self = self;
        this.hints = hints;
        this.stateView = stateView;
        this.incompletePartitions = incompletePartitions;
    }

    ListReply.Hinted answer(ListRequest.Hinted request, ClusterState cluster) {
        int partition = request.partition();
        // The listing that follows could not count on this replica.
        if (cluster.owns(self, partition)
                && cluster.statusFor(/* strictRing= */ 1, incompletePartitions.statusOf(partition))
                        != ReplicaStatus.OK) {
            return request.refusal(ReplicaStatus.INCOMPLETE);
        }
        try {
            return page(request, cluster);
        } catch (UnreadableException alreadyReported) {
            return request.refusal(ReplicaStatus.STORAGE_BROKEN);
        }
    }

    private ListReply.Hinted page(ListRequest.Hinted request, ClusterState cluster) {
        int partition = request.partition();
        int limit = cluster.knobs().of(PAGE_KEYS);
        List<Key> keys = hints.hasAny(partition) ? keys(request, limit) : List.of();
        Key last = keys.size() == limit ? keys.getLast() : null;
        List<Message.KeyState> found = new ArrayList<>();
        long bytes = 0;
        for (Key key : keys) {
            if (request.range().contains(key)) {
                VersionSet state = stateView.hinted(partition, key);
                // A hint may point to this node's own state, which is listed anyway while the node is an owner.
                if (!cluster.view().ring().owns(self, partition)) {
                    state = state.mergeAndRemember(stateView.owned(partition, key));
                }
                if (!state.values().isEmpty()) {
                    found.add(new Message.KeyState(key, StateDigest.of(state), state));
                    bytes += StateCodec.sizeHint(state);
                }
            }
            if (bytes >= PAGE_BYTES) {
                last = key;
                break;
            }
        }
        // Hints are stored in another order than messages list keys in.
        found.sort(Comparator.comparing(Message.KeyState::key));
        return new ListReply.Hinted(
                request.id(),
                ReplicaStatus.OK,
                found,
                last,
                cluster.purgeFences().promisedFence(partition));
    }

    /** Returns the next hinted keys that may be of the range's bucket, or of its records. */
    private List<Key> keys(ListRequest.Hinted request, int limit) {
        String bucket = request.range().bucket();
        String end = bucket + (char) (Key.RECORD_MARKER + 1);
        Key after = request.after() == null ? new Key(bucket, Bytes.EMPTY) : request.after();
        return hints.counts().keySet().stream()
                .flatMap(owner -> hints.keys(owner, request.partition(), after, limit).stream())
                .filter(key -> key.encodedBucket().compareTo(end) < 0)
                .sorted(Key::compareEncoded)
                .distinct()
                .limit(limit)
                .toList();
    }
}
