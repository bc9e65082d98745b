package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.antientropy.MerkleTree;

/**
 * Encodes what one SSTable of a partition's file adds to an array of numbers, such as the leaves of the Merkle tree.
 * The file's value of each number is the sum over all SSTables, so a new SSTable stores only differences, and a merge
 * of SSTables adds them up.
 *
 * <p>The encoding is the array's length, and then the index and the amount of each number that changes. If none does,
 * it is empty.
 */
final class Sums {
    private Sums() {}

    static byte[] encode(long... amounts) {
        ByteWriter out = new ByteWriter(32).count(amounts.length);
        int empty = out.size();
        for (int i = 0; i < amounts.length; i++) {
            if (amounts[i] != 0) {
                out.count(i).int64(amounts[i]);
            }
        }
        return out.size() == empty ? new byte[0] : out.toBytes().array();
    }

    /** Adds the amounts to {@code sums}, and returns that. */
    static long[] addTo(long[] sums, byte[] encoded) {
        if (encoded.length > 0) {
            ByteReader in = new ByteReader(Bytes.of(encoded));
            in.count("sums", sums.length);
            while (in.remaining() > 0) {
                sums[in.count("an index", sums.length - 1)] += in.int64("an amount");
            }
        }
        return sums;
    }

    static byte[] add(byte[] one, byte[] other) {
        // An empty encoding does not even have the array's length, which is read below.
        if (one.length == 0) {
            return other;
        }
        long[] sums = new long[new ByteReader(Bytes.of(one)).count("sums", MerkleTree.LEAVES)];
        return encode(addTo(addTo(sums, one), other));
    }
}
