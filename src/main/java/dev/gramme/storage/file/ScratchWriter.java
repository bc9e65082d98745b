package dev.gramme.storage.file;

import dev.gramme.model.encoding.SliceWriter;
import dev.gramme.model.encoding.Slices;
import java.util.function.BiConsumer;

/** Encodes small things with one writer per thread, so that only the result is allocated. */
public final class ScratchWriter {
    private static final int MAX_BYTES = 16 << 10;
    private static final ThreadLocal<SliceWriter> OF_THREAD = ThreadLocal.withInitial(() -> new SliceWriter(MAX_BYTES));

    private ScratchWriter() {}

    /**
     * Returns what {@code encoder} writes for {@code value}.
     *
     * @param sizeHint in bytes; anything large gets a writer of its own, so that the thread's stays small
     * @param encoder must neither keep the writer nor call this method
     */
    public static <T> Slices encode(T value, int sizeHint, BiConsumer<SliceWriter, T> encoder) {
        SliceWriter out = sizeHint <= MAX_BYTES ? OF_THREAD.get() : new SliceWriter();
        try {
            encoder.accept(out, value);
            return out.toSlices();
        } finally {
            out.clear();
        }
    }

    /** Returns how many bytes {@code encoder} writes for a small value. */
    static <T> int sizeOf(T value, BiConsumer<SliceWriter, T> encoder) {
        SliceWriter out = OF_THREAD.get();
        try {
            encoder.accept(out, value);
            return out.size();
        } finally {
            out.clear();
        }
    }
}
