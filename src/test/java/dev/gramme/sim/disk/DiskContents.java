package dev.gramme.sim.disk;

import dev.gramme.core.Mutation;
import dev.gramme.hints.Hints.Hint;
import dev.gramme.ring.Key;
import dev.gramme.ring.NodeId;
import dev.gramme.version.Version;
import dev.gramme.version.VersionSet;
import dev.gramme.wire.KeyDigest;
import dev.gramme.wire.StateDigest;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The data on one disk: the states of the keys that the node owns, its hints, and the fences of its partitions. */
public final class DiskContents {
    private final SortedMap<Key, VersionSet> states = new TreeMap<>();
    private final Map<Integer, SortedMap<Key, VersionSet>> byPartition = new HashMap<>();
    private final SortedMap<Key, SortedMap<NodeId, Hint>> hints = new TreeMap<>();
    private final SortedMap<Integer, SortedMap<Key, VersionSet>> debts = new TreeMap<>();

    /** The purged fence of each partition. */
    private final Map<Integer, Long> purgedFences = new HashMap<>();
    /** The promised fence of each partition. */
    private final Map<Integer, Long> promisedFences = new HashMap<>();

    DiskContents() {}

    private DiskContents(DiskContents other) {
        states.putAll(other.states);
        other.byPartition.forEach((partition, keys) -> byPartition.put(partition, new TreeMap<>(keys)));
        other.debts.forEach((partition, owed) -> debts.put(partition, new TreeMap<>(owed)));
        purgedFences.putAll(other.purgedFences);
        promisedFences.putAll(other.promisedFences);
        other.hints.forEach((key, byOwner) -> hints.put(key, new TreeMap<>(byOwner)));
    }

    DiskContents copy() {
        return new DiskContents(this);
    }

    void apply(Mutation mutation) {
        switch (mutation) {
            case Mutation.SetState set -> {
                states.put(set.key(), set.state());
                byPartition
                        .computeIfAbsent(set.partition(), p -> new TreeMap<>())
                        .put(set.key(), set.state());
            }
            case Mutation.DropPartition drop -> drop(drop.partition());
            case Mutation.QuarantinePartition quarantine -> {
                long purgedFence = Math.max(quarantine.purgedFence(), purgedFence(quarantine.partition()));
                drop(quarantine.partition());
                if (purgedFence > 0) {
                    purgedFences.put(quarantine.partition(), purgedFence);
                }
            }
            case Mutation.SetDebt debt ->
                debts.computeIfAbsent(debt.partition(), p -> new TreeMap<>()).put(debt.entry(), debt.state());
            case Mutation.DropDebt debt ->
                debts.getOrDefault(debt.partition(), new TreeMap<>()).remove(debt.entry());
            case Mutation.Barrier ignored -> {}
            case Mutation.Purge purge -> {
                SortedMap<Key, VersionSet> keys = partition(purge.partition());
                for (KeyDigest purged : purge.keys()) {
                    VersionSet state = keys.get(purged.key());
                    if (state != null && StateDigest.of(state) == purged.digest()) {
                        keys.remove(purged.key());
                        states.remove(purged.key());
                    }
                }
                purgedFences.merge(purge.partition(), purge.purgedFence(), Math::max);
            }
            case Mutation.PromiseFence promise -> promisedFences.merge(promise.partition(), promise.fence(), Math::max);
            case Mutation.SetHint set ->
                hints.computeIfAbsent(set.key(), k -> new TreeMap<>())
                        .put(set.owner(), new Hint(set.partition(), set.key(), set.owner(), set.state()));
            case Mutation.DropHint drop -> {
                SortedMap<NodeId, Hint> byOwner = hintsOf(drop.key());
                byOwner.remove(drop.owner());
                if (byOwner.isEmpty()) {
                    hints.remove(drop.key());
                }
            }
        }
    }

    private void drop(int partition) {
        SortedMap<Key, VersionSet> dropped = byPartition.remove(partition);
        if (dropped != null) {
            dropped.keySet().forEach(states::remove);
        }
        purgedFences.remove(partition);
    }

    void dropAllHints() {
        hints.clear();
        debts.clear();
    }

    SortedMap<Key, VersionSet> debts(int partition) {
        return debts.getOrDefault(partition, Collections.emptySortedMap());
    }

    public long debtCount() {
        return debts.values().stream().mapToLong(Map::size).sum();
    }

    public VersionSet state(Key key) {
        return states.getOrDefault(key, VersionSet.EMPTY);
    }

    /** Returns the states of one partition, ordered by key; empty if there are none. */
    public SortedMap<Key, VersionSet> partition(int partition) {
        SortedMap<Key, VersionSet> keys = byPartition.get(partition);
        return keys == null ? new TreeMap<>() : keys;
    }

    public long purgedFence(int partition) {
        return purgedFences.getOrDefault(partition, 0L);
    }

    public long promisedFence(int partition) {
        return promisedFences.getOrDefault(partition, 0L);
    }

    /** Returns the hints of one key, by owner; empty if there are none. */
    public SortedMap<NodeId, Hint> hintsOf(Key key) {
        SortedMap<NodeId, Hint> byOwner = hints.get(key);
        return byOwner == null ? new TreeMap<>() : byOwner;
    }

    /** Returns the hints of all keys, each as a map by owner. */
    public Iterable<SortedMap<NodeId, Hint>> hints() {
        return hints.values();
    }

    public long hintCount() {
        long count = 0;
        for (SortedMap<NodeId, Hint> byOwner : hints.values()) {
            count += byOwner.size();
        }
        return count;
    }

    /** Returns the partitions that have at least one state. */
    public SortedSet<Integer> partitionsWithStates() {
        SortedSet<Integer> partitions = new TreeSet<>(byPartition.keySet());
        partitions.removeIf(partition -> partition(partition).isEmpty());
        return partitions;
    }

    /** Returns whether both have equal states and hints. */
    boolean hasSameData(DiskContents other) {
        return states.equals(other.states) && hints.equals(other.hints);
    }

    public boolean isEmpty() {
        return states.isEmpty() && hints.isEmpty();
    }

    /** Returns whether a state or hint contains this version, or remembers that its write was replaced. */
    public boolean knows(Key key, Version version) {
        return knows(state(key), version)
                || hintsOf(key).values().stream().anyMatch(hint -> knows(hint.state(), version));
    }

    private static boolean knows(VersionSet state, Version version) {
        return state.siblings().stream().anyMatch(s -> s.dot().equals(version.dot()))
                || state.replaced().find(version.content().idempotencyKey()) != null;
    }

    /** Merges the state and all hints of one key. */
    public VersionSet mergedState(Key key) {
        VersionSet merged = state(key);
        for (Hint hint : hintsOf(key).values()) {
            merged = merged.merge(hint.state());
        }
        return merged;
    }
}
