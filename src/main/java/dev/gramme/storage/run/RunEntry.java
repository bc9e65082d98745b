package dev.gramme.storage.run;

import dev.gramme.model.version.Visibility;
import dev.gramme.storage.record.MemtableEntry;
import dev.gramme.storage.record.RecordKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * An entry of a run. A value that stands for a state begins with the header of a {@link MemtableEntry}.
 *
 * @param key begins with its {@link Section}
 */
@SuppressWarnings("ArrayRecordComponent")
public record RunEntry(byte[] key, Kind kind, byte[] value) {
    /** Blocks store the ordinals. */
    public enum Kind {
        /** Hides the entries of older runs. The value is the key's token, by which merges ask their filters. */
        REMOVAL,
        PLAIN,
        /** A {@link SplitState}. */
        SPLIT,
        /** A record of an {@link OldTree}. */
        OLD
    }

    static RunEntry plain(byte[] key, byte[] value) {
        return new RunEntry(key, Kind.PLAIN, value);
    }

    static RunEntry removal(byte[] key, byte[] record) {
        return new RunEntry(key, Kind.REMOVAL, Arrays.copyOf(record, Long.BYTES));
    }

    public Section section() {
        return Section.of(key);
    }

    /** The key without its section. */
    public byte[] name() {
        return Arrays.copyOfRange(key, 1, key.length);
    }

    public boolean isRemoval() {
        return kind == Kind.REMOVAL;
    }

    /** Whether this is the header of a sorted record, whose state is in {@link Section#RECORDS}. */
    public boolean isHeader() {
        return section() == Section.STATES && value.length == MemtableEntry.HEADER_BYTES;
    }

    /** The digest of the state; 0 for a removal. */
    public long digest() {
        return isRemoval() ? 0 : new MemtableEntry(value).digest();
    }

    /** The visibility of a state or a name at all times. */
    public Visibility visibility() {
        if (isRemoval()) {
            return Visibility.HIDDEN;
        }
        return section() == Section.NAMES ? Visibility.values()[value[0]] : new MemtableEntry(value).visibility();
    }

    /** The size of the state as a {@link MemtableEntry}, with its large values. */
    int stateBytes() {
        return kind == Kind.SPLIT ? SplitState.wholeBytes(value) : value.length;
    }

    /** The first 64 bits of the token of a removal, or of an entry in token order. */
    long token() {
        return isRemoval() ? RecordKeys.token(value) : ByteBuffer.wrap(key).getLong(1);
    }

    int bytes() {
        return key.length + value.length;
    }

    /** The size if this is a state or its removal, else 0. Weights tell which share of the runs is obsolete. */
    int weight() {
        return section() == Section.RECORDS || (section() == Section.STATES && !isHeader()) ? bytes() : 0;
    }
}
