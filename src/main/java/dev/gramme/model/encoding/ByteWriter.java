package dev.gramme.model.encoding;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A growing byte array. Numbers are big-endian; those of variable length are unsigned LEB128: seven bits per byte, the
 * lowest first. Not thread-safe; reusable after {@link #clear}.
 */
public sealed class ByteWriter permits SliceWriter {
    static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] array;
    private int size;

    /** @param capacity the initial size in bytes; it grows as needed */
    public ByteWriter(int capacity) {
        array = new byte[Math.max(16, capacity)];
    }

    /** Writes the lowest eight bits of {@code value}. */
    public ByteWriter u8(int value) {
        ensure(1);
        array[size++] = (byte) value;
        return this;
    }

    public ByteWriter flag(boolean value) {
        return u8(value ? 1 : 0);
    }

    /** Writes four bytes. */
    public ByteWriter int32(int value) {
        ensure(Integer.BYTES);
        INTS.set(array, size, value);
        size += Integer.BYTES;
        return this;
    }

    /** Writes eight bytes, for values that use them all: hashes, actors and clock readings. */
    public ByteWriter int64(long value) {
        ensure(Long.BYTES);
        LONGS.set(array, size, value);
        size += Long.BYTES;
        return this;
    }

    /** Overwrites four bytes of an array, without a writer. */
    public static void int32At(byte[] array, int offset, int value) {
        INTS.set(array, offset, value);
    }

    /** Overwrites eight bytes of an array, without a writer. */
    public static void int64At(byte[] array, int offset, long value) {
        LONGS.set(array, offset, value);
    }

    /** Writes {@code value} as an unsigned number of one to ten bytes, for counters, which are mostly small. */
    public ByteWriter varint(long value) {
        ensure(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            array[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[size++] = (byte) rest;
        return this;
    }

    /** Writes a non-negative number of one to five bytes. */
    public ByteWriter count(int value) {
        if (value < 0) {
            throw new IllegalArgumentException("a count can't be negative: " + value);
        }
        return varint(value);
    }

    /** Writes the fence as a {@link #varint}. */
    public ByteWriter fence(PurgeFence fence) {
        return varint(fence.value());
    }

    /** Writes the length and the bytes. */
    public ByteWriter bytes(Bytes bytes) {
        return count(bytes.size()).shared(bytes.array(), 0, bytes.size());
    }

    /** Writes the length in bytes and the text in UTF-8. */
    public ByteWriter text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return count(utf8.length).raw(utf8, 0, utf8.length);
    }

    /** Writes the number of items, and then has {@code item} write each. */
    public <T> ByteWriter list(Collection<T> all, Consumer<T> item) {
        count(all.size());
        all.forEach(item);
        return this;
    }

    /** Writes whether there is a value, and if so has {@code present} write it. */
    public <T> ByteWriter optional(@Nullable T value, Consumer<T> present) {
        flag(value != null);
        if (value != null) {
            present.accept(value);
        }
        return this;
    }

    public ByteWriter raw(byte[] source, int offset, int length) {
        ensure(length);
        System.arraycopy(source, offset, array, size, length);
        size += length;
        return this;
    }

    /** Like {@link #raw}, for bytes that never change, so that a {@link SliceWriter} need not copy them. */
    public ByteWriter shared(byte[] source, int offset, int length) {
        return raw(source, offset, length);
    }

    /** Returns the number of bytes written. */
    public int size() {
        return size;
    }

    /** Returns the array itself, not a copy. Its first {@link #size} bytes are valid until the next write. */
    public byte[] array() {
        return array;
    }

    /** Returns a copy of the written bytes. */
    public Bytes toBytes() {
        return Bytes.of(Arrays.copyOf(array, size));
    }

    /** Discards the written bytes and keeps the array. */
    public ByteWriter clear() {
        size = 0;
        return this;
    }

    private void ensure(int more) {
        if (more > array.length - size) {
            grow(more);
        }
    }

    private void grow(int more) {
        array = Arrays.copyOf(array, Math.clamp(2L * array.length, Math.addExact(size, more), Integer.MAX_VALUE - 8));
    }
}
