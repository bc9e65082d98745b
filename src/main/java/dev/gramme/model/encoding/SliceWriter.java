package dev.gramme.model.encoding;

import dev.gramme.model.version.Bytes;
import org.jspecify.annotations.Nullable;

/** A writer that refers to long immutable byte strings instead of copying them, and so produces {@link Slices}. */
public final class SliceWriter extends ByteWriter {
    /** Shorter strings are cheaper to copy. */
    private static final int MIN_SHARED_BYTES = 512;

    /** @param position how many copied bytes precede it */
    @SuppressWarnings("ArrayRecordComponent")
    private record Shared(
            int position,
            byte[] array,
            int offset,
            int length,
            @Nullable Shared previous) {}

    private @Nullable Shared last;
    private int sharedBytes;

    public SliceWriter() {
        this(256);
    }

    /** @param capacity the initial room for copied bytes; it grows as needed */
    public SliceWriter(int capacity) {
        super(capacity);
    }

    @Override
    public ByteWriter shared(byte[] source, int offset, int length) {
        if (length < MIN_SHARED_BYTES) {
            return raw(source, offset, length);
        }
        last = new Shared(super.size(), source, offset, length, last);
        sharedBytes = Math.addExact(sharedBytes, length);
        return this;
    }

    /** The result stays valid when this writer is reused. */
    public Slices toSlices() {
        byte[] copied = super.toBytes().array();
        Slices rest = null;
        int end = copied.length;
        for (Shared each = last; each != null; each = each.previous) {
            rest = new Slices(copied, each.position, end - each.position, rest);
            rest = new Slices(each.array, each.offset, each.length, rest);
            end = each.position;
        }
        return new Slices(copied, 0, end, rest);
    }

    @Override
    public Bytes toBytes() {
        return last == null ? super.toBytes() : toSlices().toBytes();
    }

    @Override
    public int size() {
        return super.size() + sharedBytes;
    }

    /** Returns a copy, because no array has all bytes. */
    @Override
    public byte[] array() {
        return toBytes().array();
    }

    @Override
    public SliceWriter clear() {
        super.clear();
        last = null;
        sharedBytes = 0;
        return this;
    }
}
