package dev.gramme.protocol.changes;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A memory budget for change streams at one node. A stream is split into <em>shards</em>, each of which is written and
 * read in batches of events (<em>pages</em>). The size of a page is bounded, but the number of shards is not. So each
 * shard has a {@link Share}, and waits for room before it builds or reads a page.
 */
final class PageMemory {
    /** Reserved for a page of unknown size. One change has an old and a new value. */
    static final int LARGE_PAGE_BYTES = 2 * Page.MAX_BYTES;

    /** Reserved after a page below this size, so that many shards with small values do not wait for each other. */
    private static final int SMALL_PAGE_BYTES = 128 << 10;

    private final long maxBytes;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long heldBytes;

    PageMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    Share newShare() {
        return new Share();
    }

    /** The memory of one shard, for one page at a time. */
    final class Share {
        private long bytes;
        private boolean wasSmall;

        /** @param then runs when there is room for the shard's next page, which may be at once */
        void reserve(Runnable then) {
            waiting.add(() -> {
                hold(wasSmall ? SMALL_PAGE_BYTES : LARGE_PAGE_BYTES);
                // After a failure, a backlog may have built up.
                wasSmall = false;
                then.run();
            });
            admitWaiting();
        }

        /** Replaces the estimate by the size of the page, even beyond the budget. */
        void resize(long pageBytes) {
            wasSmall = pageBytes < SMALL_PAGE_BYTES;
            hold(pageBytes);
            admitWaiting();
        }

        /** Holds a page in place of the last one. Returns false, and holds nothing, if there is no room. */
        boolean tryHold(long pageBytes) {
            boolean fits = heldBytes - bytes + pageBytes <= maxBytes;
            hold(fits ? pageBytes : 0);
            return fits;
        }

        void release() {
            hold(0);
            admitWaiting();
        }

        private void hold(long pageBytes) {
            heldBytes += pageBytes - bytes;
            bytes = pageBytes;
        }
    }

    private void admitWaiting() {
        while (heldBytes < maxBytes && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }
}
