package dev.gramme.model.ring;

import dev.gramme.model.version.Bytes;
import java.nio.charset.StandardCharsets;

/**
 * A position on the hash ring: the 128-bit MD5 hash of a bucket and a key (DeCandia et al. 2007, 4.1). MD5 only spreads
 * the keys; it protects nothing.
 */
public record Token(long high, long low) {
    /** Hashes the bucket's name, a zero byte, which no bucket name contains, and the bytes of the key. */
    static Token of(String bucket, Bytes name) {
        byte[] prefix = bucket.getBytes(StandardCharsets.UTF_8);
        int length = prefix.length + 1 + name.size();
        byte[] message = new byte[Md5.paddedLength(length)];
        System.arraycopy(prefix, 0, message, 0, prefix.length);
        System.arraycopy(name.array(), 0, message, prefix.length + 1, name.size());
        return Md5.hash(message, length);
    }

    /** Returns the partition of this token among {@code partitions} equal ones. */
    public int partition(int partitions) {
        return (int) Math.unsignedMultiplyHigh(high, partitions);
    }

    /**
     * Scales this token into the partition of {@code other}: a token a third of the way around the ring lands a third
     * of the way into that partition. This spreads the sorted records of a key over the key's own partition.
     */
    Token inPartitionOf(Token other, int partitions) {
        long partition = other.partition(partitions);
        // 2^64 = partitions * width + rest
        long width = Long.divideUnsigned(-1, partitions);
        long rest = Long.remainderUnsigned(-1, partitions) + 1;
        // The partition's lowest token: partition * 2^64 / partitions, without overflow. Rounding down would give the
        // last token of the previous partition.
        long first = partition * width + Math.ceilDiv(partition * rest, partitions);
        return new Token(first + Math.unsignedMultiplyHigh(high, width), low);
    }
}
