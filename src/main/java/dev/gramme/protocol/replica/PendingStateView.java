package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.HintedStates;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The states (siblings and causal context) of the keys that this node owns, and its hints for other nodes, including
 * writes that are not visible or not durable yet.
 *
 * <p>The protocol handles one event at a time, such as a message or a timer tick. The stores show a write only after
 * the event that asked for it, but one event may write the same key twice. So this view remembers the writes of the
 * current event and shows them to the reads that follow. It also knows the last pending write of each location, because
 * a duplicate is not written again, and may be acknowledged only when the original is durable.
 */
public final class PendingStateView {
    private static final int WRITE_SLOTS = 4_096;

    /** Where a state is stored: as an owner's if {@code hintFor} is null, else as a hint. */
    private record Location(Key key, @Nullable NodeId hintFor) {}

    /** The write of one location, until it is durable. */
    private static final class Pending {
        final Location location;
        final WriteId writeId;
        /** The next location of the same write. */
        final @Nullable Pending next;
        /** Null once its event is over, and the store shows it. */
        @Nullable
        VersionSet state;

        Pending(Location location, VersionSet state, WriteId writeId, @Nullable Pending next) {
            this.location = location;
            this.state = state;
            this.writeId = writeId;
            this.next = next;
        }
    }

    private final ReplicaStore store;
    private final HintedStates hints;

    /** The writes of the current event, which the stores do not show yet. */
    private final List<Pending> thisEvent = new ArrayList<>();

    /** The last write of each location, while it is not durable. It may be from an earlier event. */
    private final Map<Location, Pending> latest = new HashMap<>();

    /** By id, the first location of each write that is not durable. */
    private final Map<WriteId, Pending> byId = new HashMap<>();

    /** The hints among {@link #thisEvent}. */
    private final ArrayDeque<Location> hintedThisEvent = new ArrayDeque<>();

    private long endedWrites;

    /** By the hash of a key, the value of {@link #endedWrites} when its last write ended. Keys may share a slot. */
    private final long[] lastEnded = new long[WRITE_SLOTS];

    private BooleanSupplier isDiskHung = () -> false;

    PendingStateView(ReplicaStore store, HintedStates hints) {
        this.store = store;
        this.hints = hints;
    }

    /** Begins an event. The store shows the writes of the last one now. */
    void eventBegins() {
        if (!thisEvent.isEmpty()) {
            for (int i = 0; i < thisEvent.size(); i++) {
                thisEvent.get(i).state = null;
            }
            thisEvent.clear();
            hintedThisEvent.clear();
        }
    }

    /** Whether the current event has written something that the store does not show yet. */
    public boolean hasJustWritten() {
        return !thisEvent.isEmpty();
    }

    /** Like {@link #hasJustWritten()}, for the state of {@code key} and the hints for it. */
    public boolean hasJustWritten(Key key) {
        return !thisEvent.isEmpty()
                && thisEvent.stream().anyMatch(write -> write.location.key().equals(key));
    }

    /** Returns the last state that the current event has written there; null if it has written none. */
    private @Nullable VersionSet justWritten(Key key, @Nullable NodeId hintFor) {
        Pending write = thisEvent.isEmpty() ? null : latest.get(new Location(key, hintFor));
        return write == null ? null : write.state;
    }

    public boolean isWritable() {
        return store.isWritable();
    }

    boolean takesLargeValues() {
        return store.takesLargeValues();
    }

    /** Whether there is room for this state now. */
    public boolean takes(VersionSet state) {
        return store.takesLargeValues()
                || (store.isWritable() && StateCodec.sizeHint(state) <= ReplicaStore.SMALL_VALUE_BYTES);
    }

    /** Whether the disk accepts writes that free space. A full one still does, from its {@link DiskReserve}. */
    public boolean takesDeletes() {
        return store.takesDeletes();
    }

    /** A read from a hung disk would stop the whole loop, so it fails instead, as after an I/O error. */
    public void failReadsWhile(BooleanSupplier isHung) {
        isDiskHung = isHung;
    }

    /** @throws StoreBrokenException if the store can't be read */
    public VersionSet owned(int partition, Key key) {
        VersionSet written = justWritten(key, /* hintFor= */ null);
        if (written == null
                && isDiskHung.getAsBoolean()
                && !store.isInMemory(partition, key)
                && store.hasFile(partition)) {
            throw new StoreBrokenException("reads from the disk hang");
        }
        return written != null ? written : store.read(partition, key);
    }

    /**
     * Whether the owned state has this digest, as far as that can be told without the disk.
     *
     * @throws StoreBrokenException if the store can't be read
     */
    boolean hasDigest(int partition, Key key, long digest) {
        return !hasJustWritten() && store.isInMemory(partition, key) && store.digest(partition, key) == digest;
    }

    long digestOf(int partition, VersionSet state) {
        return store.digestOf(partition, state);
    }

    /** All hints for {@code key}, merged. */
    VersionSet hinted(int partition, Key key) {
        VersionSet state = hints.read(partition, key);
        if (hintedThisEvent.isEmpty()) {
            return state;
        }
        for (Location location : hintedThisEvent) {
            if (location.key().equals(key)) {
                VersionSet written = justWritten(key, location.hintFor());
                state = written == null ? state : state.mergeAndRemember(written);
            }
        }
        return state;
    }

    /**
     * Returns the hint for {@code owner}: null if there is none, and empty if it is a pointer, which stands for this
     * node's own state of the key.
     */
    @Nullable
    VersionSet hint(int partition, Key key, NodeId owner) {
        VersionSet written = justWritten(key, owner);
        return written != null ? written : hints.read(partition, key, owner);
    }

    /** @return the id of the write */
    public WriteId write(List<Mutation> mutations, Effects out) {
        WriteId writeId = out.persist(mutations);
        Pending first = null;
        for (int i = 0; i < mutations.size(); i++) {
            Mutation mutation = mutations.get(i);
            switch (mutation) {
                case Mutation.SetState set ->
                    first = remember(new Pending(new Location(set.key(), null), set.state(), writeId, first));
                case Mutation.SetHint set -> {
                    Location location = new Location(set.key(), set.owner());
                    hintedThisEvent.add(location);
                    first = remember(new Pending(location, set.state(), writeId, first));
                }
                case Mutation.DropHint drop -> {
                    // Show the hint until this event is over, so that no read misses its state.
                }
                default -> throw new IllegalStateException("a replica writes only states and hints, not " + mutation);
            }
        }
        if (first != null) {
            byId.put(writeId, first);
        }
        return writeId;
    }

    private Pending remember(Pending write) {
        thisEvent.add(write);
        latest.put(write.location, write);
        return write;
    }

    /** The id of the last write of this location that is not durable yet; null if there is none. */
    public @Nullable WriteId pendingWrite(Key key, @Nullable NodeId hintFor) {
        Pending write = latest.isEmpty() ? null : latest.get(new Location(key, hintFor));
        return write == null ? null : write.writeId;
    }

    /** Notes that a write is durable. Call this before those who wait for it go on. */
    public void persisted(WriteId writeId) {
        for (Pending write = byId.remove(writeId); write != null; write = write.next) {
            latest.remove(write.location, write);
            lastEnded[slotOf(write.location.key())] = ++endedWrites;
        }
    }

    /** Returns a count of the writes that have ended, which names the present moment for {@link #isDurableSince}. */
    long sequence() {
        return endedWrites;
    }

    /** Whether the key's state was durable at {@code sequence}, and has not been written since. May wrongly say no. */
    boolean isDurableSince(long sequence, Key key) {
        return lastEnded[slotOf(key)] <= sequence && pendingWrite(key, /* hintFor= */ null) == null;
    }

    private static int slotOf(Key key) {
        return Math.floorMod(key.hashCode(), WRITE_SLOTS);
    }
}
