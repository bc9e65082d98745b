package dev.gramme.runtime.graal;

import com.oracle.svm.core.Uninterruptible;
import com.oracle.svm.core.annotate.Alias;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import java.util.function.BooleanSupplier;
import org.graalvm.word.LocationIdentity;
import org.graalvm.word.Pointer;
import org.graalvm.word.PointerBase;
import org.graalvm.word.UnsignedWord;
import org.graalvm.word.WordFactory;

/**
 * Lets the native executable reuse the memory of large arrays. GraalVM maps an <i>unaligned chunk</i> for each array
 * above 128 KiB and unmaps it when the array dies, so that page faults would take half the CPU time of a large put.
 *
 * <p>Here the chunks of dead arrays wait for new arrays of about their size, and GraalVM zeroes them as it does fresh
 * ones. They take at most the size of the young generation, and count towards the free memory that
 * {@link NativeGcPolicy} keeps, which also explains the annotations.
 *
 * <p>Only the collector adds and releases chunks, while all other threads are stopped. Those take chunks in
 * uninterruptible code, which no collection can stop halfway. They compete for a chunk by setting its <i>claim</i>, a
 * flag behind the array. Nothing here may allocate.
 */
final class NativeLargeArrays implements BooleanSupplier {
    private static final String PACKAGE = "com.oracle.svm.core.genscavenge.";
    private static final String PROVIDER = PACKAGE + "AddressRangeCommittedMemoryProvider";
    private static final String REASON = "Part of allocation and garbage collection.";
    private static final int MAX_CHUNKS = 1_024;
    private static final long MAX_CHUNK_BYTES = 8L << 20;

    /** A chunk that stays unused for this many collections goes back to the operating system. */
    private static final int MAX_AGE = 2;

    // The waiting chunks, the oldest first. One that was taken has size 0 until the next collection.
    private static final long[] STARTS = new long[MAX_CHUNKS];
    private static final long[] SIZES = new long[MAX_CHUNKS];
    private static final int[] AGES = new int[MAX_CHUNKS];
    private static int count;

    private static long maxBytes;

    @Override
    public boolean getAsBoolean() {
        return NativePatches.isActive(NativePatches.LARGE_ARRAYS);
    }

    /** Sets how much may stay after the running collection, and returns how much of that is used. */
    static long keepAtMost(long bytes) {
        maxBytes = bytes;
        return Math.min(keptBytes(), bytes);
    }

    private static long keptBytes() {
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += SIZES[i];
        }
        return bytes;
    }

    /** Adds room for the claim, and rounds up by at most an eighth, so that arrays of similar sizes share chunks. */
    @Uninterruptible(reason = REASON)
    private static long mappedBytes(long usedBytes) {
        long bytes = usedBytes + Long.BYTES;
        long step = 1;
        while (bytes <= MAX_CHUNK_BYTES && 16 * step < bytes) {
            step *= 2;
        }
        return (bytes + step - 1) & -step;
    }

    @Uninterruptible(reason = REASON)
    private static Pointer claimOf(long start, long size) {
        return WordFactory.pointer(start + size - Long.BYTES);
    }

    /** Returns the address of the newest waiting chunk of this size, or else of a fresh one. */
    @Uninterruptible(reason = REASON)
    private static long take(long size) {
        for (int i = count - 1; i >= 0; i--) {
            if (SIZES[i] == size
                    && claimOf(STARTS[i], size).logicCompareAndSwapInt(0, 0, 1, LocationIdentity.ANY_LOCATION)) {
                SIZES[i] = 0;
                NativePatches.reusedArrays++;
                return STARTS[i];
            }
        }
        Provider memory = (Provider) (Object) AnyProvider.get();
        return memory.allocateUnalignedChunk(WordFactory.unsigned(size)).rawValue();
    }

    @Uninterruptible(reason = REASON)
    private static void keep(long start, long size, int age) {
        claimOf(start, size).writeInt(0, 0);
        STARTS[count] = start;
        SIZES[count] = size;
        AGES[count++] = age;
    }

    @Uninterruptible(reason = REASON)
    private static void release(long start, long size) {
        Provider memory = (Provider) (Object) AnyProvider.get();
        memory.freeUnalignedChunk(WordFactory.pointer(start), WordFactory.unsigned(size));
    }

    @TargetClass(className = PACKAGE + "HeapChunkProvider", onlyWith = NativeLargeArrays.class)
    static final class Chunks {
        @Alias
        static native UnsignedWord unalignedChunkSize(Chunk chunk);

        /** Makes GraalVM zero each new array. Otherwise a reused chunk would show the values of a dead one. */
        @Substitute
        @Uninterruptible(reason = REASON)
        public static boolean areUnalignedChunksZeroed() {
            return false;
        }

        @Substitute
        @Uninterruptible(reason = REASON)
        Chunk produceUnalignedChunk(UnsignedWord arrayBytes) {
            UnsignedWord usedBytes = Layout.getChunkSizeForObject(arrayBytes);
            Chunk chunk = WordFactory.pointer(take(mappedBytes(usedBytes.rawValue())));
            Layout.initialize(chunk, usedBytes, arrayBytes);
            return chunk;
        }

        @Substitute
        @Uninterruptible(reason = REASON)
        static void freeUnalignedChunk(Chunk chunk) {
            PointerBase start = chunk;
            long size = mappedBytes(unalignedChunkSize(chunk).rawValue());
            if (size <= MAX_CHUNK_BYTES && count < MAX_CHUNKS) {
                keep(start.rawValue(), size, 0);
            } else {
                release(start.rawValue(), size);
            }
        }
    }

    @TargetClass(className = PROVIDER, onlyWith = NativeLargeArrays.class)
    static final class Provider {
        @Alias
        native Pointer allocateUnalignedChunk(UnsignedWord bytes);

        @Alias
        native void freeUnalignedChunk(PointerBase start, UnsignedWord bytes);

        /** Runs at the end of each collection. The original only has checks for debugging. */
        @Substitute
        protected void uncommitUnusedMemory0() {
            long excessBytes = keptBytes() - maxBytes;
            int all = count;
            count = 0;
            for (int i = 0; i < all; i++) {
                long size = SIZES[i];
                if (size > 0 && AGES[i] < MAX_AGE && excessBytes <= 0) {
                    keep(STARTS[i], size, AGES[i] + 1);
                } else if (size > 0) {
                    excessBytes -= size;
                    release(STARTS[i], size);
                }
            }
        }
    }

    @TargetClass(
            className = "com.oracle.svm.core.os.ChunkBasedCommittedMemoryProvider",
            onlyWith = NativeLargeArrays.class)
    static final class AnyProvider {
        @Alias
        static native AnyProvider get();
    }

    @TargetClass(className = PACKAGE + "UnalignedHeapChunk", onlyWith = NativeLargeArrays.class)
    static final class Layout {
        @Alias
        static native UnsignedWord getChunkSizeForObject(UnsignedWord arrayBytes);

        @Alias
        static native void initialize(Chunk chunk, UnsignedWord usedBytes, UnsignedWord arrayBytes);
    }

    @TargetClass(className = PACKAGE + "UnalignedHeapChunk$UnalignedHeader", onlyWith = NativeLargeArrays.class)
    interface Chunk extends PointerBase {}
}
