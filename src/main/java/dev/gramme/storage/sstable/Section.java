package dev.gramme.storage.sstable;

import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.StateKeys;

/**
 * The parts of an SSTable, in their order. An SSTable holds the states of some keys, and indexes and sums derived from
 * them. The first byte of an entry's key is the ordinal of its section, so the order is part of the file format.
 *
 * <p>The rest of an entry's key usually names a stored key in one of two encodings. <em>By token</em>
 * ({@code StateKeys}) is the order of the ring, which anti-entropy and transfers need. <em>By name</em>
 * ({@code IndexKeys}) is the order of bucket, key and sort key, which listings need.
 */
public enum Section {
    /** By token: the state of each key. For a key with a sort key, only the state's digest and visibility. */
    STATES,
    /** By name: the states of keys with a sort key, so that a range query finds them next to each other. */
    RECORDS,
    /** By name: the visibility of each key without a sort key, so that a listing seldom has to read the state. */
    NAMES,
    /** By token: for keys that are deleted or will expire, the time of that, for the purge of tombstones. */
    PURGE_TIMES,
    /**
     * By name: for items of DynamoDB tables, each attribute that looks like a time, and so may be a time to live. Ahead
     * of these, by token: the expiry of each value that will become a stub ({@link Deadlines#stubIndex}).
     */
    ITEM_TIMES,
    /** By bucket: how much this SSTable adds to the number of its keys with a value, and to their bytes. */
    BUCKETS,
    /** A single entry: how much this SSTable adds to each leaf of the Merkle tree. A leaf is a sum of hashes. */
    LEAVES;

    private static final Section[] ALL = values();

    static Section of(byte[] key) {
        return ALL[key[0]];
    }

    /** Returns the key of an entry: this section's byte, followed by {@code name} in the section's encoding. */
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

    /** Returns the key of the entry that holds the whole state of {@code rowKey}, a key encoded by token. */
    static byte[] keyOfState(byte[] rowKey) {
        return StateKeys.hasSortKey(rowKey) ? RECORDS.key(IndexKeys.ofRowKey(rowKey)) : STATES.key(rowKey);
    }

    /** Whether the entries of all SSTables add up. Otherwise the newest one wins. */
    boolean isSummed() {
        return this == BUCKETS || this == LEAVES;
    }
}
