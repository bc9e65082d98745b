package dev.gramme.storage.partition;

import static dev.gramme.model.version.Hashes.mix;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.PackedCache;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Keeps states that were read or written, encoded, up to a number of bytes. Each data loop has one, and no other thread
 * uses it.
 *
 * <p>Recently used states also stay decoded, but only weakly reachable. So a hot key is decoded once between two
 * garbage collections, and no collection has to copy it.
 *
 * <p>A lookup tries {@link #last}, then the {@link #decoded} states, and then the encoded {@link #entries}.
 */
final class StateCache {
    /** @param digest 0 if the key has no state, neither in memory nor in its partition's file */
    record Decoded(Key key, VersionSet state, long digest) {}

    /** A power of two. */
    private static final int DECODED_SLOTS = 512;

    private final PackedCache entries;

    /** A key can be only in its {@link #slot}, which {@link #put} and {@link #remove} overwrite. */
    private final List<@Nullable WeakReference<Decoded>> decoded =
            new ArrayList<>(Collections.nCopies(DECODED_SLOTS, null));

    /**
     * By slot, the {@link #tag} of the key in {@link #decoded}. Most lookups are for another key, and need not follow
     * four references to objects that have long left the CPU's cache.
     */
    private final int[] tags = new int[DECODED_SLOTS];

    /** By partition, how often it was forgotten. Entries of earlier generations are unreachable until evicted. */
    private final int[] generations;

    /** Keeps clients from choosing keys that collide in {@link #entries}. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    /** The key that was used last. A write reads the state that it replaces several times. */
    private @Nullable Decoded last;

    /** The key that {@link #contains} has found last, until anything is removed. One request asks several times. */
    private @Nullable Key lastContained;

    /** The key whose {@link #name} was needed last, and that name. A write looks its key up, reads it, and puts it. */
    private @Nullable Key lastNamed;

    private byte[] lastName = {};

    /** @param partitions Q */
    StateCache(long capacityBytes, int partitions) {
        this.entries = new PackedCache(capacityBytes);
        this.generations = new int[partitions];
    }

    boolean contains(int partition, Key key) {
        if (Objects.equals(key, lastContained) || recall(key)) {
            return true;
        }
        lastContained = entries.contains(hash(partition, key), name(partition, key)) ? key : null;
        return lastContained != null;
    }

    /** Returns null if the key is not cached. A key that is cached as absent has the digest 0. */
    @Nullable
    Decoded get(int partition, Key key) {
        if (!recall(key)) {
            ByteReader found = entries.read(hash(partition, key), name(partition, key));
            if (found == null) {
                return null;
            }
            remember(key, MemtableEntry.decode(found, (state, digest) -> new Decoded(key, state, digest)));
        }
        return last;
    }

    /** Returns the digest of the key's state without decoding that, 0 if it has none; empty if it is not cached. */
    OptionalLong digest(int partition, Key key) {
        if (recall(key)) {
            return OptionalLong.of(Objects.requireNonNull(last).digest);
        }
        ByteReader header = entries.read(hash(partition, key), name(partition, key), MemtableEntry.HEADER_BYTES);
        return header == null ? OptionalLong.empty() : OptionalLong.of(header.int64("a digest"));
    }

    /** Returns the state's digest, without computing it if this very object was used last. */
    @SuppressWarnings("ReferenceEquality")
    long digestOf(VersionSet state) {
        // 0 only marks an absent key, and is not the digest of its empty state.
        return last != null && last.state == state && last.digest != 0 ? last.digest : StateDigest.of(state);
    }

    /** Makes the key the {@link #last} one if its state is still decoded, and returns whether it is. */
    private boolean recall(Key key) {
        if (last == null || !last.key.equals(key)) {
            WeakReference<Decoded> held = tags[slot(key)] == tag(key) ? decoded.get(slot(key)) : null;
            Decoded found = held == null ? null : held.get();
            if (found == null || !found.key.equals(key)) {
                return false;
            }
            last = found;
        }
        return true;
    }

    private void remember(Key key, @Nullable Decoded state) {
        last = state;
        tags[slot(key)] = tag(key);
        decoded.set(slot(key), state == null ? null : new WeakReference<>(state));
    }

    private static int tag(Key key) {
        return (int) (key.token().low() >>> Integer.SIZE);
    }

    private static int slot(Key key) {
        return (int) key.token().low() & (DECODED_SLOTS - 1);
    }

    /**
     * Notes that the key has no state in the file or the memtable. Only {@link #last} remembers that. It suffices for
     * the write that is about to create the key, and evicts nothing.
     */
    void setAbsent(Key key) {
        last = new Decoded(key, VersionSet.EMPTY, /* digest= */ 0);
    }

    /** @param entry of {@code state} */
    void put(int partition, Key key, VersionSet state, MemtableEntry entry) {
        boolean fits = putEncoded(partition, key, entry);
        // A state that is too large for the cache is not kept decoded either, which would bypass the limit. Null still
        // clears the key's slot, where its previous state may be.
        remember(key, fits ? new Decoded(key, state, entry.digest()) : null);
    }

    /**
     * Adds the state that the key has already, without decoding it. Returns false if it is too large.
     *
     * @param entry a removal if the key is absent
     */
    boolean putEncoded(int partition, Key key, MemtableEntry entry) {
        lastContained = null;
        return entries.put(hash(partition, key), name(partition, key), entry.slices());
    }

    void remove(int partition, Key key) {
        lastContained = null;
        remember(key, null);
        entries.remove(hash(partition, key), name(partition, key));
    }

    /** Forgets all states of a partition. */
    void forget(int partition) {
        lastContained = null;
        last = null;
        Collections.fill(decoded, null);
        generations[partition]++;
    }

    private long hash(int partition, Key key) {
        return mix(key.token().low() + seed + generations[partition]);
    }

    @SuppressWarnings("ReferenceEquality")
    private byte[] name(int partition, Key key) {
        if (key != lastNamed) {
            lastName = StateKeys.of(key, Integer.BYTES);
            lastNamed = key;
        }
        ByteWriter.int32At(lastName, lastName.length - Integer.BYTES, generations[partition]);
        return lastName;
    }
}
