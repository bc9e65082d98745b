package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The transactional outbox: a list on disk of the follow-up work that writes cause, such as updating an index. Before a
 * log entry is appended, this class {@linkplain #extend extends} it with <em>entries</em> for the work that its new
 * key states cause. So a crash keeps both or neither. The {@linkplain OutboxConsumer consumers} say which entries a
 * state needs, and do the work. The outbox also scans the disk for the entries that they do not have in memory.
 *
 * <p>Each data loop has an outbox for its own partitions, and stores the writes of an event when that event ends. Not
 * thread-safe.
 */
public final class Outbox {
    private final BiFunction<Integer, Key, VersionSet> states;
    private final OutboxScanner scanner;
    private final List<OutboxConsumer> consumers = new ArrayList<>();

    /**
     * The states that the current event has written, which the store does not show yet. If the event writes a key
     * twice, the second write must undo the entries of the first, not only those of the stored state.
     */
    private final Map<Key, VersionSet> written = new HashMap<>();

    /**
     * @param states reads this node's state of a key in a partition, and may throw {@link UnreadableException}
     * @param partitions the number of partitions in the ring
     */
    public Outbox(
            OutboxStore store,
            BiFunction<Integer, Key, VersionSet> states,
            LoopPartitions loopPartitions,
            int partitions) {
        this.states = states;
        this.scanner = new OutboxScanner(store, loopPartitions, partitions);
    }

    /** Adds a consumer whose scans yield to clients. */
    public void addThrottled(OutboxConsumer consumer, BackgroundBudget budget) {
        consumers.add(consumer);
        scanner.add(consumer.scanTarget(), budget);
    }

    /** Adds a consumer for whose scans clients may be waiting. */
    public void addUrgent(OutboxConsumer consumer) {
        consumers.add(consumer);
        scanner.add(consumer.scanTarget(), /* budget= */ null);
    }

    /**
     * Returns a log entry with the entries that its states cause; the same list if they cause none. Must be called for
     * each log entry of an event in turn, at the event's end, and then {@link #eventEnded}.
     *
     * @param writeId identifies the write of the log entry, so that consumers can wait until it is durable
     */
    public List<Mutation> extend(WriteId writeId, List<Mutation> logEntry, EventContext event) {
        List<Mutation> entries = new ArrayList<>();
        for (int i = 0; i < logEntry.size(); i++) {
            Mutation mutation = logEntry.get(i);
            if (mutation instanceof Mutation.SetState set) {
                addEntries(set, writeId, entries, event);
            } else if (mutation instanceof Mutation.DropHint hint) {
                consumers.forEach(consumer -> entries.addAll(consumer.entriesForDropped(hint, writeId, event)));
            }
        }
        return entries.isEmpty()
                ? logEntry
                : Stream.concat(logEntry.stream(), entries.stream()).toList();
    }

    private void addEntries(Mutation.SetState set, WriteId writeId, List<Mutation> entries, EventContext event) {
        boolean isOfInterest = false;
        for (int i = 0; i < consumers.size(); i++) {
            OutboxConsumer consumer = consumers.get(i);
            if (consumer.isInterestedIn(set, event.cluster())) {
                isOfInterest = true;
                entries.addAll(consumer.entriesFor(set, () -> before(set), writeId, event));
            }
        }
        if (isOfInterest) {
            written.put(set.key(), set.state());
        }
    }

    private VersionSet before(Mutation.SetState set) {
        VersionSet before = written.get(set.key());
        try {
            return before != null ? before : states.apply(set.partition(), set.key());
        } catch (UnreadableException e) {
            // The old state was read a moment ago, but can't be read now. Go on without it: the new state's entries are
            // still added, and an index keeps the stale ones until its next check removes them.
            return VersionSet.EMPTY;
        }
    }

    public void eventEnded() {
        written.clear();
    }

    /**
     * Must come before the ticks of the consumers. They drop delivered entries, which the store still shows until the
     * next event, so a later scan would find these and have them delivered again.
     */
    public void tick(EventContext event) {
        scanner.tick(event);
    }

    public boolean isScanning() {
        return scanner.isScanning();
    }
}
