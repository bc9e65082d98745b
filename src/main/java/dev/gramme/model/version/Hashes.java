package dev.gramme.model.version;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Hash functions. Stored data and messages depend on them, so their results must never change. */
public final class Hashes {
    public static final long FNV_BASIS = 0xCBF29CE484222325L;
    public static final long FNV_PRIME = 0x100000001B3L;

    private Hashes() {}

    /** The finaliser of SplitMix64 (Steele et al. 2014), which maps no two values to the same one. */
    public static long mix(long z) {
        long a = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        long b = (a ^ (a >>> 27)) * 0x94D049BB133111EBL;
        return b ^ (b >>> 31);
    }

    /** FNV-1a (Fowler, Noll, Vo) over the characters, starting from {@code seed}. */
    public static long fnv(long seed, String text) {
        long hash = seed;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    /** FNV-1a over the bytes. */
    public static long fnv(Bytes bytes) {
        long hash = FNV_BASIS;
        for (byte each : bytes.array()) {
            hash = (hash ^ (each & 0xFF)) * FNV_PRIME;
        }
        return hash;
    }

    /** Returns {@link #fnv} with its high bits mixed into the low ones. */
    public static long mixedFnv(long seed, String text) {
        long hash = fnv(seed, text);
        hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
        return hash ^ (hash >>> 31);
    }

    /** The CRC32C of the first {@code length} bytes. */
    public static int crc32c(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        FoldedCrc.update(crc, bytes, length);
        return (int) crc.getValue();
    }

    /**
     * Starts the checksum of a write: whether it is a delete, and its value. It tells a retry from another write that
     * reuses the idempotency key. The first byte tells a delete from an empty value.
     */
    public static CRC32C ofWrite(boolean isDelete, Bytes value) {
        CRC32C crc = new CRC32C();
        crc.update(isDelete ? 1 : 0);
        FoldedCrc.update(crc, value.array(), value.size());
        return crc;
    }

    /** @param algorithm one that every Java platform has */
    public static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + algorithm, e);
        }
    }

    public static Mac hmacSha256(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has HmacSHA256, and it takes any key", e);
        }
    }
}
