package dev.gramme.model.ring;

import dev.gramme.model.version.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The name of a value within its bucket: a key, and for a record also its sort key. Names are in the order of their
 * bytes, first by key, so the records of a key follow the key itself.
 *
 * @param sort empty for the value of the key itself
 */
public record FullName(Bytes key, Bytes sort) implements Comparable<FullName> {
    /** Comes before all names. */
    public static final FullName FIRST = of(Bytes.EMPTY);

    private static final byte ESCAPED_ZERO = (byte) 0xFF;
    private static final byte END_OF_KEY = 1;

    public static FullName of(Bytes key) {
        return new FullName(key, Bytes.EMPTY);
    }

    public boolean isRecord() {
        return !sort.isEmpty();
    }

    public int sizeBytes() {
        return key.size() + sort.size();
    }

    /**
     * Returns both parts as bytes of the same order: the key with each zero written as 0 255, then 0 1 and the sort
     * key. The end mark sorts below anything by which a key can go on, so all records of a key precede a longer key.
     * Without the escape, a zero in the key could be taken for that mark.
     */
    public Bytes joined() {
        int zeros = 0;
        for (byte each : key.array()) {
            zeros += each == 0 ? 1 : 0;
        }
        ByteBuffer joined = ByteBuffer.allocate(sizeBytes() + zeros + 2);
        for (byte each : key.array()) {
            joined.put(each);
            if (each == 0) {
                joined.put(ESCAPED_ZERO);
            }
        }
        return Bytes.of(joined.put((byte) 0).put(END_OF_KEY).put(sort.array()).array());
    }

    /**
     * Reads what {@link #joined} has written.
     *
     * @param from where it begins in {@code bytes}
     * @throws IllegalArgumentException if these bytes are no name
     */
    public static FullName split(byte[] bytes, int from) {
        byte[] key = new byte[Math.max(0, bytes.length - from)];
        int size = 0;
        for (int i = from; i < bytes.length - 1; i++) {
            if (bytes[i] != 0) {
                key[size++] = bytes[i];
            } else if (bytes[++i] == ESCAPED_ZERO) {
                key[size++] = 0;
            } else if (bytes[i] == END_OF_KEY) {
                return new FullName(
                        Bytes.of(Arrays.copyOf(key, size)), Bytes.of(Arrays.copyOfRange(bytes, i + 1, bytes.length)));
            } else {
                break;
            }
        }
        throw new IllegalArgumentException("a name whose key has no end");
    }

    @Override
    public int compareTo(FullName other) {
        int byKey = key.compareTo(other.key);
        return byKey != 0 ? byKey : sort.compareTo(other.sort);
    }

    @Override
    public String toString() {
        return isRecord() ? key + "/" + sort : key.toString();
    }
}
