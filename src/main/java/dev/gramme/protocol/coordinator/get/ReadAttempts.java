package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.replica.ReadResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that one get has asked, what they answered, and which answers count. Counts their messages in
 * {@link PeerLatency}.
 *
 * <p>An answer from an incomplete partition does not count towards R, but its state is merged. An answer that is older
 * than a known purge of tombstones does not count at all, even if it came before this node heard of the purge: it may
 * hold a value that was deleted.
 */
final class ReadAttempts {
    private final int partition;
    private final PeerLatency latency;
    /** In the order in which they were asked. */
    private final List<ReadAttempt> all = new ArrayList<>(3);

    private GetTracker tracker;
    private PurgeFence purgedFence;
    private @Nullable NodeId fastest;

    /**
     * @param needed R
     * @param purgedFence the fence of the last purge that this node knows of
     */
    ReadAttempts(int partition, int needed, PurgeFence purgedFence, PeerLatency latency) {
        this.partition = partition;
        this.tracker = GetTracker.waitingFor(needed);
        this.purgedFence = purgedFence;
        this.latency = latency;
    }

    /** In the order in which they were asked. */
    List<ReadAttempt> all() {
        return all;
    }

    GetTracker tracker() {
        return tracker;
    }

    /** Whether R replies can't be expected from the replicas asked so far. The reply of a suspect is not expected. */
    boolean isAnotherNeeded(ClusterView view) {
        int expected = tracker.replies();
        for (int i = 0; i < all.size(); i++) {
            ReadAttempt attempt = all.get(i);
            expected += attempt.isWaiting() && view.isReadable(attempt.node) ? 1 : 0;
        }
        return expected < tracker.needed();
    }

    /**
     * Whether nothing was found, but a disk may be to blame: an owner's replica is damaged or unreadable, and no intact
     * one has confirmed that the key is absent. The empty answers of fallbacks confirm nothing.
     */
    boolean isAbsenceInDoubt(Ring ring) {
        if (!tracker.merged().isEmpty()) {
            return false;
        }
        boolean isInDoubt = false;
        for (int i = 0; i < all.size(); i++) {
            ReadAttempt attempt = all.get(i);
            if (attempt.status != null && ring.owns(attempt.node, partition)) {
                if (attempt.state == ReadAttempt.State.COMPLETE) {
                    return false;
                }
                isInDoubt |= attempt.status == ReplicaStatus.DAMAGED || attempt.status == ReplicaStatus.STORAGE_BROKEN;
            }
        }
        return isInDoubt;
    }

    /** Returns null if the node has not been asked. */
    @Nullable
    ReadAttempt of(NodeId node) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).node.equals(node)) {
                return all.get(i);
            }
        }
        return null;
    }

    boolean isAnyDamaged() {
        return all.stream().anyMatch(attempt -> attempt.status == ReplicaStatus.DAMAGED);
    }

    /** Returns the merged state for the client. As a safety check, counts the answers again without the tracker. */
    VersionSet result() {
        int nodes = 0;
        for (int i = 0; i < all.size(); i++) {
            nodes += all.get(i).isMerged() ? 1 : 0;
        }
        Invariants.check(nodes >= tracker.needed(), "a get returns the states of R distinct nodes");
        return tracker.merged();
    }

    /** The first owner whose answer counted, which is preferred for the client's next put; null if there is none. */
    @Nullable
    NodeId fastest() {
        return fastest;
    }

    ReadAttempt add(NodeId node, long nowNanos) {
        ReadAttempt attempt = new ReadAttempt(node, nowNanos);
        all.add(attempt);
        tracker = tracker.withAsked();
        return attempt;
    }

    /**
     * Returns the waiting attempt of {@code node}, whose message is then no longer in flight; null if there is none.
     * The caller must go on with {@link #read} or {@link #refused}.
     */
    @Nullable
    ReadAttempt stopWaitingFor(NodeId node) {
        for (int i = 0; i < all.size(); i++) {
            ReadAttempt attempt = all.get(i);
            if (attempt.node.equals(node) && attempt.isWaiting()) {
                latency.ended(node, RequestKind.READ);
                return attempt;
            }
        }
        return null;
    }

    /** Returns the attempt that has asked {@code node} for a digest and lacks it; null if there is none. */
    @Nullable
    ReadAttempt awaitingDigestOf(NodeId node) {
        for (ReadAttempt attempt : all) {
            if (attempt.node.equals(node) && attempt.isAskedForDigest && attempt.isSilent()) {
                return attempt;
            }
        }
        return null;
    }

    /** Returns the first attempt that has a state; null if there is none. */
    @Nullable
    ReadAttempt firstMerged() {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).isMerged()) {
                return all.get(i);
            }
        }
        return null;
    }

    /** Whether no state has arrived yet, but a replica has been asked for one. */
    boolean awaitsFirstState() {
        boolean isAsked = false;
        for (int i = 0; i < all.size(); i++) {
            isAsked |= all.get(i).isWaiting() && !all.get(i).isAskedForDigest;
        }
        return isAsked && firstMerged() == null;
    }

    /** How many digests wait for their state. */
    long heldDigests() {
        return all.stream().filter(ReadAttempt::holdsDigest).count();
    }

    void refused(ReadAttempt attempt) {
        attempt.state = ReadAttempt.State.REFUSED;
        tracker = tracker.withRefusal();
    }

    void read(ReadAttempt attempt, ReadResult readResult, EventContext event) {
        attempt.found = readResult.state();
        attempt.fence = readResult.fence();
        attempt.state = readResult.incomplete() ? ReadAttempt.State.INCOMPLETE : ReadAttempt.State.COMPLETE;
        count(attempt, event);
        boolean isOwner = event.cluster().owns(attempt.node, partition);
        if (attempt.state == ReadAttempt.State.COMPLETE && fastest == null && isOwner) {
            fastest = attempt.node;
        }
        if (attempt.isMerged() && readResult.hinted()) {
            event.out().count(MetricEvent.GET_ANSWERED_FROM_HINTS);
        }
    }

    /** Adds the attempt's answer to the tracker. An answer from before the last known purge becomes a refusal. */
    private void count(ReadAttempt attempt, EventContext event) {
        if (attempt.isMerged() && attempt.fence.isOlderThan(purgedFence)) {
            event.out().count(MetricEvent.OUTDATED_ANSWER_PASSED_OVER);
            attempt.state = ReadAttempt.State.REFUSED;
        }
        tracker = switch (attempt.state) {
            case WAITING -> tracker;
            case COMPLETE -> tracker.withReply(attempt.found);
            case INCOMPLETE -> tracker.withIncomplete(attempt.found);
            case REFUSED -> tracker.withRefusal();
        };
    }

    /**
     * A replica has purged tombstones up to {@code fence}: older answers do not count any more.
     *
     * @return whether an answer that had counted was discarded
     */
    boolean purged(PurgeFence fence, EventContext event) {
        event.cluster().purgeFences().observe(partition, /* fence= */ PurgeFence.NONE, /* purgedFence= */ fence);
        if (fence.isAtMost(purgedFence)) {
            return false;
        }
        purgedFence = fence;
        boolean isAnyOutdated = false;
        for (ReadAttempt attempt : all) {
            isAnyOutdated |= attempt.isMerged() && attempt.fence.isOlderThan(fence);
        }
        if (isAnyOutdated) {
            // A merge can't be undone, so count and merge all answers again.
            tracker = GetTracker.waitingFor(tracker.needed());
            for (ReadAttempt attempt : all) {
                tracker = tracker.withAsked();
                count(attempt, event);
            }
        }
        return isAnyOutdated;
    }

    /**
     * The fence of the oldest answer in the merged state. The fence under which the get began does not matter: the
     * state consists of the answers alone, and this node learns of a purge later than the owners.
     */
    PurgeFence oldestFence() {
        PurgeFence oldest = PurgeFence.HIGHEST;
        for (int i = 0; i < all.size(); i++) {
            ReadAttempt attempt = all.get(i);
            oldest = attempt.isMerged() ? PurgeFence.min(oldest, attempt.fence) : oldest;
        }
        return oldest;
    }

    /** How long to wait for the silent replicas before another one is asked. */
    long hedgeDelayNanos(long nearNanos, Sites sites) {
        long hedgeDelay = 0;
        for (int i = 0; i < all.size(); i++) {
            ReadAttempt attempt = all.get(i);
            if (attempt.isWaiting()) {
                long farNanos = sites.extraMillis(attempt.node) * EventContext.NANOS_PER_MILLI;
                hedgeDelay = Math.max(hedgeDelay, nearNanos + farNanos);
            }
        }
        return hedgeDelay;
    }

    /** Returns the latest attempt without an answer; null if there is none. */
    @Nullable
    ReadAttempt lastSilent() {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).isSilent()) {
                return all.get(i);
            }
        }
        return null;
    }

    /** The silent replicas take longer than expected: their latency is at least the time since they were asked. */
    void measureSilent(long nowNanos) {
        for (ReadAttempt attempt : all) {
            if (attempt.isSilent()) {
                latency.measured(attempt.node, nowNanos - attempt.askedNanos);
            }
        }
    }

    /** Takes the unanswered requests off the count of messages in flight. Call this once, when the get ends. */
    void release() {
        for (int i = 0; i < all.size(); i++) {
            ReadAttempt attempt = all.get(i);
            if (attempt.isWaiting()) {
                latency.ended(attempt.node, RequestKind.READ);
            }
        }
    }
}
