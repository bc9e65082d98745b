package dev.gramme.protocol.changes;

import dev.gramme.model.request.ByteBudget;

/**
 * Reserves memory for the next page of one shard, before its size is known. The size of a page is bounded, but the
 * number of shards is not.
 */
final class PageReservation {
    /** Reserved for a page of unknown size. One change has an old and a new value. */
    static final int LARGE_PAGE_BYTES = 2 * Page.MAX_BYTES;

    /** Reserved after a page below this size, so that many shards with small values do not wait for each other. */
    private static final int SMALL_PAGE_BYTES = 128 << 10;

    private final ByteBudget budget;
    private final ByteBudget.Share share;
    private boolean wasSmall;

    PageReservation(ByteBudget budget) {
        this.budget = budget;
        this.share = budget.newShare();
    }

    /** @param then runs when there is room, which may be at once */
    void reserve(Runnable then) {
        budget.whenNotFull(() -> {
            share.resize(wasSmall ? SMALL_PAGE_BYTES : LARGE_PAGE_BYTES);
            // If this page fails, resize() is never called, and a backlog may build up. So expect a large page next,
            // unless resize() reports a small one.
            wasSmall = false;
            then.run();
        });
    }

    /** Replaces the estimate by the size of the page, even beyond the budget. */
    void resize(long pageBytes) {
        wasSmall = pageBytes < SMALL_PAGE_BYTES;
        share.resize(pageBytes);
    }

    void release() {
        share.release();
    }
}
