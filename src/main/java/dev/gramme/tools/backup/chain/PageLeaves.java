package dev.gramme.tools.backup.chain;

import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.restore.UnverifiedLeaves;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.tools.backup.chain.TableOfContents.Block;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The range of Merkle leaves in each page that has been read, in four bytes. Files don't record it. A restore learns
 * it while it sends the pages, so that it decompresses only a few of them again to read some leaves back. Thread-safe,
 * if each file is read by one thread at a time.
 */
public final class PageLeaves {
    /** By file, and then by page: the first leaf in the upper half, and in the lower one the last plus 1, or else 0. */
    private final Map<String, int[]> ranges = new ConcurrentHashMap<>();

    OfFile of(TableOfContents file) {
        long[] offsets = file.pages().stream()
                .mapToLong(page -> page.block().offset())
                .sorted()
                .toArray();
        return new OfFile(offsets, ranges.computeIfAbsent(file.self().file(), name -> new int[offsets.length]));
    }

    static final class OfFile {
        private final long[] offsets;
        private final int[] ranges;

        private OfFile(long[] offsets, int[] ranges) {
            this.offsets = offsets;
            this.ranges = ranges;
        }

        void learn(Block block, BackupPage page, int partitions) {
            if (!page.keyStates().isEmpty()) {
                int first = MerkleTree.leafOf(page.keyStates().getFirst().key().token(), partitions);
                int last = MerkleTree.leafOf(page.keyStates().getLast().key().token(), partitions);
                ranges[Arrays.binarySearch(offsets, block.offset())] = first << Short.SIZE | last + 1;
            }
        }

        boolean mayOverlap(Block block, UnverifiedLeaves wanted) {
            int range = ranges[Arrays.binarySearch(offsets, block.offset())];
            return range == 0
                    ? wanted.hasAnyIn(0, MerkleTree.LEAVES - 1)
                    : wanted.hasAnyIn(range >>> Short.SIZE, (short) range - 1);
        }
    }
}
