package dev.gramme.protocol.membership;

import dev.gramme.model.version.Bytes;

/** Hashes an encoded table, by which nodes notice that theirs differ: FNV-1a. */
public final class TableHash {
    private TableHash() {}

    public static long of(Bytes encoded) {
        long hash = 0xCBF29CE484222325L;
        for (byte b : encoded.array()) {
            hash = (hash ^ b & 0xFF) * 0x100000001B3L;
        }
        return hash;
    }
}
