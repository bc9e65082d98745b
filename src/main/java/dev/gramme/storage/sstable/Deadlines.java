package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.item.ItemExpiry;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the <em>deadlines</em> of a key: the time from which it is deleted or expired, so that its tombstones may be
 * purged, or the times at which an item of a DynamoDB table may expire. A partition's file stores them as an index, so
 * that the searches for such keys read no others.
 *
 * <p>The encoding is a list of pairs: a {@link DeadlineCause} (4 bytes), and a time (8 bytes, in milliseconds since
 * the epoch).
 *
 * <p>A table may choose any attribute as its time to live at any moment. So an item has a deadline for each attribute
 * that looks like a time.
 */
public final class Deadlines {
    /**
     * Causes are hashed into this many groups, and each SSTable of a file remembers the earliest deadline of each
     * group, so that a search can skip the SSTable. Purges have a group of their own, and stubs a further one.
     */
    private static final int GROUPS = 64;

    private Deadlines() {}

    /**
     * Divides an SSTable's purge times or stub times into ranges of about 256 keys, and remembers in memory when each
     * has to be searched again. An SSTable never changes, so that stays true. Thread-safe.
     */
    public static final class Slices {
        /** Each Bloom filter covers the same number of tokens, so slices are equal parts of the filters' ranges. */
        private static final int PER_FILTER = 8;

        private final SstableSummary sstable;
        private final AtomicLongArray earliest;

        Slices(SstableSummary sstable) {
            this.sstable = sstable;
            this.earliest = new AtomicLongArray(Math.max(1, PER_FILTER * sstable.filterStarts().length));
        }

        public int count() {
            return earliest.length();
        }

        /** The lowest token of the slice. It ends where the next one begins, and may be empty. */
        public long first(int slice) {
            if (slice == 0) {
                return 0;
            }
            long[] starts = sstable.filterStarts();
            int filter = slice / PER_FILTER;
            long end = filter + 1 < starts.length ? starts[filter + 1] : sstable.lastToken();
            return starts[filter] + Long.divideUnsigned(end - starts[filter], PER_FILTER) * (slice % PER_FILTER);
        }

        /** The slice that covers the token. */
        public int of(long token) {
            int slice = Long.compareUnsigned(token, sstable.lastToken()) > 0
                    ? count() - 1
                    : PER_FILTER * Math.max(0, sstable.filterOf(token));
            while (slice + 1 < count() && Long.compareUnsigned(first(slice + 1), token) <= 0) {
                slice++;
            }
            return slice;
        }

        /** No key of the slice is due before this time; 0 until the slice has been searched. */
        public long earliestMillis(int slice) {
            return earliest.get(slice);
        }

        public void setEarliestMillis(int slice, long millis) {
            earliest.set(slice, millis);
        }
    }

    /** Returns null if the key has a value that never expires. */
    public static byte @Nullable [] ofPurge(VersionSet state) {
        long latest = 0;
        for (Version sibling : state.siblings()) {
            Content content = sibling.content();
            if (!content.tombstone() && content.expiresMillis() == 0) {
                return null;
            }
            latest = Math.max(latest, Math.max(content.expiresMillis(), HybridLogicalClock.millis(sibling.time())));
        }
        // An empty state stands for a key that was purged already.
        return state.siblings().isEmpty() ? null : ofPurge(latest);
    }

    static byte[] ofPurge(long millis) {
        return new ByteWriter(16)
                .int32(DeadlineCause.PURGE.code())
                .int64(millis)
                .toBytes()
                .array();
    }

    /** Returns null if no value of the key will become a stub. */
    public static byte @Nullable [] ofStub(VersionSet state) {
        return ofStub(Stub.firstExpiry(state));
    }

    static byte @Nullable [] ofStub(long millis) {
        return millis == Stub.NEVER
                ? null
                : new ByteWriter(16)
                        .int32(DeadlineCause.STUB.code())
                        .int64(millis)
                        .toBytes()
                        .array();
    }

    /**
     * The bytes that precede the keys of the deadlines for stubs. They share a section with the items' times, and
     * can't collide with these, because no bucket's name begins with a zero.
     */
    public static byte[] stubIndex() {
        return Section.ITEM_TIMES.key(new byte[1]);
    }

    /** The bytes that precede the keys of the deadlines for purges or stubs, which begin with a token. */
    public static byte[] indexByToken(DeadlineCause cause) {
        return cause.equals(DeadlineCause.PURGE) ? Section.PURGE_TIMES.start() : stubIndex();
    }

    /** The time in an entry of an {@linkplain #indexByToken index by token}, which has a single deadline. */
    public static long millisOf(byte[] deadline) {
        return ByteBuffer.wrap(deadline).getLong(Integer.BYTES);
    }

    /** Returns the key of an entry in the index that begins with these bytes. */
    public static byte[] key(byte[] index, byte[] name) {
        return ByteBuffer.allocate(index.length + name.length)
                .put(index)
                .put(name)
                .array();
    }

    /** Returns null if no attribute looks like a time. */
    public static byte @Nullable [] ofItem(String bucket, VersionSet state) {
        ByteWriter out = new ByteWriter(32);
        try {
            ItemExpiry.possibleTimes(bucket, state)
                    .forEach((attribute, millis) -> out.int32(
                                    DeadlineCause.ofAttribute(bucket, attribute).code())
                            .int64(millis));
        } catch (RuntimeException noItem) {
            // Readers can't decode this value either, and it must not keep its neighbours from being flushed.
            return null;
        }
        return out.size() == 0 ? null : out.toBytes().array();
    }

    public static boolean isDue(byte[] deadlines, DeadlineCause cause, long wallMillis) {
        for (ByteBuffer in = ByteBuffer.wrap(deadlines); in.hasRemaining(); ) {
            boolean isOfCause = in.getInt() == cause.code();
            if (in.getLong() <= wallMillis && isOfCause) {
                return true;
            }
        }
        return false;
    }

    static int groupOf(DeadlineCause cause) {
        if (cause.isIndexedByToken()) {
            return cause.equals(DeadlineCause.PURGE) ? 0 : GROUPS;
        }
        return 1 + Math.floorMod(cause.code(), GROUPS - 1);
    }

    /** Updates {@code earliest}, the earliest time of each {@linkplain #groupOf group}, with these deadlines. */
    static void lower(Map<Integer, Long> earliest, byte[] deadlines) {
        for (ByteBuffer in = ByteBuffer.wrap(deadlines); in.hasRemaining(); ) {
            earliest.merge(groupOf(new DeadlineCause(in.getInt())), in.getLong(), Math::min);
        }
    }
}
