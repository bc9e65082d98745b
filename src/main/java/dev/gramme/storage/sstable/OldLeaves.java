package dev.gramme.storage.sstable;

import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.storage.file.StateFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.h2.mvstore.MVMap;

/**
 * Reads the leaves of the Merkle tree from a partition's file of an earlier release ({@code OldTree}). Each leaf is a
 * 64-bit sum, kept in two MVStore maps. The first has 64 leaves in each entry, and one more entry for the number of
 * leaves. The second has a single entry with amounts that are still to be added: pairs of a leaf's index (2 bytes) and
 * an amount (8).
 */
public final class OldLeaves {
    private static final String LEAVES = "leaves-3";
    private static final String DIFFERENCES = "leaves-gathered-3";
    private static final int ENTRY_LEAVES = 64;
    private static final byte[] NUMBER_OF_LEAVES = {(byte) 0xFF};
    private static final byte[] ALL_DIFFERENCES = {0};

    private final MVMap<byte[], byte[]> entries;
    private final MVMap<byte[], byte[]> differences;

    public OldLeaves(StateFile store) {
        this.entries = store.map(LEAVES);
        this.differences = store.map(DIFFERENCES);
        // Damage can make a map seem empty, and the leaves would then claim that the partition has no keys.
        if (!entries.containsKey(NUMBER_OF_LEAVES)) {
            throw new IllegalStateException("it has records, but no leaves over them");
        }
    }

    public static boolean areIn(StateFile store) {
        return store.hasMap(LEAVES);
    }

    public long[] read() {
        long[] leaves = new long[MerkleTree.LEAVES];
        entries.forEach((key, saved) -> {
            if (!Arrays.equals(key, NUMBER_OF_LEAVES)) {
                ByteBuffer.wrap(saved).asLongBuffer().get(leaves, key[0] * ENTRY_LEAVES, ENTRY_LEAVES);
            }
        });
        ByteBuffer in = ByteBuffer.wrap(differences.getOrDefault(ALL_DIFFERENCES, new byte[0]));
        while (in.hasRemaining()) {
            leaves[in.getShort()] += in.getLong();
        }
        return leaves;
    }
}
