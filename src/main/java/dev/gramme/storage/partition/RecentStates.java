package dev.gramme.storage.partition;

import dev.gramme.model.version.Visibility;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.partition.files.KnownFiles;
import dev.gramme.storage.partition.names.Gaps;
import dev.gramme.storage.sstable.Changes;
import dev.gramme.storage.sstable.StateHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * One layer of a {@link PartitionMemtable}: states and removals, sorted both by token and by name. The memtable's lock
 * guards changes; any thread may read.
 *
 * <p>A flush must know the state that each change replaces, to update the Merkle leaves and the sizes of buckets. To
 * save it that read, the entry by name notes which state the file had when the key entered the layer. The note is valid
 * as long as the file stays at the same {@linkplain KnownFiles#revision revision}.
 *
 * <p>A parameter {@code rowKey} is a key encoded by {@link StateKeys}. {@link #byToken} gives each put a sequence
 * number.
 */
final class RecentStates {
    /** A note has the revision (4 bytes), and the digest (8), visibility (1) and size (2) of the replaced state. */
    private static final int NOTE_BYTES = 15;
    /** Marks a note as unknown. It never matches, because a revision is odd only while the file is changing. */
    private static final int NO_REVISION = 1;

    private static final Visibility[] VISIBILITIES = Visibility.values();

    private final Cells memory;
    private final PackedMap byToken;
    private final PackedMap keysByName;
    private final PackedMap rowKeysByName;
    private final Gaps gaps = new Gaps();
    private @Nullable Frozen frozen;
    private volatile boolean isCleared;

    RecentStates(Cells memory) {
        this.memory = memory;
        this.byToken = new PackedMap(memory);
        this.keysByName = new PackedMap(memory);
        this.rowKeysByName = new PackedMap(memory);
    }

    /** Maps {@link StateKeys} to the bytes of a {@link MemtableEntry}. */
    PackedMap byToken() {
        return byToken;
    }

    /** Maps the {@link IndexKeys} of keys without a sort key to values for {@link #rowKeyIn}. */
    PackedMap keysByName() {
        return keysByName;
    }

    /** The same for keys with a sort key. */
    PackedMap rowKeysByName() {
        return rowKeysByName;
    }

    /**
     * The ranges of deleted names that listings may skip, in what readers see through this layer, including the file.
     */
    Gaps gaps() {
        return gaps;
    }

    /** Extracts the encoded key from a value of the maps by name, which consists of the note and that key. */
    static byte[] rowKeyIn(byte[] valueOfName) {
        return Arrays.copyOfRange(valueOfName, NOTE_BYTES, valueOfName.length);
    }

    /** The memory that they take. */
    long bytes() {
        return byToken.bytes() + keysByName.bytes() + rowKeysByName.bytes();
    }

    /** @param maxBytes how much of the entry is needed */
    @Nullable
    MemtableEntry get(byte[] rowKey, int maxBytes) {
        byte[] entry = byToken.get(rowKey, maxBytes);
        return entry == null ? null : new MemtableEntry(entry);
    }

    void put(byte[] rowKey, MemtableEntry entry) {
        put(rowKey, entry, NO_REVISION, () -> null);
    }

    /** @param replaced asked if the key is new: the file's state at this revision, or null if that is not known */
    void put(byte[] rowKey, MemtableEntry entry, int revision, Supplier<@Nullable StateHeader> replaced) {
        if (frozen != null) {
            frozen.preserve(rowKey);
        }
        if (byToken.put(rowKey, entry.slices())) {
            ByteBuffer value = ByteBuffer.allocate(NOTE_BYTES + rowKey.length).put(NOTE_BYTES, rowKey);
            if (replaced.get() instanceof StateHeader known) {
                value.putInt(revision)
                        .putLong(known.digest())
                        .put((byte) known.visibility().ordinal())
                        .putShort((short) known.bytes());
            } else {
                value.putInt(NO_REVISION);
            }
            namesOf(rowKey).put(IndexKeys.ofRowKey(rowKey), value.array());
        }
        // The key may have a value now, so listings must no longer skip it as part of a cached range of deleted names.
        if (entry.visibility() != Visibility.HIDDEN) {
            gaps.written(rowKey);
        }
    }

    /** The key's state in the file at this revision; null if that is not known. */
    @Nullable
    StateHeader replaced(byte[] rowKey, int revision) {
        return replacedIn(namesOf(rowKey).get(IndexKeys.ofRowKey(rowKey), NOTE_BYTES), revision);
    }

    private static @Nullable StateHeader replacedIn(byte @Nullable [] bytes, int revision) {
        ByteBuffer note = bytes == null ? null : ByteBuffer.wrap(bytes);
        return note != null && note.getInt() == revision && KnownFiles.isSettled(revision)
                ? new StateHeader(note.getLong(), VISIBILITIES[note.get()], note.getShort())
                : null;
    }

    /** Removes a key unless it was set again after that sequence number of {@link #byToken}. */
    void remove(byte[] rowKey, long sequenceNumber) {
        if (byToken.remove(rowKey, sequenceNumber)) {
            namesOf(rowKey).remove(IndexKeys.ofRowKey(rowKey));
        }
    }

    /** Discards the layer permanently. */
    void clear() {
        isCleared = true;
        byToken.clear();
        keysByName.clear();
        rowKeysByName.clear();
    }

    private PackedMap namesOf(byte[] rowKey) {
        return StateKeys.hasSortKey(rowKey) ? rowKeysByName : keysByName;
    }

    /** Keeps the present states for a flush, until {@link #thaw}. It copies only those that change meanwhile. */
    Frozen freeze() {
        frozen = new Frozen();
        return frozen;
    }

    void thaw() {
        if (frozen != null) {
            frozen.overwritten.clear();
            frozen = null;
        }
    }

    /** The layer's states up to a sequence number. */
    final class Frozen {
        private final long sequenceNumber = byToken.sequenceNumber();
        private final long namesSequenceNumber = keysByName.sequenceNumber();
        private final boolean isEmpty = byToken.isEmpty();
        /** The frozen states of the keys that were written again since the freeze. */
        private final PackedMap overwritten = new PackedMap(memory);

        long sequenceNumber() {
            return sequenceNumber;
        }

        /** @throws CancellationException if a drop has discarded the states, so that the file will lack them */
        boolean needsFlush() {
            if (isCleared) {
                throw new CancellationException("the partition was dropped");
            }
            return !isEmpty;
        }

        /** Saves the key's frozen state. Call this before the key is overwritten. */
        private void preserve(byte[] rowKey) {
            byte[] entry = byToken.getUpTo(sequenceNumber, rowKey, PackedMap.WHOLE);
            if (entry != null) {
                overwritten.put(rowKey, entry);
            }
        }

        /** @param revision of the file that receives the changes */
        Changes changes(int revision) {
            return new Changes() {
                // A flush mostly asks about the key that an iterator has just returned, which saves the search.
                private PackedMap.@Nullable Entry lastByToken;
                private byte[] lastByName = {};
                private byte[] lastNote = {};
                private boolean isLastNameFrozen;
                private int lastReadAheadBytes;

                @Override
                public Iterator<byte[]> byToken(int readAheadBytes) {
                    return map(byToken.entries(readAheadBytes), entry -> {
                        lastByToken = entry;
                        lastReadAheadBytes = readAheadBytes;
                        return entry.key();
                    });
                }

                @Override
                public Iterator<byte[]> byName(boolean withSortKey) {
                    PackedMap names = withSortKey ? rowKeysByName : keysByName;
                    return map(names.entries(PackedMap.WHOLE), name -> {
                        lastNote = name.value();
                        // A name is put only when its key enters the layer, so an old name proves that the key is among
                        // the frozen ones, which saves contains() a search. A flush asks that only for keys without a
                        // sort key, so the other map's sequence number was not noted.
                        isLastNameFrozen = !withSortKey && name.sequenceNumber() <= namesSequenceNumber;
                        lastByName = rowKeyIn(lastNote);
                        return lastByName;
                    });
                }

                @Override
                public @Nullable MemtableEntry get(byte[] rowKey, int maxBytes) {
                    // The iterator's copy will do if it is from before the freeze, and has enough bytes: as many as are
                    // wanted, or fewer than were asked for, which means all.
                    if (lastByToken != null
                            && lastByToken.sequenceNumber() <= sequenceNumber
                            && (maxBytes <= lastReadAheadBytes || lastByToken.value().length < lastReadAheadBytes)
                            && Arrays.equals(lastByToken.key(), rowKey)) {
                        return new MemtableEntry(lastByToken.value());
                    }
                    byte[] entry = byToken.getUpTo(sequenceNumber, rowKey, maxBytes);
                    // If the key was written again since the freeze, its frozen state was saved before that.
                    entry = entry == null ? overwritten.get(rowKey, maxBytes) : entry;
                    return entry == null ? null : new MemtableEntry(entry);
                }

                @Override
                public boolean contains(byte[] rowKey) {
                    return (isLastNameFrozen && Arrays.equals(lastByName, rowKey)) || Changes.super.contains(rowKey);
                }

                @Override
                public @Nullable StateHeader replaced(byte[] rowKey) {
                    return Arrays.equals(lastByName, rowKey)
                            ? replacedIn(lastNote, revision)
                            : RecentStates.this.replaced(rowKey, revision);
                }

                @Override
                public boolean isDiscarded() {
                    return isCleared;
                }
            };
        }

        private static Iterator<byte[]> map(
                Iterable<PackedMap.Entry> entries, Function<PackedMap.Entry, byte[]> rowKey) {
            return StreamSupport.stream(entries.spliterator(), false)
                    .map(rowKey)
                    .iterator();
        }
    }
}
