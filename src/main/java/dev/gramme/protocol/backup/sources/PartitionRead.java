package dev.gramme.protocol.backup.sources;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.ReplicaCondition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to read a partition for a backup. It tells its caller whom to ask, and records the answers that decide
 * whether the read is complete. The caller reads the hints of the {@link #members}, then the Merkle root of each
 * {@link #nextOwner}, and then the states of the {@link #ownersToRead}. Not thread-safe.
 */
public final class PartitionRead {
    /** How often to read a partition while the read is {@linkplain PageFences#isTorn torn}. */
    public static final int MAX_ATTEMPTS = 3;

    private final BackupSources sources;
    private final int partition;
    private final boolean readsEveryOwner;
    private final int attempt;

    /** The members that this attempt leaves out, because they have missed a purge and may hold deleted values. */
    private final Set<NodeId> outdated;

    private final Set<NodeId> asked = new TreeSet<>();
    /** The owners that hold the same, so that reading one of them is enough. */
    private final Map<Long, List<NodeId>> byRoot = new LinkedHashMap<>();
    /** The replicas that the backup gets, from their own owners or from others with the same root. */
    private final Map<NodeId, ReplicaCondition> conditions = new TreeMap<>();

    private final Set<NodeId> failed = new TreeSet<>();
    private final Set<NodeId> withUnreadHints = new TreeSet<>();

    /** @param readsEveryOwner for snapshots, because owners that agree now may have differed when these were taken */
    public PartitionRead(BackupSources sources, int partition, boolean readsEveryOwner) {
        this(sources, partition, readsEveryOwner, /* attempt= */ 1, Set.of());
    }

    private PartitionRead(
            BackupSources sources, int partition, boolean readsEveryOwner, int attempt, Set<NodeId> outdated) {
        this.sources = sources;
        this.partition = partition;
        this.readsEveryOwner = readsEveryOwner;
        this.attempt = attempt;
        this.outdated = outdated;
    }

    /** Returns the same attempt without its answers, which have become too old. */
    public PartitionRead restarted() {
        return new PartitionRead(sources, partition, readsEveryOwner, attempt, outdated);
    }

    public List<NodeId> members() {
        return sources.members().stream()
                .filter(member -> !outdated.contains(member))
                .toList();
    }

    public void hintsFailed(NodeId member) {
        withUnreadHints.add(member);
    }

    /**
     * Returns null after the last owner. Those of a proposed ring are asked too, although a half-filled replica differs
     * everywhere: it may have writes from before the change that no other node has.
     */
    public @Nullable NodeId nextOwner() {
        List<NodeId> owners = new ArrayList<>(sources.owners(partition));
        // Spreads the load, because the first owner with each root is read.
        Collections.rotate(owners, -partition);
        owners.addAll(sources.proposedOwners(partition));
        for (NodeId owner : owners) {
            if (!outdated.contains(owner) && asked.add(owner)) {
                return owner;
            }
        }
        return null;
    }

    public void answered(NodeId owner, long root, ReplicaCondition condition) {
        byRoot.computeIfAbsent(root, first -> new ArrayList<>()).add(owner);
        conditions.put(owner, condition);
    }

    /** Returns the different roots with which owners have answered. */
    public List<Long> roots() {
        return List.copyOf(byRoot.keySet());
    }

    /** Returns the owners whose states must be merged. If one of them fails, ask again and start over. */
    public List<NodeId> ownersToRead() {
        return byRoot.values().stream()
                .flatMap(same ->
                        same.stream().filter(owner -> !failed.contains(owner)).limit(readsEveryOwner ? same.size() : 1))
                .toList();
    }

    /** Whether an owner's pages came from a worse replica than its root, as after a restart. Then it has failed. */
    public boolean hasWorsened(NodeId owner, ReplicaCondition ofPages) {
        return ofPages.compareTo(Objects.requireNonNull(conditions.get(owner))) > 0;
    }

    /**
     * Notes that an owner has not delivered its root or its states. Its replica still counts as long as another owner
     * with the same root can deliver them, unless every owner must be read. Returns whether it still counts.
     */
    public boolean failed(NodeId owner) {
        failed.add(owner);
        if (readsEveryOwner) {
            conditions.remove(owner);
        }
        byRoot.values().stream()
                .filter(failed::containsAll)
                .flatMap(List::stream)
                .forEach(conditions::remove);
        return conditions.containsKey(owner);
    }

    /** Whether the read has every write that a majority of the partition's owners had acknowledged. */
    public boolean isComplete() {
        return sources.isOfOneNode()
                ? !conditions.isEmpty() && incomplete().isEmpty()
                : sources.areEnough(partition, conditions);
    }

    /** Returns the members that may hold writes which this read has missed. */
    public SortedSet<NodeId> incomplete() {
        SortedSet<NodeId> incomplete = new TreeSet<>(failed);
        incomplete.addAll(sources.handingOff(partition));
        incomplete.removeAll(conditions.keySet());
        incomplete.addAll(withUnreadHints);
        incomplete.addAll(outdated);
        incomplete.addAll(sources.absent());
        return incomplete;
    }

    /** Whether the read has every acknowledged write. */
    public boolean isOfAllMembers() {
        return !sources.isOfOneNode() && isComplete() && incomplete().isEmpty();
    }

    /** Returns the owners whose replicas the backup has. */
    public List<NodeId> conditions() {
        return List.copyOf(conditions.keySet());
    }

    /** Returns those of the {@link #conditions()} that are in this state. */
    public List<NodeId> conditions(ReplicaCondition state) {
        return conditions.keySet().stream()
                .filter(owner -> conditions.get(owner) == state)
                .toList();
    }

    /**
     * Whether the members should be looked up again, because one may have restarted or the ring may have changed. A
     * complete read that lacks only members that were absent from the start would gain nothing.
     */
    public boolean deservesSecondTry() {
        return !isComplete() || !sources.absent().containsAll(incomplete());
    }

    public boolean isBetterThan(PartitionRead other) {
        return isComplete() == other.isComplete()
                ? incomplete().size() < other.incomplete().size()
                : isComplete();
    }

    /**
     * Returns the next attempt if one member had purged tombstones that another may never have seen; otherwise null. If
     * that happens twice, the other one runs on an older copy of its disk, and the last attempt leaves it out.
     *
     * @param fences of each member's answers in this attempt
     */
    public @Nullable PartitionRead nextAttempt(Function<NodeId, PageFences> fences) {
        PageFences all = members().stream().map(fences).reduce(PageFences.NONE, PageFences::with);
        if (!all.isTorn() || attempt == MAX_ATTEMPTS) {
            return null;
        }
        Set<NodeId> behind = new TreeSet<>(members());
        behind.removeIf(member -> !fences.apply(member).fence().isOlderThan(all.purgedFence()));
        boolean leavesOut = attempt + 1 == MAX_ATTEMPTS && canDoWithout(behind);
        return new PartitionRead(sources, partition, readsEveryOwner, attempt + 1, leavesOut ? behind : Set.of());
    }

    /**
     * Whether the read is complete without these members. If one of them reports an intact replica, it may be the one
     * that is right, so it is left out only if a majority of intact owners remains.
     */
    private boolean canDoWithout(Set<NodeId> members) {
        Map<NodeId, ReplicaCondition> others = new TreeMap<>(conditions);
        others.keySet().removeAll(members);
        return sources.areEnough(partition, others)
                && (Collections.disjoint(members, conditions(ReplicaCondition.INTACT))
                        || sources.areMajority(partition, others));
    }
}
