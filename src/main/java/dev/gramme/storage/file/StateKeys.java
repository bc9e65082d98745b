package dev.gramme.storage.file;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes keys as the bytes under which memtables and partition files store their states, and hint ids as those under
 * which the hint file stores hints. A key begins with the first 8 bytes of its token. The rest depends on whether it
 * has a sort key:
 *
 * <pre>
 * without a sort key:  token  "orders"      0  name
 * with a sort key:     token  "orders/256"  0  name  0 1  sort key
 * </pre>
 *
 * <p>In the second form, each zero within the name is written as the bytes 0 255. The slash is
 * {@link Key#RECORD_MARKER}, and 256 is Q, the number of partitions, in decimal digits. Q is stored because the token
 * of such a key depends on it. Below, "bucket" and "name" mean all that stands before and after the first zero that
 * follows the token, except in {@link #bucket} and {@link #bucketEnd}, which stop at the slash.
 *
 * <p>Neither a bucket nor a node id has a zero byte, so a zero ends each. As zero is the lowest byte, a bucket sorts
 * before longer ones that begin with it. So the partition files hold keys in the order of {@link Key#compareTo}, token
 * first, and the hint file holds hints in the order of {@link HintId#compareTo}. (That order holds for ASCII buckets.
 * In others, surrogates of UTF-16 sort differently than characters from U+E000 on.)
 */
public final class StateKeys {
    static final int TOKEN_BYTES = 8;

    private StateKeys() {}

    /** The first 8 bytes of the token, the bucket, a zero, the name. */
    public static byte[] of(Key key) {
        return of(key, /* spareBytes= */ 0);
    }

    /** As {@link #of(Key)}, followed by {@code spareBytes} zeros for the caller to fill. */
    public static byte[] of(Key key, int spareBytes) {
        byte[] bucket = key.encodedBucket().getBytes(StandardCharsets.UTF_8);
        byte[] name = key.encodedName().array();
        int nameAt = TOKEN_BYTES + bucket.length + 1;
        byte[] bytes = new byte[nameAt + name.length + spareBytes];
        ByteWriter.int64At(bytes, 0, key.token().high());
        System.arraycopy(bucket, 0, bytes, TOKEN_BYTES, bucket.length);
        System.arraycopy(name, 0, bytes, nameAt, name.length);
        return bytes;
    }

    /** The first 64 bits of the token in these bytes of {@link #of(Key)}. */
    public static long token(byte[] bytes) {
        return ByteReader.int64At(bytes, 0);
    }

    /** The lowest bytes that sort after the encoding of {@code key}. */
    public static byte[] after(Key key) {
        return of(key, /* spareBytes= */ 1);
    }

    /** @throws StoreBrokenException if these bytes encode no key */
    public static Key key(byte[] bytes) {
        if (indexOfZero(bytes, TOKEN_BYTES) >= 0) {
            Key key = bucketAndName(bytes, TOKEN_BYTES);
            // The token is a hash of the rest. If it does not match, the bytes are damaged, and would pass for another
            // key.
            if (key.token().high() == token(bytes)) {
                return key;
            }
        }
        throw new StoreBrokenException("a partition's file has a malformed key of " + bytes.length + " bytes");
    }

    /** Reads a bucket, a zero and a name. The caller knows that the zero is there. */
    private static Key bucketAndName(byte[] bytes, int start) {
        int bucketEnd = indexOfZero(bytes, start);
        try {
            return Key.decode(
                    new String(bytes, start, bucketEnd - start, StandardCharsets.UTF_8),
                    Bytes.of(Arrays.copyOfRange(bytes, bucketEnd + 1, bytes.length)));
        } catch (IllegalArgumentException notAKey) {
            throw new StoreBrokenException("a file has a malformed key of " + bytes.length + " bytes", notAKey);
        }
    }

    /** The bucket in these bytes of {@link #of(Key)}, without a slash and Q. */
    public static String bucket(byte[] bytes) {
        return new String(bytes, TOKEN_BYTES, bucketEnd(bytes) - TOKEN_BYTES, StandardCharsets.UTF_8);
    }

    /** Whether these bytes of {@link #of(Key)} have a sort key. */
    public static boolean hasSortKey(byte[] bytes) {
        int end = bucketEnd(bytes);
        return end < bytes.length && bytes[end] == Key.RECORD_MARKER;
    }

    /**
     * Returns the index of the slash if the key has a sort key, and otherwise that of the zero. The local variables of
     * the same name are always the index of the zero.
     */
    private static int bucketEnd(byte[] bytes) {
        int end = TOKEN_BYTES;
        while (end < bytes.length && bytes[end] != 0 && bytes[end] != Key.RECORD_MARKER) {
            end++;
        }
        return end;
    }

    /**
     * The owner, a zero, the partition (2 bytes), the bucket, a zero, the name: an owner's hints lie together, by
     * partition.
     */
    public static byte[] of(HintId hint) {
        byte[] start = prefix(hint.owner(), hint.partition());
        byte[] key = of(hint.key());
        int keyBytes = key.length - TOKEN_BYTES;
        byte[] bytes = Arrays.copyOf(start, start.length + keyBytes);
        System.arraycopy(key, TOKEN_BYTES, bytes, start.length, keyBytes);
        return bytes;
    }

    /** The beginning of all hint ids for {@code owner} in {@code partition}. */
    public static byte[] prefix(NodeId owner, int partition) {
        byte[] name = owner.name().getBytes(StandardCharsets.UTF_8);
        byte[] bytes = Arrays.copyOf(name, name.length + 3);
        bytes[name.length + 1] = (byte) (partition >>> 8);
        bytes[name.length + 2] = (byte) partition;
        return bytes;
    }

    /** @throws StoreBrokenException if these bytes encode no hint id */
    public static HintId hint(byte[] bytes) {
        int ownerEnd = indexOfZero(bytes, 0);
        int bucketEnd = ownerEnd < 0 ? -1 : indexOfZero(bytes, ownerEnd + 3);
        if (bucketEnd < 0) {
            throw new StoreBrokenException("the hint file has a malformed key of " + bytes.length + " bytes");
        }
        try {
            return new HintId(
                    new NodeId(new String(bytes, 0, ownerEnd, StandardCharsets.UTF_8)),
                    (bytes[ownerEnd + 1] & 0xFF) << 8 | bytes[ownerEnd + 2] & 0xFF,
                    bucketAndName(bytes, ownerEnd + 3));
        } catch (IllegalArgumentException notAnId) {
            throw new StoreBrokenException("the hint file has a malformed key: " + notAnId.getMessage(), notAnId);
        }
    }

    static int indexOfZero(byte[] bytes, int from) {
        for (int i = from; i < bytes.length; i++) {
            if (bytes[i] == 0) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Identifies a hint. Hints sort by owner, partition, bucket and name, not by token, because nothing reads them in
     * the order of tokens.
     */
    public record HintId(NodeId owner, int partition, Key key) implements Comparable<HintId> {
        @Override
        public int compareTo(HintId other) {
            int byOwner = owner.compareTo(other.owner);
            if (byOwner != 0) {
                return byOwner;
            }
            int byPartition = Integer.compare(partition, other.partition);
            return byPartition != 0 ? byPartition : key.compareEncoded(other.key);
        }
    }
}
