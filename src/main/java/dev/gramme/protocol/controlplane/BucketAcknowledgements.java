package dev.gramme.protocol.controlplane;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEffect.BucketSet;
import dev.gramme.protocol.controlplane.admin.KeyAgreement;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Holds back the answer to a change of bucket properties until a disk has the change, normally this node's own.
 *
 * <p>If that disk refuses, the node still uses the change, because it may be meant to make room. But a restart would
 * undo it, so the node pings the other members until one has the same catalogue on its disk. If none has in time, the
 * answer is {@link BucketSet.Result#UNSAVED}. Further changes are refused until the disk has taken that one.
 */
final class BucketAcknowledgements {
    private static final long TIMEOUT_NANOS = 2_000_000_000L;
    private static final long REPEAT_NANOS = 25_000_000L;

    /**
     * Above the sequence numbers of failure detection, and below those of {@link KeyAgreement}. One number is enough,
     * because an answer that matches the catalogue can't be older than the change.
     */
    static final long PING_SEQUENCE = 1L << 62;

    /** @param version the first published catalogue with the change */
    private record Unwritten(BucketSet answer, long version) {}

    private record Refused(BucketSet answer, long deadlineNanos) {}

    private final List<Unwritten> unwritten = new ArrayList<>();
    private final List<Refused> refused = new ArrayList<>();

    /** The members that have confirmed the catalogue during the current event. */
    private final SortedSet<NodeId> confirming = new TreeSet<>();

    /** By member, the latest version of this node's catalogue that it has had on its disk. */
    private final SortedMap<NodeId, Long> confirmedVersions = new TreeMap<>();

    private boolean isDiskRefusing;
    private long version;
    private long savedVersion;
    private long nextPingNanos;

    /** Returns the version of a changed catalogue. The one that was loaded from the disk has 0. */
    long nextVersion() {
        return ++version;
    }

    /** Whether the present catalogue is on this node's disk. */
    boolean isSaved() {
        return savedVersion == version;
    }

    /** Whether this node's disk has this version of the catalogue, or a later one. */
    boolean hasSaved(long least) {
        return savedVersion >= least;
    }

    long version() {
        return version;
    }

    /** Whether this node's disk has refused the last write of the catalogue. */
    boolean isDiskRefusing() {
        return isDiskRefusing;
    }

    /** Whether the member's disk is known to have this version of the catalogue, or a later one. */
    boolean isSavedBy(NodeId member, NodeId self, long least) {
        return member.equals(self) ? hasSaved(least) : confirmedVersions.getOrDefault(member, -1L) >= least;
    }

    /** Answers once the present catalogue is on a disk. */
    void acknowledge(BucketSet answer, List<ControlEffect> effects) {
        if (isSaved()) {
            effects.add(answer);
        } else {
            unwritten.add(new Unwritten(answer, version));
        }
    }

    void writeEnded(ControlEvent.BucketsSaved write, long nowNanos, List<ControlEffect> effects) {
        if (refused.isEmpty()) {
            nextPingNanos = nowNanos;
        }
        while (!unwritten.isEmpty() && unwritten.getFirst().version() <= write.version()) {
            refused.add(new Refused(unwritten.removeFirst().answer(), nowNanos + TIMEOUT_NANOS));
        }
        isDiskRefusing = !write.isSaved();
        if (write.isSaved()) {
            // Writes end in order, so this one includes all changes that were refused before.
            savedVersion = write.version();
            acknowledgeRefused(effects);
        }
    }

    /** The node has answered a ping, and has the present catalogue on its disk. */
    void confirmedBy(NodeId node) {
        confirming.add(node);
        confirmedVersions.put(node, version);
    }

    /** When {@link #advance} is due. */
    long dueNanos() {
        return refused.isEmpty() ? Long.MAX_VALUE : nextPingNanos;
    }

    /**
     * Answers for the changes that the disk has refused, or asks again. Must be called after each event.
     *
     * @param members those of the settled ring. Any other node may give up its disk without notice
     */
    void advance(
            NodeId self,
            SortedSet<NodeId> members,
            KeyAgreement.Pings pings,
            long nowNanos,
            List<ControlEffect> effects) {
        boolean isConfirmed = confirming.stream().anyMatch(members::contains);
        confirming.clear();
        if (isConfirmed) {
            acknowledgeRefused(effects);
        }
        if (refused.isEmpty() || nowNanos < nextPingNanos) {
            return;
        }
        List<NodeId> others = members.stream().filter(id -> !id.equals(self)).toList();
        while (!refused.isEmpty()
                && (others.isEmpty() || nowNanos >= refused.getFirst().deadlineNanos())) {
            BucketSet answer = refused.removeFirst().answer();
            String why = "this node could not write a change of the bucket "
                    + answer.properties().bucket() + " to its disk, and no other member has confirmed it";
            effects.add(new BucketSet(answer.request(), answer.properties(), BucketSet.Result.UNSAVED, why));
        }
        nextPingNanos = nowNanos + REPEAT_NANOS;
        others.forEach(id -> pings.ping(id, PING_SEQUENCE));
    }

    private void acknowledgeRefused(List<ControlEffect> effects) {
        refused.forEach(change -> effects.add(change.answer()));
        refused.clear();
    }
}
