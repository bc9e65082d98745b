package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.ReclaimPace;
import org.jspecify.annotations.Nullable;

/**
 * The background scan for tombstones that are old enough to be purged. A pass reads, page by page, the partitions whose
 * purges this node leads, and hands the keys to {@link PurgeRounds}. It pauses between passes, and also between pages
 * unless it is finding keys. It yields to clients until its {@link ReclaimPace} tells it to hurry.
 * Not thread-safe.
 */
final class PurgePass {
    /** Pause after a member has said that it does not purge, which only a restart with another setting changes. */
    static final int NOT_PURGING_PAUSE_MILLIS = 60_000;

    /** Bytes of states that one step of a pass reads. */
    private static final int PAGE_BYTES = 64 << 10;

    private static final int HURRIED_PAGE_BYTES = 512 << 10;

    /** Read even if the round has room for fewer, so that the scan gets past unpurgeable keys quickly. */
    private static final Knob MIN_PAGE_KEYS = new Knob("fewest keys in a page of a purge", 64, 1);

    /** The assumed size of a partition's last page, which may be empty. */
    private static final int LAST_PAGE_BYTES = 8 << 10;

    /** After this many pages without a key to purge, a pass goes on at its normal pace. */
    private static final int QUIET_PAGES = 64;
    /** The most pages in one event, so that requests need not wait long. */
    private static final int PAGES_PER_TICK = 4;

    private final LoopPartitions loopPartitions;
    private final PurgeLimits limits;
    private final PurgeStore purgeStore;
    private final BackgroundBudget backgroundBudget;
    private final ReclaimPace pace;

    /** The next partition of this pass. */
    private int partition;
    /** The pages read since the last one with keys to purge. */
    private int pagesWithoutKeys = QUIET_PAGES;

    private long nextScanNanos;
    private boolean started;

    /** True from the start of a read until {@link #takePage} has taken its result. */
    private boolean isReading;

    /** The page that has been read, until a tick hands it to its round. */
    private @Nullable Scanned scanned;

    private record Scanned(PartitionPurge purge, int maxBytes, PurgeStore.@Nullable Page page) {}

    PurgePass(
            LoopPartitions loopPartitions,
            PurgeLimits limits,
            PurgeStore purgeStore,
            BackgroundBudget backgroundBudget) {
        this.loopPartitions = loopPartitions;
        this.limits = limits;
        this.purgeStore = purgeStore;
        this.backgroundBudget = backgroundBudget;
        this.pace = new ReclaimPace(limits.passGapMillis());
        this.partition = loopPartitions.first();
    }

    void tick(PurgeRounds rounds, EventContext event) {
        if (!started) {
            started = true;
            nextScanNanos = event.nanosIn(limits.pageGapMillis());
        }
        for (int i = 0; i < PAGES_PER_TICK && isDue(event); i++) {
            if (!scan(rounds, event)) {
                return;
            }
        }
    }

    private boolean isDue(EventContext event) {
        return event.nanos() - nextScanNanos >= 0;
    }

    /** Whether there is much to purge. Then pages are read without a pause, so that purges keep pace with deletes. */
    boolean isFindingKeys() {
        return pagesWithoutKeys < QUIET_PAGES;
    }

    ReclaimPace pace() {
        return pace;
    }

    /** Only a pass that keeps finding keys counts as work for the pace, by which it hurries or slows writers down. */
    void purged(int keys, EventContext event) {
        if (isFindingKeys()) {
            pace.reclaimed(keys, event.nanos());
        }
    }

    /** A round has failed, so the pass returns to its normal pace. */
    void givenUp() {
        pagesWithoutKeys = QUIET_PAGES;
    }

    /**
     * A member has purges disabled, so all rounds were given up. The pass pauses, and then returns to {@code first},
     * the lowest of their partitions.
     */
    void refused(int first, EventContext event) {
        nextScanNanos = event.nanosIn(Math.min(NOT_PURGING_PAUSE_MILLIS, limits.passGapMillis()));
        pagesWithoutKeys = QUIET_PAGES;
        partition = Math.min(partition, first);
    }

    /**
     * Starts to read the next page, or takes the one that has been read. Returns whether there may be another one to
     * read in this event.
     */
    private boolean scan(PurgeRounds rounds, EventContext event) {
        if (!rounds.canLead(event.cluster().view())) {
            pagesWithoutKeys = QUIET_PAGES;
            nextScanNanos = event.nanosIn(limits.pageGapMillis());
            return false;
        }
        Ring settled = event.cluster().view().topology().settled();
        if (isReading) {
            return takePage(rounds, settled, event);
        }
        PartitionPurge next = next(rounds, settled, event);
        if (next == null) {
            // The pass is complete when every partition has been begun and read to its end.
            if (partition >= settled.partitions() && rounds.areAllRead()) {
                partition = loopPartitions.first();
                pagesWithoutKeys = QUIET_PAGES;
                nextScanNanos = event.nanosIn(pace.endPass());
            }
            return false;
        }
        boolean isHurried = pace.isHurried(event.nanos());
        if (!isHurried && !backgroundBudget.isOpen(event.nanos())) {
            return false;
        }
        int maxBytes = isHurried ? HURRIED_PAGE_BYTES : backgroundBudget.sliceBytes(PAGE_BYTES);
        isReading = true;
        purgeStore.purgeableKeys(
                next.partition,
                next.lastKey(),
                maxBytes,
                Math.max(event.knob(MIN_PAGE_KEYS), next.room()),
                limits.ageMillis(),
                event,
                page -> scanned = new Scanned(next, maxBytes, page));
        return takePage(rounds, settled, event);
    }

    /** The partition to read from: one that waits for no round, or else a new one. Null if there is none now. */
    private @Nullable PartitionPurge next(PurgeRounds rounds, Ring settled, EventContext event) {
        PartitionPurge begun = rounds.awaitingPage(settled);
        if (begun != null) {
            return begun;
        }
        while (partition < settled.partitions() && !rounds.leads(partition, settled)) {
            partition = loopPartitions.after(partition);
        }
        PartitionPurge next = partition < settled.partitions() ? rounds.begin(partition, event) : null;
        if (next != null) {
            partition = loopPartitions.after(partition);
        }
        return next;
    }

    /** Returns false while the page is being read. */
    private boolean takePage(PurgeRounds rounds, Ring settled, EventContext event) {
        Scanned taken = scanned;
        if (taken == null) {
            return false;
        }
        scanned = null;
        isReading = false;
        PurgeStore.Page page = taken.page;
        if (!pace.isHurried(event.nanos())) {
            backgroundBudget.used(
                    page == null || page.last() == null ? LAST_PAGE_BYTES : taken.maxBytes, event.nanos());
        }
        if (page != null) {
            pagesWithoutKeys = page.keys().isEmpty() ? Math.min(QUIET_PAGES, pagesWithoutKeys + 1) : 0;
        }
        // While the page was being read, the rounds may have been given up, or this node may have ceased to lead the
        // partition. The page is then dropped.
        if (rounds.awaitsPage(taken.purge, settled)) {
            rounds.add(page, taken.purge, event);
        }
        nextScanNanos = isFindingKeys() ? event.nanos() : event.nanosIn(limits.pageGapMillis());
        return true;
    }
}
