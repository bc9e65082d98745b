package dev.gramme.storage.file;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.IntStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.Page;

/**
 * Checks the pointers of a B-tree, which have no checksums. Successive commits put their pages at similar offsets of
 * their chunks, so one flipped bit can lead to an older page that is intact and has as many rows.
 *
 * <p>MVStore lists the pages of each chunk, and marks those that later commits have replaced. No pointer may lead to
 * such a page. The marks are older too if the pointer to them is wrong, so every page of the last commit must also be
 * reached. The check reads the inner pages and these lists, but no leaves.
 */
final class LivePages {
    private final StoreFile file;
    private final int mapId;
    private final int lastChunk;

    /** By chunk, the sorted offsets of the map's pages that are not replaced. */
    private final Map<Integer, int[]> offsets = new HashMap<>();

    private int reachedInLastChunk;

    private LivePages(StoreFile file, int mapId) {
        this.file = file;
        this.mapId = mapId;
        this.lastChunk = file.lastChunkId();
    }

    /**
     * The map must not have changed since the file was opened.
     *
     * @throws RuntimeException if a pointer is wrong, or the file can't be read
     */
    static void check(MVMap<byte[], byte[]> map, StoreFile file) {
        LivePages pages = new LivePages(file, map.getId());
        pages.visit(map.getRootPage());
        if (pages.lastChunk != 0 && pages.reachedInLastChunk != pages.offsetsIn(pages.lastChunk).length) {
            throw new IllegalStateException("its pointers pass over a page of the last commit");
        }
    }

    private void visit(Page<byte[], byte[]> page) {
        if (page.isSaved()) {
            reach(page.getPos());
        }
        for (int child = 0; !page.isLeaf() && child < page.getRawChildPageCount(); child++) {
            long position = page.getChildPagePos(child);
            if (DataUtils.getPageType(position) == DataUtils.PAGE_TYPE_LEAF) {
                reach(position);
            } else {
                visit(page.getChildPage(child));
            }
        }
    }

    private void reach(long position) {
        int chunk = DataUtils.getPageChunkId(position);
        if (Arrays.binarySearch(offsetsIn(chunk), DataUtils.getPageOffset(position)) < 0) {
            throw new IllegalStateException("a pointer leads to a page that was replaced or never written");
        }
        reachedInLastChunk += chunk == lastChunk ? 1 : 0;
    }

    private int[] offsetsIn(int chunk) {
        return offsets.computeIfAbsent(chunk, this::read);
    }

    private int[] read(int chunk) {
        Map<String, String> fields = file.fieldsOfChunk(chunk);
        BitSet replaced = BitSet.valueOf(HexFormat.of().parseHex(fields.getOrDefault("occupancy", "")));
        int pages = Math.toIntExact(DataUtils.readHexLong(fields, "pages", /* defaultValue= */ 0));
        ByteBuffer list = file.readInChunk(
                chunk, DataUtils.readHexLong(fields, "toc", /* defaultValue= */ 0), (long) Long.BYTES * pages);
        return IntStream.range(0, pages)
                .filter(page -> !replaced.get(page))
                .mapToLong(page -> list.getLong(Long.BYTES * page))
                .filter(entry -> DataUtils.getPageMapId(entry) == mapId)
                .mapToInt(DataUtils::getPageOffset)
                .sorted()
                .toArray();
    }
}
