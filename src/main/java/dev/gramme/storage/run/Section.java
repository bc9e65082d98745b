package dev.gramme.storage.run;

import dev.gramme.storage.record.IndexKeys;
import dev.gramme.storage.record.RecordKeys;

/** The parts of a run, in their order. The first byte of an entry's key is the ordinal of its section. */
public enum Section {
    /** By {@code RecordKeys}: the state of each key, and only the header of each sorted record's state. */
    STATES,
    /** By {@code IndexKeys}: the states of sorted records, so that a range of them lies in adjacent blocks. */
    RECORDS,
    /** By {@code IndexKeys}: the visibility of each key without a sort key. */
    NAMES,
    /** By {@code RecordKeys}: the {@link Deadlines} of keys that are deleted or will expire. */
    PURGE_TIMES,
    /** By {@code IndexKeys}: the {@link Deadlines} of tables' items that have a time among their attributes. */
    ITEM_TIMES,
    /** By bucket: the {@link Sums} of its keys with a value, and of their bytes. */
    BUCKETS,
    /** A single entry: the {@link Sums} of the Merkle tree's leaves. */
    LEAVES;

    private static final Section[] ALL = values();

    static Section of(byte[] key) {
        return ALL[key[0]];
    }

    /** Returns the key of this section's entry for {@code name}. */
    public byte[] key(byte[] name) {
        byte[] key = new byte[1 + name.length];
        key[0] = (byte) ordinal();
        System.arraycopy(name, 0, key, 1, name.length);
        return key;
    }

    /** The lowest key of this section. */
    public byte[] start() {
        return new byte[] {(byte) ordinal()};
    }

    /** Returns the key of the entry that holds the state for one of the {@code RecordKeys}. */
    static byte[] keyOfState(byte[] record) {
        return RecordKeys.hasSortKey(record) ? RECORDS.key(IndexKeys.ofRecord(record)) : STATES.key(record);
    }

    /** Whether the entries of all runs add up. Otherwise the newest one wins. */
    boolean isSummed() {
        return this == BUCKETS || this == LEAVES;
    }
}
