package dev.gramme.storage.file;

import dev.gramme.model.version.Hashes;
import dev.gramme.storage.memory.PackedCache;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.h2.mvstore.DataUtils;

/**
 * Caches the inner pages of the B-trees in all partition files, so that finding a block takes no further read. It keeps
 * their bytes as they were read, and MVStore verifies their checksums at each use. MVStore's own cache would be one per
 * file, and hold millions of objects for the garbage collector to trace. Thread-safe.
 *
 * <p>Nothing is ever invalidated. A chunk does not change, and its version is unique while its file is open. A file
 * that is opened again, as after any failed read, gets a new {@link Part} and so sees none of its earlier pages.
 */
public final class InnerPageCache {
    private static final int MIN_STRIPE_BYTES = 4 << 20;
    private static final int MAX_STRIPES = 16;

    /**
     * MVStore reads no less for any page, so a shorter read is no page, and {@link #isInnerPage} could run past its
     * end.
     */
    private static final int MIN_PAGE_BYTES = 32;

    /** Each is its own lock. */
    private final PackedCache[] stripes;

    private final AtomicLong lastPart = new AtomicLong();

    /** @param capacityBytes allocated as they are needed */
    public InnerPageCache(long capacityBytes) {
        stripes = new PackedCache[Math.clamp(capacityBytes / MIN_STRIPE_BYTES, 1, MAX_STRIPES)];
        Arrays.setAll(stripes, stripe -> new PackedCache(capacityBytes / stripes.length));
    }

    Part newPart() {
        return new Part();
    }

    /** The pages of one open file. */
    final class Part {
        private final long id = lastPart.incrementAndGet();

        /** Returns these bytes of a chunk, from the cache or else from {@code file}. */
        ByteBuffer read(long chunkVersion, long offset, int length, Supplier<ByteBuffer> file) {
            byte[] key = ByteBuffer.allocate(3 * Long.BYTES + Integer.BYTES)
                    .putLong(id)
                    .putLong(chunkVersion)
                    .putLong(offset)
                    .putInt(length)
                    .array();
            long hash = Hashes.mix(Hashes.mix(id) + offset);
            PackedCache stripe = stripes[Math.floorMod(hash, stripes.length)];
            synchronized (stripe) {
                if (stripe.get(hash, key) instanceof byte[] cached) {
                    return ByteBuffer.wrap(cached);
                }
            }
            ByteBuffer bytes = file.get();
            // Leaves are not cached: they are far more, and would evict the inner pages that every lookup needs.
            if (length >= MIN_PAGE_BYTES && isInnerPage(bytes.duplicate())) {
                synchronized (stripe) {
                    stripe.put(hash, key, bytes.array());
                }
            }
            return bytes;
        }
    }

    /**
     * A page's type follows its length, a check value, and three varints: its number, its map, and its count of keys.
     * Other bytes may pass for an inner page, which only wastes room.
     */
    private static boolean isInnerPage(ByteBuffer page) {
        page.position(Integer.BYTES + Short.BYTES);
        for (int field = 0; field < 3; field++) {
            DataUtils.readVarInt(page);
        }
        return page.get() == DataUtils.PAGE_TYPE_NODE;
    }
}
