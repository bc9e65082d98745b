package dev.gramme.http;

import dev.gramme.api.Json;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The body of a {@link Reply} as a list of byte arrays, so that a large one is never copied as a whole. It is an output
 * stream so that JSON can be written straight into it. Not thread-safe.
 */
public final class Chunks extends OutputStream {
    private final List<byte[]> pieces = new ArrayList<>(4);
    private int size;

    /** @param bytes not copied */
    public static Chunks of(byte[] bytes) {
        return new Chunks().add(bytes);
    }

    /** @param bytes not copied */
    public Chunks add(byte[] bytes) {
        pieces.add(bytes);
        size = Math.addExact(size, bytes.length);
        return this;
    }

    public Chunks add(String text) {
        return add(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds the pieces of {@code other}, without its first {@code skipped} bytes. */
    public Chunks add(Chunks other, int skipped) {
        int left = skipped;
        for (byte[] piece : other.pieces) {
            int from = Math.min(left, piece.length);
            add(from == 0 ? piece : Arrays.copyOfRange(piece, from, piece.length));
            left -= from;
        }
        return this;
    }

    public Chunks addJson(Record answer) {
        Json.write(answer, this);
        return this;
    }

    @Override
    public void write(int oneByte) {
        add(new byte[] {(byte) oneByte});
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
        add(Arrays.copyOfRange(bytes, from, from + length));
    }

    public int size() {
        return size;
    }

    /** Returns the only piece itself, or a copy of all. */
    public byte[] joined() {
        if (pieces.size() == 1) {
            return pieces.getFirst();
        }
        ByteBuffer all = ByteBuffer.allocate(size);
        pieces.forEach(all::put);
        return all.array();
    }

    ByteBuf wrapped() {
        return Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(pieces.toArray(byte[][]::new)));
    }
}
