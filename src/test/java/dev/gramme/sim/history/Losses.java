package dev.gramme.sim.history;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The failures in which nodes may have lost data, and the operations that they excuse. */
public final class Losses {
    public static final long NEVER = Long.MAX_VALUE;

    /** A way in which a node loses data. */
    public enum Kind {
        /** The process crashed before it had fsynced its last writes. */
        UNSYNCED_WRITES,
        /** The disk was destroyed, or lost some of its data. */
        SILENT,

        /**
         * The disk was replaced by an empty one or a snapshot, and the node knows it before it relies on the disk. This
         * happens only when no earlier loss is left to repair.
         */
        WIPED_DISK,
        /** An operator removed the node by force. Nobody reads what it has before it returns. See {@link Removals}. */
        REMOVED
    }

    /** The view into the nodes that only a simulation has. */
    public interface Disks {
        Holdings heldBy(NodeId node);

        /** Returns the durable states of the partitions that each member owns and is not quarantining. */
        SortedMap<NodeId, Holdings> ofOwners();

        boolean hasOwnedSince(NodeId node, Key key, long nanos);

        /** Whether a key had a single owner in some ring since that time. */
        boolean hadSoleOwnersSince(long nanos);

        /** Whether the owners of a strong key agree on it, and no other copy is left that could change that. */
        boolean agreeOn(Key key);
    }

    /**
     * @param ofOwners the copies that all owners had at that moment
     * @param expired the hints whose writes had too few copies at that moment, one of them on this disk
     */
    private record Loss(
            NodeId node,
            Kind kind,
            long atNanos,
            Holdings held,
            SortedMap<NodeId, Holdings> ofOwners,
            List<ExpiredHint> expired) {}

    private record LostVotes(Holdings keys, long atNanos) {}

    private record MissedPurge(NodeId node, Predicate<Key> keys, long atNanos) {}

    private record Discarded(Holdings held, long atNanos) {}

    private final int replicas;
    private final long maxUnsyncedNanos;
    private final List<Loss> losses = new ArrayList<>();

    private final List<LostVotes> lostVotes = new ArrayList<>();

    /** When the owners of a key were first seen to agree after the latest loss of votes. */
    private final Map<Key, Long> agreedNanos = new HashMap<>();

    private final List<MissedPurge> missedPurges = new ArrayList<>();
    private final List<Discarded> discardedOutsideRing = new ArrayList<>();
    private final List<ExpiredHint> expiredHints = new ArrayList<>();
    private final Rollbacks rollbacks = new Rollbacks(this::recordLostVotes);
    private final Removals removals = new Removals(this);
    private @Nullable Disks disks;

    /** When nodes gave up a change of a ring with sole owners, because it was cancelled or superseded. */
    private final TreeSet<Long> abandonedNanos = new TreeSet<>();

    private long convergedNanos = NEVER;

    Losses(int replicas, long maxUnsyncedNanos) {
        this.replicas = replicas;
        this.maxUnsyncedNanos = maxUnsyncedNanos;
    }

    public long maxUnsyncedNanos() {
        return maxUnsyncedNanos;
    }

    public Rollbacks rollbacks() {
        return rollbacks;
    }

    public Removals removals() {
        return removals;
    }

    public void inspectDisksWith(Disks inspection) {
        disks = inspection;
    }

    private Holdings heldBy(NodeId node) {
        return disks == null ? Holdings.UNKNOWN : disks.heldBy(node);
    }

    private void add(NodeId node, Kind kind, long nowNanos, Holdings held) {
        SortedMap<NodeId, Holdings> ofOwners =
                disks == null || kind == Kind.UNSYNCED_WRITES ? new TreeMap<>() : disks.ofOwners();
        List<ExpiredHint> expired = expiredHints.stream()
                .filter(hint -> kind != Kind.UNSYNCED_WRITES && hint.dependsOn(held, ofOwners.values()))
                .toList();
        losses.add(new Loss(node, kind, nowNanos, held, ofOwners, expired));
    }

    /** Records a loss that may affect all that the node's disk holds now. So call it before the data is gone. */
    public void record(NodeId node, Kind kind, long nowNanos) {
        record(node, kind, nowNanos, kind == Kind.UNSYNCED_WRITES ? Holdings.UNKNOWN : heldBy(node));
    }

    public void record(NodeId node, Kind kind, long nowNanos, Holdings held) {
        add(node, kind, nowNanos, held);
        if ((replicas == 1 && anyDiskLost()) || 2 * nodesWith(Kind.REMOVED, 0, nowNanos) > replicas) {
            recordLostVotes(Holdings.UNKNOWN, nowNanos);
        }
    }

    /**
     * Returns why all {@code w} copies of a write that ran between these times may be gone; null if one is left.
     *
     * @param holders selects the disks that had a copy
     */
    public @Nullable Excuse excuseForLosing(Predicate<Holdings> holders, int w, long invokedNanos, long answeredNanos) {
        int lostDisks = lostDisks(holders, invokedNanos, Long.MAX_VALUE);
        if (lostDisks >= copiesAtRisk(holders, w, invokedNanos, Long.MAX_VALUE)
                || isLostAfterAbandonedGrowth(holders, invokedNanos)
                || isOvertakenByPurge(holders, invokedNanos, Long.MAX_VALUE)) {
            return Excuse.COPIES_LOST;
        }
        return lostDisks + crashesBeforeSync(invokedNanos, answeredNanos) >= w ? Excuse.NOT_YET_SYNCED : null;
    }

    /**
     * The same for one version, unless a further owner has kept it. Also excuses a version that only removed nodes
     * acknowledged, and then had to discard.
     */
    public @Nullable Excuse excuseForLosing(
            Key key, Dot dot, NodeId coordinator, int w, long invokedNanos, long answeredNanos) {
        List<NodeId> discarding = discarding(key, invokedNanos);
        int copies = copiesAtRisk(Holdings.withVersion(key, dot), w, invokedNanos, Long.MAX_VALUE);
        // After a hint has expired, the coordinator need not be among the nodes that have the version.
        if ((discarding.contains(coordinator) || copies < w) && discarding.size() >= copies) {
            return Excuse.COPIES_LOST;
        }
        Excuse excuse = excuseForLosing(Holdings.withVersion(key, dot), w, invokedNanos, answeredNanos);
        return excuse == null || hasSurvivor(key, Holdings.withVersion(key, dot)) ? null : excuse;
    }

    /** Whether an owner was among the holders during some loss, and has neither lost its copy nor handed it off. */
    public boolean hasSurvivor(Key key, Predicate<Holdings> holders) {
        for (Loss loss : losses) {
            for (NodeId owner : loss.ofOwners.keySet()) {
                if (holders.test(loss.ofOwners.get(owner))
                        && !hasLostSince(owner, holders, loss.atNanos)
                        && Objects.requireNonNull(disks).hasOwnedSince(owner, key, loss.atNanos)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean hasLostSince(NodeId node, Predicate<Holdings> holders, long nanos) {
        return losses.stream()
                .filter(loss -> loss.node.equals(node) && loss.kind != Kind.UNSYNCED_WRITES)
                .anyMatch(loss -> loss.kind == Kind.REMOVED || (loss.atNanos >= nanos && holders.test(loss.held)));
    }

    private List<NodeId> discarding(Key key, long writtenNanos) {
        return missedPurges.stream()
                .filter(missed -> writtenNanos < missed.atNanos && missed.keys.test(key))
                .map(MissedPurge::node)
                .distinct()
                .toList();
    }

    /** Records that a removed node has missed a purge, and discards what it has of these keys. */
    public void recordMissedPurge(NodeId node, Predicate<Key> keys, long nowNanos) {
        missedPurges.add(new MissedPurge(node, keys, nowNanos));
    }

    /** Returns why a quorum that overlaps with that of such a write may miss it at {@code readNanos}; else null. */
    public @Nullable Excuse excuseForMissing(int w, long invokedNanos, long answeredNanos, long readNanos) {
        return excuseForMissing(any -> true, w, invokedNanos, answeredNanos, readNanos);
    }

    /** The same for a write whose {@code holders} are known. */
    public @Nullable Excuse excuseForMissing(
            Predicate<Holdings> holders, int w, long invokedNanos, long answeredNanos, long readNanos) {
        return excuseForMissing(holders, w, invokedNanos, answeredNanos, invokedNanos, readNanos);
    }

    /** The same for a read whose beginning is known too, so that a rollback which was noticed before is no excuse. */
    public @Nullable Excuse excuseForMissing(
            Predicate<Holdings> holders,
            int w,
            long invokedNanos,
            long answeredNanos,
            long readFromNanos,
            long readNanos) {
        int lostDisks =
                lostDisks(holders, invokedNanos, readNanos) + nodesWith(Kind.REMOVED, holders, invokedNanos, readNanos);
        // After a cancelled join, the other copies are outside the ring until they have been handed off.
        boolean isSoleOwnerLost = lostDisks > 0 && disks != null && disks.hadSoleOwnersSince(readFromNanos);
        if (lostDisks >= copiesAtRisk(holders, w, invokedNanos, readNanos)
                || isSoleOwnerLost
                || isLostAfterAbandonedGrowth(holders, invokedNanos)
                || isStranded(holders, invokedNanos, readFromNanos, readNanos)
                || rollbacks.hide(holders, invokedNanos, readFromNanos, readNanos, lostDisks > 1)
                || isOvertakenByPurge(holders, invokedNanos, readNanos)) {
            return Excuse.COPIES_LOST;
        }
        return crashesBeforeSync(invokedNanos, answeredNanos) > 0 ? Excuse.NOT_YET_SYNCED : null;
    }

    /**
     * Whether the only owner of a write lost it, and the change whose new owners had the other copies was abandoned.
     * The ring may then grow from the empty owner before these copies return. The partition is lost, so its values may
     * be outdated ({@code repair-and-scrub.md}).
     */
    private boolean isStranded(Predicate<Holdings> holders, long invokedNanos, long readFromNanos, long readNanos) {
        return abandonedNanos.ceiling(invokedNanos) != null
                && readFromNanos < convergedNanos
                && hasSoleOwnerLost(holders, invokedNanos, readNanos);
    }

    /** Whether the only owner of a write lost it after the other nodes had been told to drop their copies. */
    private boolean isLostAfterAbandonedGrowth(Predicate<Holdings> holders, long invokedNanos) {
        return abandonedNanos.ceiling(invokedNanos) instanceof Long abandoned
                && hasSoleOwnerLost(holders, abandoned, Long.MAX_VALUE);
    }

    /**
     * Whether the only owner of a write lost it, and then purged the partition without the nodes outside the ring that
     * had the other copies. They must discard them, or deleted values could return.
     */
    private boolean isOvertakenByPurge(Predicate<Holdings> holders, long invokedNanos, long untilNanos) {
        return discardedOutsideRing.stream()
                .anyMatch(discarded -> discarded.atNanos <= untilNanos
                        && holders.test(discarded.held)
                        && hasSoleOwnerLost(holders, invokedNanos, discarded.atNanos));
    }

    public boolean hasSoleOwnerLostDisk() {
        return hasSoleOwnerLost(any -> true, 0, Long.MAX_VALUE);
    }

    private boolean hasSoleOwnerLost(Predicate<Holdings> holders, long fromNanos, long toNanos) {
        return losses.stream()
                .filter(loss -> loss.atNanos >= fromNanos && loss.atNanos <= toNanos)
                .anyMatch(loss -> loss.ofOwners.get(loss.node) instanceof Holdings owned
                        && holders.test(owned)
                        && holders.test(loss.held)
                        && Objects.requireNonNull(disks).hadSoleOwnersSince(loss.atNanos));
    }

    /** Records that a node outside the ring gives up these copies, because it has missed a purge of their owners. */
    public void recordDiscardedOutsideRing(Holdings held, long nowNanos) {
        discardedOutsideRing.add(new Discarded(held, nowNanos));
    }

    /** Records that a node gives up a change of a ring in which each key has a single owner. */
    public void recordAbandonedGrowth(long nowNanos) {
        abandonedNanos.add(nowNanos);
    }

    /** Records that the faults are over, and all copies have reached their owners. */
    public void recordConvergence(long nowNanos) {
        convergedNanos = nowNanos;
    }

    /** Returns why something that only this node had at that time may be gone; else null. */
    public @Nullable Excuse excuseForDisk(NodeId node, long nanos) {
        if (Stream.of(Kind.SILENT, Kind.WIPED_DISK, Kind.REMOVED).anyMatch(kind -> hasHad(node, kind, nanos))) {
            return Excuse.COPIES_LOST;
        }
        return hasHad(node, Kind.UNSYNCED_WRITES, nanos) && crashesBeforeSync(nanos, nanos) > 0
                ? Excuse.NOT_YET_SYNCED
                : null;
    }

    /**
     * Returns how many lost disks may destroy a write of {@code w} copies. They are fewer if its hint had
     * expired, and one of the remaining copies was lost between these times, before the absent owner had caught up.
     */
    int copiesAtRisk(Predicate<Holdings> holders, int w, long fromNanos, long toNanos) {
        return losses.stream()
                .filter(loss -> loss.atNanos >= fromNanos && loss.atNanos <= toNanos && holders.test(loss.held))
                .flatMap(loss -> loss.expired.stream())
                .filter(hint -> holders.test(hint.missed()))
                .mapToInt(ExpiredHint::copies)
                .reduce(w, Math::min);
    }

    /** Wiped disks count as one, because each is rebuilt before the next is wiped. */
    private int lostDisks(Predicate<Holdings> holders, long fromNanos, long toNanos) {
        return nodesWith(Kind.SILENT, holders, fromNanos, toNanos)
                + Math.min(1, nodesWith(Kind.WIPED_DISK, holders, fromNanos, toNanos));
    }

    /**
     * Records that a node quarantines a partition. If it has missed a purge because its disk was lost, that loss
     * extends to the copies which it has received since.
     */
    public void recordQuarantine(NodeId node, Holdings held, long nowNanos) {
        if (rollbacks.nodesSince(0) > 1) {
            recordLostVotes(held, nowNanos);
        }
        recordDiscarded(node, held, nowNanos);
    }

    /** The same for data without votes, such as the hints that a node drops after a missed purge. */
    public void recordDiscarded(NodeId node, Holdings held, long nowNanos) {
        losses.reversed().stream()
                .filter(event ->
                        event.node.equals(node) && (event.kind == Kind.SILENT || event.kind == Kind.WIPED_DISK))
                .findFirst()
                .ifPresent(event -> add(node, event.kind, nowNanos, held));
    }

    private int crashesBeforeSync(long invokedNanos, long answeredNanos) {
        long syncedNanos = Math.min(answeredNanos, Long.MAX_VALUE - maxUnsyncedNanos) + maxUnsyncedNanos;
        return maxUnsyncedNanos == 0 ? 0 : nodesWith(Kind.UNSYNCED_WRITES, invokedNanos, syncedNanos);
    }

    public void recordExpiredHint(ExpiredHint hint) {
        expiredHints.add(hint);
    }

    /** Records a loss that strong buckets do not promise to survive. */
    public void recordLostVotes(Holdings keys, long nowNanos) {
        lostVotes.add(new LostVotes(keys, nowNanos));
    }

    /** Returns when an owner of the key first forgot votes without knowing it, or most of its owners were lost. */
    public OptionalLong votesLostNanos(Key key) {
        return lostVotes.stream()
                .filter(loss -> Holdings.withKey(key).test(loss.keys))
                .mapToLong(LostVotes::atNanos)
                .min();
    }

    /** Looks whether a key has recovered from its lost votes, unless that is known. */
    public void inspectVotes(Key key, long nowNanos) {
        inspectVotes(key, Holdings.withKey(key), nowNanos);
    }

    /** The same for a key that also depends on those of these {@code holders}. */
    public void inspectVotes(Key key, Predicate<Holdings> holders, long nowNanos) {
        if (soundSinceNanos(key, holders) == NEVER && disks != null && disks.agreeOn(key)) {
            agreedNanos.put(key, nowNanos);
        }
    }

    /**
     * Returns since when a strong key has its guarantees: 0 if it has lost no votes, and {@link #NEVER} until its
     * owners have been {@linkplain #inspectVotes seen} to agree again. They may agree on any of its earlier values.
     */
    public long soundSinceNanos(Key key) {
        return soundSinceNanos(key, Holdings.withKey(key));
    }

    public long soundSinceNanos(Key key, Predicate<Holdings> holders) {
        long agreed = agreedNanos.getOrDefault(key, 0L);
        // A loss of unknown keys goes on for an unknown time, such as a whole ring change.
        return lostVotes.stream()
                .filter(loss -> holders.test(loss.keys))
                .mapToLong(loss -> loss.atNanos < agreed && !loss.keys.equals(Holdings.UNKNOWN) ? agreed : NEVER)
                .max()
                .orElse(0);
    }

    public @Nullable Excuse excuseForStrongKey(Key key) {
        return votesLostNanos(key).isPresent() ? Excuse.COPIES_LOST : null;
    }

    /** For an operation that rests on the agreed definition of the table in this bucket. */
    public @Nullable Excuse excuseForTable(String bucket) {
        return excuseForStrongKey(Key.of(Catalogue.AGREEMENTS, TableBuckets.prefixOf(bucket)));
    }

    /** Whether any of these keys has lost votes since that time. */
    public boolean haveLostVotesSince(Predicate<Key> keys, long nanos) {
        return lostVotes.stream()
                .filter(loss -> loss.atNanos >= nanos || loss.keys.equals(Holdings.UNKNOWN))
                .map(LostVotes::keys)
                .anyMatch(Holdings.withAnyKey(keys));
    }

    /** For an operation that may rest on any key of these buckets. */
    public @Nullable Excuse excuseForStrongBuckets(String... buckets) {
        return excuseForStrongKeys(key -> List.of(buckets).contains(key.bucket()));
    }

    public @Nullable Excuse excuseForStrongKeys(Predicate<Key> keys) {
        return haveLostVotesSince(keys, 0) ? Excuse.COPIES_LOST : null;
    }

    /** Returns the nodes that have ever been removed by force. */
    public List<NodeId> removed() {
        return losses.stream()
                .filter(loss -> loss.kind == Kind.REMOVED)
                .map(Loss::node)
                .distinct()
                .toList();
    }

    /** Whether the node has ever lost durable data, or its place in the ring. */
    public boolean hasLostData(NodeId node) {
        return losses.stream().anyMatch(loss -> loss.node.equals(node) && loss.kind != Kind.UNSYNCED_WRITES);
    }

    public boolean hasHad(NodeId node, Kind kind, long sinceNanos) {
        return losses.stream()
                .anyMatch(loss -> loss.node.equals(node) && loss.kind == kind && loss.atNanos >= sinceNanos);
    }

    public boolean anyDiskLost() {
        return lostDisks(any -> true, 0, Long.MAX_VALUE) > 0;
    }

    /** Returns how many nodes had such a loss between the two times. */
    public int nodesWith(Kind kind, long fromNanos, long toNanos) {
        return nodesWith(kind, any -> true, fromNanos, toNanos);
    }

    private int nodesWith(Kind kind, Predicate<Holdings> holders, long fromNanos, long toNanos) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        for (Loss event : losses) {
            if (event.kind == kind
                    && event.atNanos >= fromNanos
                    && event.atNanos <= toNanos
                    && holders.test(event.held)) {
                nodes.add(event.node);
            }
        }
        return nodes.size();
    }
}
