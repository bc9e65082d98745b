package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory queue of the updates that one consumer of the {@link Outbox} has yet to deliver to other nodes, at
 * least once. An <em>update</em> says that an <em>entry</em>, for instance that of an index, must get a certain
 * timestamped {@link EntryState}. It passes through the queue as follows:
 *
 * <ul>
 *   <li>The consumer adds it through {@link Additions}, mostly to the commit log entry of the write that causes it.
 *   <li>Once that log entry is durable, {@link #next} hands it out. Before, a crash could lose the write, and nothing
 *       would take the update back.
 *   <li>The consumer reports the result: {@link #settled}, {@link #repeat}, {@link #release} or {@link #putOff}.
 *   <li>{@link #dropDelivered} removes a settled update from the disk.
 * </ul>
 *
 * <p>An entry has at most one {@link PendingUpdate}, which is handed out once more if it gets a newer state in the
 * meantime. Memory holds only some updates: a scan of the disk finds the others, and those that were put off.
 */
public final class DeliveryQueue implements ScanTarget {
    static final Knob MAX_IN_MEMORY = new Knob("pending updates in memory", 16_384, 8);
    static final int MAX_KEY_BYTES = 4 << 20;

    /** Drops need no admission, so this bounds what they add to the queue of a log that waits for room. */
    static final int MAX_UNWRITTEN_DROPS = 16_384;

    /** The least time between two rounds of deliveries. Larger batches cost less for each entry. */
    private static final int PAUSE_MILLIS = 20;

    private final OutboxStore store;
    private final Predicate<Key> isOwnEntry;
    private final int maxInMemory;
    private final ScanSchedule scans = new ScanSchedule();
    /** All updates in memory, whatever their stage. */
    private final Map<PendingUpdate.Id, PendingUpdate> open = new HashMap<>();
    /** Those that are durable and wait for {@link #next}. */
    private final ArrayDeque<PendingUpdate> ready = new ArrayDeque<>();
    /** Those that are settled and wait for {@link #dropDelivered}. */
    private final List<PendingUpdate> delivered = new ArrayList<>();

    /**
     * The size of the entries in {@link #open}, with the {@linkplain EntryState#projection attributes} that they carry.
     */
    private long openBytes;

    private long nextRoundNanos = Long.MIN_VALUE;

    /** Whether an update may be only on the disk: one of an earlier boot, or one that found no room or was put off. */
    private boolean mayLackUpdates = true;

    /** The last log entry that adds updates, until it is durable. */
    private @Nullable WriteId lastWrite;

    private int unwrittenDrops;

    public DeliveryQueue(OutboxStore store, Predicate<Key> isOwnEntry, Knobs knobs) {
        this.store = store;
        this.isOwnEntry = isOwnEntry;
        this.maxInMemory = knobs.of(MAX_IN_MEMORY);
    }

    /** The updates that one log entry adds to the outbox. */
    public final class Additions implements WriteWaiter {
        private final List<Mutation> mutations = new ArrayList<>();
        private final Map<PendingUpdate, EntryState> added = new LinkedHashMap<>();

        /**
         * Adds an update of an entry. It replaces one that is still pending, and is dated after it. The
         * {@code watcher}, if any, hears how the next attempt ends; an index pass waits for its updates that way.
         */
        public void add(int partition, Key entry, EntryState state, PendingUpdate.@Nullable Watcher watcher) {
            PendingUpdate.Id id = new PendingUpdate.Id(partition, entry);
            PendingUpdate update = open.get(id);
            add(id, update, update != null ? update.latest : stored(id), state, watcher);
        }

        /** Adds an entry that no other node stores, so the disk need not be read to date it. */
        public void replace(int partition, Key entry, EntryState now) {
            PendingUpdate.Id id = new PendingUpdate.Id(partition, entry);
            PendingUpdate update = open.get(id);
            add(
                    id,
                    update,
                    /* before= */ null,
                    update == null ? now : now.after(update.latest.time()),
                    /* watcher= */ null);
        }

        private void add(
                PendingUpdate.Id id,
                @Nullable PendingUpdate update,
                @Nullable EntryState before,
                EntryState state,
                PendingUpdate.@Nullable Watcher watcher) {
            // An earlier update of this entry may have been sent already, and the entry's owners keep the state with
            // the later time. So a different state is dated after it. An equal one only must not be earlier: after(t -
            // 1) is "at t or later". It then stays the same state, which need not be delivered twice.
            EntryState latest =
                    before == null ? state : state.after(before.time() - (before.agreesWith(state) ? 1 : 0));
            mutations.add(new Mutation.SetPendingUpdate(id.partition(), id.entry(), latest.toVersionSet()));
            boolean isFull = open.size() >= maxInMemory || openBytes >= MAX_KEY_BYTES;
            // The queue is full, so the update goes only to the disk, where a scan will find it. One with a watcher
            // stays in memory anyway, because the disk does not keep the watcher, which would wait forever.
            if (update == null && isFull && watcher == null) {
                mayLackUpdates = true;
                scans.request();
                return;
            }
            update = update == null ? remember(id, latest) : update;
            openBytes += latest.projection().size() - update.latest.projection().size();
            update.latest = latest;
            if (watcher != null) {
                update.watchers.add(watcher);
            }
            added.put(update, latest);
        }

        /** Returns the updates for the caller to add to a log entry with this {@code writeId}. */
        public List<Mutation> joinLogEntry(WriteId writeId, Effects out) {
            if (!mutations.isEmpty()) {
                await(writeId, out);
            }
            return mutations;
        }

        /** Writes the updates in a log entry of their own. */
        public void persist(Effects out) {
            if (!mutations.isEmpty()) {
                await(out.persist(mutations), out);
            }
        }

        private void await(WriteId writeId, Effects out) {
            lastWrite = lastWrite == null ? writeId : WriteId.max(lastWrite, writeId);
            out.await(writeId, this);
        }

        @Override
        public void persisted(WriteId writeId, EventContext event) {
            if (writeId.equals(lastWrite)) {
                lastWrite = null;
            }
            queueAll();
        }

        private void queueAll() {
            added.forEach((update, state) -> {
                // A state that a scan has found may have waited for a later write than a newer state did.
                if (update.unsent == null || update.unsent.time() <= state.time()) {
                    update.unsent = state;
                }
                queueIfIdle(update);
            });
        }

        @Override
        public boolean mayWaitForDisk() {
            return false;
        }
    }

    public Additions additions() {
        return new Additions();
    }

    private @Nullable EntryState stored(PendingUpdate.Id id) {
        try {
            VersionSet state = store.read(id.partition(), id.entry());
            return state == null ? null : EntryState.of(state);
        } catch (UnreadableException e) {
            // The pending update can't be read, so the new one may get too early a time. The entry's owners then answer
            // that they hold a later state, and the consumer checks the update and repeats it with a later time (see
            // EntryDelivery).
            return null;
        }
    }

    /**
     * Queues the update if it has a durable state to send. It is <em>busy</em> from then until it is released or
     * forgotten, so that an entry never has two attempts at once.
     */
    private void queueIfIdle(PendingUpdate update) {
        if (!update.isBusy && update.unsent != null && open.get(update.id) == update) {
            update.isBusy = true;
            ready.add(update);
        }
    }

    /** Returns whether a round of deliveries begins now. */
    public boolean tryBeginRound(EventContext event) {
        if (open.isEmpty() || event.nanos() < nextRoundNanos || unwrittenDrops >= MAX_UNWRITTEN_DROPS) {
            return false;
        }
        nextRoundNanos = event.nanosIn(PAUSE_MILLIS);
        return true;
    }

    /**
     * Returns an update with an {@linkplain PendingUpdate#takeUnsent unsent} state; null if none is ready. The caller
     * must end the attempt with exactly one of {@link #settled}, {@link #repeat}, {@link #release} and {@link #putOff},
     * or the entry is never handed out again.
     */
    public @Nullable PendingUpdate next() {
        return ready.poll();
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /** Whether no update waits for a scan to find it. */
    boolean hasAllInMemory(boolean isScanning) {
        mayLackUpdates &= isScanning || scans.isRequested();
        return !mayLackUpdates;
    }

    Collection<PendingUpdate> inMemory() {
        return open.values();
    }

    /** Whether the entry's pending update has already settled a state of this time, or a later one. */
    public boolean hasSettled(int partition, Key entry, long time) {
        return open.get(new PendingUpdate.Id(partition, entry)) instanceof PendingUpdate update
                && update.settledTime >= time;
    }

    boolean holds(PendingUpdate update) {
        return open.get(update.id) == update;
    }

    /** The entry needs {@code sent} no longer. The update ends, unless it has a newer state by now. */
    public void settled(PendingUpdate update, EntryState sent) {
        checkHandedOut(update);
        scans.resetBackoff();
        update.tellWatchers(/* isDelivered= */ true);
        update.settledTime = sent.time();
        if (update.latest.equals(sent)) {
            delivered.add(update);
            update.unsent = null;
            update.delivered = sent;
        } else {
            release(update);
        }
    }

    /** Hands the update out again, with {@code sent} unless it has a newer state. */
    public void repeat(PendingUpdate update, EntryState sent) {
        update.unsent = update.unsent == null ? sent : update.unsent;
        release(update);
    }

    /**
     * Ends an attempt without repeating its state. The update is handed out again as soon as it has a newer durable
     * one.
     */
    public void release(PendingUpdate update) {
        checkHandedOut(update);
        update.isBusy = false;
        queueIfIdle(update);
    }

    /**
     * Leaves an update on the disk that could not be delivered.
     *
     * @param isSoon whether to request a scan that retries it. Otherwise it waits for the next change of the cluster
     */
    public void putOff(PendingUpdate update, boolean isSoon) {
        checkHandedOut(update);
        forget(update);
        mayLackUpdates = true;
        update.tellWatchers(/* isDelivered= */ false);
        if (isSoon) {
            scans.request();
        }
    }

    /**
     * Drops the updates that were delivered, in one log entry. Call this before the event writes any state. The updates
     * that such a state causes are added only at the event's end, but to its log entry, which would precede this one.
     * The drop would then erase a new update of the same entry.
     */
    public void dropDelivered(Effects out) {
        List<Mutation> drops = new ArrayList<>();
        for (PendingUpdate update : delivered) {
            checkHandedOut(update);
            // The entry may have got a newer state since it was settled, and then the update must stay.
            if (update.latest.equals(update.delivered)) {
                update.tellWatchers(/* isDelivered= */ true);
                forget(update);
                drops.add(new Mutation.DropPendingUpdate(update.id.partition(), update.id.entry()));
            } else {
                release(update);
            }
        }
        delivered.clear();
        if (!drops.isEmpty()) {
            unwrittenDrops += drops.size();
            out.await(out.persist(drops), new Drops(drops.size()));
        }
    }

    /** The drops of one log entry. */
    private final class Drops implements WriteWaiter {
        private final int count;

        Drops(int count) {
            this.count = count;
        }

        @Override
        public void persisted(WriteId writeId, EventContext event) {
            unwrittenDrops -= count;
        }

        @Override
        public boolean mayWaitForDisk() {
            return false;
        }
    }

    /** Guards against ending an update twice, which could drop a newer update of its entry from the disk. */
    private void checkHandedOut(PendingUpdate update) {
        Invariants.check(update.isBusy && open.get(update.id) == update, "only its one attempt ends a pending update");
    }

    private PendingUpdate remember(PendingUpdate.Id id, EntryState state) {
        PendingUpdate update = new PendingUpdate(id, state);
        open.put(id, update);
        openBytes += id.entry().sizeBytes() + state.projection().size();
        return update;
    }

    private void forget(PendingUpdate update) {
        open.remove(update.id);
        openBytes -= update.id.entry().sizeBytes() + update.latest.projection().size();
    }

    /** Retries all updates on the disk. Must be called with each new view and each change of the buckets. */
    public void clusterChanged() {
        scans.resetBackoff();
        scans.request();
    }

    @Override
    public ScanSchedule scans() {
        return scans;
    }

    /** Half of the memory is left to new updates. */
    @Override
    public boolean hasRoom() {
        return open.size() < maxInMemory / 2 && openBytes < MAX_KEY_BYTES / 2;
    }

    @Override
    public boolean owns(Key entry) {
        return isOwnEntry.test(entry);
    }

    @Override
    public void found(int partition, Key entry, EventContext event) {
        PendingUpdate.Id id = new PendingUpdate.Id(partition, entry);
        // An update that is in memory is being handled already, and may be newer than what the disk shows.
        VersionSet state = open.containsKey(id) ? null : store.read(partition, entry);
        if (state == null) {
            return;
        }
        PendingUpdate update = remember(id, EntryState.of(state));
        Additions found = new Additions();
        found.added.put(update, update.latest);
        // The store also shows updates that still wait for the log, and this may be one of them.
        if (lastWrite == null) {
            found.queueAll();
        } else {
            event.out().await(lastWrite, found);
        }
    }
}
