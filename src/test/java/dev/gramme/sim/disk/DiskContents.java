package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.hints.Hints.Hint;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.sim.history.Holdings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The data on one disk: the states of the keys that the node owns, its hints, and the fences of its partitions. */
public final class DiskContents {
    private static final class Partition {
        final SortedMap<Key, VersionSet> states = new TreeMap<>();
        final SortedMap<Key, VersionSet> outbox = new TreeMap<>();
        final SortedMap<Key, SortedMap<NodeId, Hint>> hints = new TreeMap<>();
        PurgeFence purgedFence = PurgeFence.NONE;
        PurgeFence promisedFence = PurgeFence.NONE;
        PurgeFence restoreFence = PurgeFence.NONE;
    }

    private final List<Partition> partitions = new ArrayList<>();

    // The same once more, so that the questions which nodes ask all the time need no search.
    private final Map<Key, VersionSet> states = new HashMap<>();
    private final Map<Key, SortedMap<NodeId, Hint>> hints = new HashMap<>();
    private final SortedMap<NodeId, Long> hintCounts = new TreeMap<>();

    DiskContents() {}

    DiskContents copy() {
        DiskContents copy = new DiskContents();
        copy.states.putAll(states);
        for (int number = 0; number < partitions.size(); number++) {
            Partition from = at(number);
            Partition to = copy.at(number);
            to.states.putAll(from.states);
            to.outbox.putAll(from.outbox);
            from.hints.values().forEach(byOwner -> byOwner.values().forEach(copy::set));
            to.purgedFence = from.purgedFence;
            to.promisedFence = from.promisedFence;
            to.restoreFence = from.restoreFence;
        }
        return copy;
    }

    private Partition at(int partition) {
        while (partitions.size() <= partition) {
            partitions.add(new Partition());
        }
        return partitions.get(partition);
    }

    void apply(Mutation mutation) {
        Partition partition = at(mutation.partition());
        switch (mutation) {
            case Mutation.SetState set -> {
                states.put(set.key(), set.state());
                partition.states.put(set.key(), set.state());
            }
            case Mutation.DropPartition ignored -> dropStates(partition, PurgeFence.NONE);
            case Mutation.QuarantinePartition quarantine ->
                dropStates(partition, PurgeFence.max(quarantine.purgedFence(), partition.purgedFence));
            case Mutation.SetPendingUpdate update -> partition.outbox.put(update.entry(), update.state());
            case Mutation.DropPendingUpdate update -> partition.outbox.remove(update.entry());
            case Mutation.Barrier ignored -> {}
            case Mutation.Purge purge -> {
                for (Key key : purgedBy(purge).keySet()) {
                    partition.states.remove(key);
                    states.remove(key);
                }
                partition.purgedFence = PurgeFence.max(partition.purgedFence, purge.purgedFence());
            }
            case Mutation.PromiseFence promise -> {
                partition.promisedFence = PurgeFence.max(partition.promisedFence, promise.fence());
                partition.restoreFence = PurgeFence.max(
                        partition.restoreFence, promise.isInternal() ? PurgeFence.NONE : promise.fence());
            }
            case Mutation.SetHint set -> set(new Hint(set.partition(), set.key(), set.owner(), set.state()));
            case Mutation.DropHint drop -> dropHint(partition, drop.key(), drop.owner());
        }
    }

    /** Returns the states that a purge would remove: the listed ones that have not changed. */
    Map<Key, VersionSet> purgedBy(Mutation.Purge purge) {
        Map<Key, VersionSet> purged = new HashMap<>();
        for (KeyDigest listed : purge.keys()) {
            VersionSet state = partition(purge.partition()).get(listed.key());
            if (state != null && StateDigest.of(state) == listed.digest()) {
                purged.put(listed.key(), state);
            }
        }
        return purged;
    }

    private void dropStates(Partition partition, PurgeFence purgedFence) {
        partition.states.keySet().forEach(states::remove);
        partition.states.clear();
        partition.purgedFence = purgedFence;
    }

    private void set(Hint hint) {
        SortedMap<NodeId, Hint> byOwner = hints.computeIfAbsent(hint.key(), key -> new TreeMap<>());
        at(hint.partition()).hints.put(hint.key(), byOwner);
        if (byOwner.put(hint.owner(), hint) == null) {
            hintCounts.merge(hint.owner(), 1L, Long::sum);
        }
    }

    private void dropHint(Partition partition, Key key, NodeId owner) {
        SortedMap<NodeId, Hint> byOwner = hints.get(key);
        if (byOwner != null && byOwner.remove(owner) != null) {
            hintCounts.computeIfPresent(owner, (id, count) -> count == 1 ? null : count - 1);
            if (byOwner.isEmpty()) {
                hints.remove(key);
                partition.hints.remove(key);
            }
        }
    }

    void dropAllHints() {
        hints.clear();
        hintCounts.clear();
        for (Partition partition : partitions) {
            partition.hints.clear();
            partition.outbox.clear();
        }
    }

    SortedMap<Key, VersionSet> outbox(int partition) {
        return at(partition).outbox;
    }

    public long pendingUpdateCount() {
        return partitions.stream()
                .mapToLong(partition -> partition.outbox.size())
                .sum();
    }

    public VersionSet state(Key key) {
        return states.getOrDefault(key, VersionSet.EMPTY);
    }

    /** Returns the states of one partition, ordered by key; empty if there are none. */
    public SortedMap<Key, VersionSet> partition(int partition) {
        return at(partition).states;
    }

    public PurgeFence purgedFence(int partition) {
        return at(partition).purgedFence;
    }

    public PurgeFence promisedFence(int partition) {
        return at(partition).promisedFence;
    }

    public PurgeFence restoreFence(int partition) {
        return at(partition).restoreFence;
    }

    /** Returns the hints of one key, by owner; empty if there are none. */
    public SortedMap<NodeId, Hint> hintsOf(Key key) {
        SortedMap<NodeId, Hint> byOwner = hints.get(key);
        return byOwner == null ? new TreeMap<>() : byOwner;
    }

    /** Returns the hints of all keys in their order, each as a map by owner. */
    public List<SortedMap<NodeId, Hint>> hints() {
        return partitions.stream()
                .flatMap(partition -> partition.hints.values().stream())
                .toList();
    }

    /** Returns those of {@link #hints()} that lie in the partition. */
    List<SortedMap<NodeId, Hint>> hints(int partition) {
        return partition < partitions.size() ? List.copyOf(at(partition).hints.values()) : List.of();
    }

    boolean hasHints(int partition) {
        return !at(partition).hints.isEmpty();
    }

    /** Returns the number of hints for each owner that has some. */
    SortedMap<NodeId, Long> hintCounts() {
        return new TreeMap<>(hintCounts);
    }

    public long hintCount() {
        return hintCounts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the partitions that have at least one state. */
    public SortedSet<Integer> partitionsWithStates() {
        return IntStream.range(0, partitions.size())
                .filter(partition -> !partition(partition).isEmpty())
                .boxed()
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether both have equal states and hints. */
    boolean hasSameData(DiskContents other) {
        return states.equals(other.states) && hints.equals(other.hints);
    }

    /** Returns whether both have equal states, hints, pending updates and fences. */
    boolean hasSameContents(DiskContents other) {
        return hasSameData(other)
                && IntStream.range(0, Math.max(partitions.size(), other.partitions.size()))
                        .allMatch(number -> outbox(number).equals(other.outbox(number))
                                && purgedFence(number).equals(other.purgedFence(number))
                                && promisedFence(number).equals(other.promisedFence(number))
                                && restoreFence(number).equals(other.restoreFence(number)));
    }

    /** Returns the mutations that lead to {@code target}, except that none can lower a promised fence. */
    List<Mutation> changesTo(DiskContents target) {
        DiskContents changed = copy();
        List<Mutation> changes = new ArrayList<>();
        for (int number = 0; number < Math.max(partitions.size(), target.partitions.size()); number++) {
            if (!target.partition(number).keySet().containsAll(partition(number).keySet())
                    || purgedFence(number).isNewerThan(target.purgedFence(number))) {
                changes.add(new Mutation.DropPartition(number));
                changed.apply(changes.getLast());
            }
            addChanges(number, changed.at(number), target.at(number), changes);
        }
        for (SortedMap<NodeId, Hint> byOwner : hints()) {
            byOwner.values().stream()
                    .filter(hint -> !target.hintsOf(hint.key()).containsKey(hint.owner()))
                    .forEach(hint -> changes.add(new Mutation.DropHint(hint.partition(), hint.key(), hint.owner())));
        }
        for (SortedMap<NodeId, Hint> byOwner : target.hints()) {
            byOwner.values().stream()
                    .filter(hint -> !hint.equals(hintsOf(hint.key()).get(hint.owner())))
                    .forEach(hint -> changes.add(
                            new Mutation.SetHint(hint.partition(), hint.key(), hint.owner(), hint.state())));
        }
        return changes;
    }

    private static void addChanges(int number, Partition from, Partition to, List<Mutation> changes) {
        to.states.forEach((key, state) -> {
            if (!state.equals(from.states.get(key))) {
                changes.add(new Mutation.SetState(number, key, state));
            }
        });
        to.outbox.forEach((entry, state) -> {
            if (!state.equals(from.outbox.get(entry))) {
                changes.add(new Mutation.SetPendingUpdate(number, entry, state));
            }
        });
        from.outbox.keySet().stream()
                .filter(entry -> !to.outbox.containsKey(entry))
                .forEach(entry -> changes.add(new Mutation.DropPendingUpdate(number, entry)));
        if (to.purgedFence.isNewerThan(from.purgedFence)) {
            changes.add(new Mutation.Purge(number, to.purgedFence, List.of()));
        }
        if (to.promisedFence.isNewerThan(from.promisedFence) || to.restoreFence.isNewerThan(from.restoreFence)) {
            changes.add(new Mutation.PromiseFence(number, to.restoreFence, /* isInternal= */ false));
            changes.add(new Mutation.PromiseFence(number, to.promisedFence, /* isInternal= */ true));
        }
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

    /** Adds the contexts of the states and hints of some partitions to {@code contexts}. */
    void addContexts(IntPredicate selected, Map<Key, CausalContext> contexts) {
        IntStream.range(0, partitions.size())
                .filter(selected)
                .mapToObj(this::at)
                .flatMap(partition ->
                        Stream.concat(partition.states.keySet().stream(), partition.hints.keySet().stream()))
                .forEach(key -> contexts.merge(key, mergedState(key).context(), CausalContext::join));
    }

    /** Returns the writes in the states of some partitions, without the hints. */
    Holdings states(IntPredicate selected) {
        Map<Key, CausalContext> contexts = new HashMap<>();
        IntStream.range(0, partitions.size())
                .filter(selected)
                .forEach(partition -> partition(partition).forEach((key, state) -> contexts.put(key, state.context())));
        return new Holdings(contexts);
    }

    /**
     * Returns the writes that would leave this disk with the undelivered hints which a log entry drops or shrinks. Null
     * if there are none.
     */
    public @Nullable Holdings hintsDiscardedBy(List<Mutation> logEntry, Predicate<Hint> isDelivered) {
        DiskContents after = copy();
        logEntry.forEach(after::apply);
        Map<Key, CausalContext> discarded = new HashMap<>();
        Map<Key, CausalContext> kept = new HashMap<>();
        hints.forEach((key, byOwner) -> {
            CausalContext left = after.mergedState(key).context();
            for (Hint hint : byOwner.values()) {
                CausalContext held = hint.state().context();
                if (!left.covers(held) && !isDelivered.test(hint)) {
                    discarded.merge(key, held, CausalContext::join);
                    kept.put(key, left);
                }
            }
        });
        return discarded.isEmpty() ? null : new Holdings(discarded, kept);
    }

    /** Whether both have the same state, with its ballots, and the same hints of the key. */
    boolean hasSame(Key key, DiskContents other) {
        return state(key).equals(other.state(key)) && hintsOf(key).equals(other.hintsOf(key));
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
