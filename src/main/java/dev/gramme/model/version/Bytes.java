package dev.gramme.model.version;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable byte string, ordered as unsigned bytes. */
public sealed class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] array;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Takes ownership of {@code array}: the caller must not change it afterwards. */
    public static Bytes of(byte[] array) {
        return array.length == 0 ? EMPTY : array.length < Large.MIN_BYTES ? new Bytes(array) : new Large(array);
    }

    public static Bytes utf8(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public int size() {
        return array.length;
    }

    public boolean isEmpty() {
        return array.length == 0;
    }

    /**
     * Returns the array itself, for reading only. Copying every value on its way out would cost more than it protects.
     */
    public byte[] array() {
        return array;
    }

    /**
     * Returns the bytes as text for people. Bytes that are not UTF-8 become U+FFFD, so the text can't be converted
     * back.
     */
    public String text() {
        return new String(array, StandardCharsets.UTF_8);
    }

    public int crc32c() {
        return Hashes.crc32c(array, array.length);
    }

    public Bytes sha256() {
        return new Bytes(Hashes.digest("SHA-256").digest(array));
    }

    public boolean startsWith(Bytes prefix) {
        int size = prefix.array.length;
        return size <= array.length && Arrays.equals(array, 0, size, prefix.array, 0, size);
    }

    /** Returns the next byte string in sort order: these bytes with a zero appended. */
    public Bytes next() {
        return new Bytes(Arrays.copyOf(array, array.length + 1));
    }

    /** Returns the exclusive upper bound of all byte strings with this prefix; null if there is none. */
    public @Nullable Bytes afterPrefix() {
        for (int size = array.length; size > 0; size--) {
            if (array[size - 1] != (byte) 0xFF) {
                byte[] after = Arrays.copyOf(array, size);
                after[size - 1]++;
                return new Bytes(after);
            }
        }
        return null;
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    @Override
    public String toString() {
        return text();
    }

    /** Remembers its checksum, which each digest of a state needs. The field would make short strings larger. */
    private static final class Large extends Bytes {
        static final int MIN_BYTES = 4 << 10;

        /** 0 until it is known. Threads may race, as for the hash code of a string. */
        private int crc;

        Large(byte[] array) {
            super(array);
        }

        @Override
        public int crc32c() {
            int known = crc;
            if (known == 0) {
                known = super.crc32c();
                crc = known;
            }
            return known;
        }
    }
}
