package dev.gramme.protocol.transaction;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.outbox.OutboxConsumer;
import dev.gramme.protocol.outbox.ScanSchedule;
import dev.gramme.protocol.outbox.ScanTarget;
import dev.gramme.protocol.strong.StrongKeyMachine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects transactions whose coordinator has failed. It watches the locks and the open or decided transaction statuses
 * that one data loop stores, and reports those that stay for too long, for a {@link Recovery}.
 *
 * <p>Each watched key has a marker (a <em>note</em>) in the outbox, which is written and dropped atomically with the
 * key's state. So a node that starts finds them all without scanning its keys. Not thread-safe.
 */
public final class Sweep implements OutboxConsumer, ScanTarget {
    /** Longer than a transaction takes on a busy cluster, and short enough for a waiting write to meet its deadline. */
    public static final int TIMEOUT_MILLIS = 2_000;

    private static final Knob TIMEOUT = new Knob("age of an overdue lock", TIMEOUT_MILLIS, 50);

    /**
     * If the cluster spans data centres, so many round trips between them are added: each step of a transaction takes
     * up to three.
     */
    private static final int TIMEOUT_ROUND_TRIPS = 8;

    /** An open status gets this much more time: its transaction may only be queued for a key, and blocks no other. */
    private static final int QUEUE_MILLIS = 3_000;

    /** Bounds the memory. Further keys are found by their notes later. */
    static final int MAX_WATCHED = 65_536;

    private static final int REPORT_AGAIN_MILLIS = 1_000;
    private static final int CHECK_MILLIS = 100;

    /** The content of every note. Only its key matters. */
    private static final VersionSet NOTE =
            Register.alone(new Version(Register.NEVER_WRITTEN, /* time= */ 0, Content.delete()));

    /**
     * An overdue key is reported every second, but its state may have megabytes. So it is read again no faster than
     * this. In between, the sweep reports the lock that it has last seen.
     */
    private static final int REREAD_BYTES_PER_MILLI = 32;

    private static final class Watched {
        /** Null until the state of a key that was found in the outbox has been read. */
        @Nullable
        KeyLock lock;

        boolean isDecision;
        /** When to report it next. */
        long dueNanos;
        /** Until then, a report relies on {@link #lock} and does not read the state again. */
        long rereadNanos;

        void seen(Key key, VersionSet state, EventContext event) {
            lock = unfinished(key, state);
            isDecision = isDecision(key, state);
            rereadNanos = event.nanosIn(StateCodec.sizeHint(state) / REREAD_BYTES_PER_MILLI);
        }
    }

    private final BiFunction<Integer, Key, VersionSet> states;
    private final ScanSchedule scans = new ScanSchedule();
    private final Map<Key, Watched> watched = new LinkedHashMap<>();
    private long nextCheckNanos = Long.MIN_VALUE;

    /** @param states reads this node's state of a key in a partition, and may throw {@link UnreadableException} */
    public Sweep(BiFunction<Integer, Key, VersionSet> states) {
        this.states = states;
        scans.request();
    }

    /** Returns how long a lock may stay before it is reported. */
    public static long timeoutMillis(Sites sites, Knobs knobs) {
        return knobs.of(TIMEOUT) + (long) TIMEOUT_ROUND_TRIPS * sites.roundTripMillis();
    }

    /** Returns the lock of a state; null if it has none. An unfinished status counts as a lock on itself. */
    public static @Nullable KeyLock unfinished(Key key, VersionSet state) {
        // Only ended statuses have an expiry. A real lock names its attempt and has a dot of its own. For a transaction
        // status, the dot of its version stands for both.
        Version status = key.bucket().equals(Catalogue.TRANSACTIONS) ? state.latestValue() : null;
        return status == null || status.content().expiresMillis() != 0
                ? Register.of(state).lock()
                : new KeyLock(key.name(), status.dot(), status.dot());
    }

    /**
     * Whether this is the status of a transaction that is decided, and may not have written all its keys yet. A backup
     * must not take its snapshot then, or it could have only a part of the writes.
     */
    public static boolean isDecision(Key key, VersionSet state) {
        return TransactionStatus.isAt(key)
                && state.latestValue() instanceof Version status
                && TransactionStatus.stateOf(status.content()) == TransactionStatus.State.DECIDED;
    }

    /**
     * Whether one of the watched keys is such a status, or may be one because it has not been read yet. A backup's
     * snapshot is refused as busy while that is so.
     */
    public boolean mayKnowDecision() {
        return watched.values().stream().anyMatch(each -> each.isDecision || each.lock == null);
    }

    private static Key noteOf(Key key) {
        return new Key(
                Catalogue.TRANSACTIONS,
                FieldCodec.writeKey(new ByteWriter(64), key).toBytes());
    }

    /** Only strong keys, whose states have a register, can hold locks or transaction statuses. */
    @Override
    public boolean isInterestedIn(Mutation.SetState set, ClusterState cluster) {
        return set.state().register() != null;
    }

    @Override
    public List<Mutation> entriesFor(
            Mutation.SetState set, Supplier<VersionSet> before, WriteId writeId, EventContext event) {
        Mutation note = note(set, event);
        return note == null ? List.of() : List.of(note);
    }

    /**
     * Updates the watch for a state that is being stored. Returns the mutation that adds or drops the key's note; null
     * if the outbox stays as it is. A new lock on the same key restarts the wait.
     */
    private @Nullable Mutation note(Mutation.SetState set, EventContext event) {
        Key key = set.key();
        KeyLock lock = unfinished(key, set.state());
        if (lock == null) {
            return watched.remove(key) == null ? null : new Mutation.DropPendingUpdate(set.partition(), noteOf(key));
        }
        Watched before = watched.get(key);
        if (before == null || !lock.equals(before.lock)) {
            TransactionStatus.State state = key.bucket().equals(Catalogue.TRANSACTIONS)
                    ? TransactionStatus.stateOf(
                            StrongKeyMachine.versionOf(set.state()).content())
                    : null;
            watch(key, state == TransactionStatus.State.OPEN ? QUEUE_MILLIS : 0, event)
                    .seen(key, set.state(), event);
            if (state == TransactionStatus.State.DECIDED) {
                event.out().count(MetricEvent.TRANSACTION_COMMIT_STORED);
            }
        }
        return before == null ? new Mutation.SetPendingUpdate(set.partition(), noteOf(key), NOTE) : null;
    }

    /**
     * Starts the wait for a key. If memory is full, the result is not kept, and a scan of the outbox finds the key
     * later.
     */
    private Watched watch(Key key, int extraMillis, EventContext event) {
        if (watched.isEmpty()) {
            nextCheckNanos = event.nanosIn(CHECK_MILLIS);
        }
        Watched added = new Watched();
        added.dueNanos = event.nanosIn(extraMillis
                + timeoutMillis(event.cluster().sites(), event.cluster().knobs()));
        if (watched.size() < MAX_WATCHED || watched.containsKey(key)) {
            watched.put(key, added);
        } else {
            scans.request();
        }
        return added;
    }

    /** When {@link #tick} has work next; {@code Long.MAX_VALUE} if no key is watched. */
    public long dueNanos() {
        return watched.isEmpty() ? Long.MAX_VALUE : nextCheckNanos;
    }

    /**
     * Reports the locks that are overdue. Must come before the loop writes any state in the current event, because the
     * store does not show those writes yet, and the note of a new lock could be dropped.
     */
    public void tick(EventContext event, BiConsumer<Key, KeyLock> overdue) {
        if (event.nanos() < nextCheckNanos) {
            return;
        }
        nextCheckNanos = event.nanosIn(CHECK_MILLIS);
        watched.entrySet().removeIf(entry -> {
            if (event.nanos() < entry.getValue().dueNanos) {
                return false;
            }
            entry.getValue().dueNanos = event.nanosIn(REPORT_AGAIN_MILLIS);
            return !isStillThere(entry.getKey(), entry.getValue(), event, overdue);
        });
    }

    /**
     * Reports the key's lock and returns true, or drops its note if there is no lock any more. The key may have gone
     * with its partition, or may have been finished while it was not watched.
     */
    private boolean isStillThere(Key key, Watched known, EventContext event, BiConsumer<Key, KeyLock> overdue) {
        int partition = event.cluster().partitionOf(key);
        if (known.lock == null || event.nanos() >= known.rereadNanos) {
            try {
                known.seen(key, states.apply(partition, key), event);
            } catch (UnreadableException triedAgainLater) {
                return true;
            }
        }
        KeyLock lock = known.lock;
        if (lock == null) {
            event.out().persist(List.of(new Mutation.DropPendingUpdate(partition, noteOf(key))));
        } else {
            overdue.accept(key, lock);
        }
        return lock != null;
    }

    @Override
    public ScanTarget scanTarget() {
        return this;
    }

    @Override
    public ScanSchedule scans() {
        return scans;
    }

    @Override
    public boolean hasRoom() {
        return watched.size() < MAX_WATCHED;
    }

    @Override
    public boolean owns(Key entry) {
        return entry.bucket().equals(Catalogue.TRANSACTIONS);
    }

    @Override
    public void found(int partition, Key note, EventContext event) {
        Key key = FieldCodec.readKey(new ByteReader(note.name()));
        if (!watched.containsKey(key)) {
            watch(key, /* extraMillis= */ 0, event);
        }
    }
}
