package dev.gramme.storage.sstable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.h2.mvstore.MVMap;

/**
 * Collects entries for one map of a partition's file, an H2 MVStore, and commits them in pieces of under a megabyte.
 * Each entry, such as a compressed block or a large value, becomes a <em>page</em> of its own. The pieces bound the
 * memory of a writer. They also keep the pages of different maps in different <em>chunks</em>, the units that MVStore
 * writes at a commit, and reuses only when all their pages are obsolete.
 */
final class PendingPages {
    /** With MVStore's own pages, a piece still fits into its write buffer of 1 MiB. */
    static final int PIECE_BYTES = 960 << 10;

    /** A page's header, its checksums, and its entries in its parent and in its chunk's table of contents. */
    private static final int PAGE_OVERHEAD_BYTES = 48;

    private final PartitionFile file;
    private final String map;
    private final Consumer<MVMap<byte[], byte[]>> prepare;
    private final List<Map.Entry<byte[], byte[]>> pages = new ArrayList<>();
    private long pendingBytes;
    private long totalBytes;

    /** @param prepare receives the map before each piece, so that {@link LargeValues} can add its fixed first entry */
    PendingPages(PartitionFile file, String map, Consumer<MVMap<byte[], byte[]>> prepare) {
        this.prepare = prepare;
        this.file = file;
        this.map = map;
    }

    /**
     * About how much of the file a page takes. The key counts twice, because the parent page has it too. A file
     * transfer compares the sum with the one in the SSTable's summary, to notice missing pages.
     */
    static long storedBytes(byte[] key, byte[] value) {
        return PAGE_OVERHEAD_BYTES + 2L * key.length + value.length;
    }

    void add(byte[] key, byte[] value) {
        long bytes = storedBytes(key, value);
        if (pendingBytes + bytes > PIECE_BYTES) {
            commit();
        }
        pages.add(Map.entry(key, value));
        pendingBytes += bytes;
        totalBytes += bytes;
    }

    /** The size of the pages that are not committed yet. */
    long pendingBytes() {
        return pendingBytes;
    }

    /** About how much of the file all pages take. */
    long totalBytes() {
        return totalBytes;
    }

    void commit() {
        if (!pages.isEmpty()) {
            file.commit(manifest -> {
                put();
                return manifest;
            });
        }
    }

    /** Puts the pages into their map. Call this only within {@link PartitionFile#commit}. */
    void put() {
        MVMap<byte[], byte[]> target = file.store().pagedMap(map);
        prepare.accept(target);
        pages.forEach(page -> target.put(page.getKey(), page.getValue()));
        pages.clear();
        pendingBytes = 0;
    }
}
