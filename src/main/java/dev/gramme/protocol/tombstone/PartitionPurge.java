package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.KeyDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's progress in purging one partition. It collects purgeable keys page by page, until the partition ends or
 * there are enough for a {@link PurgeRound}. It then holds that round and its timers, and nothing is read until the
 * round is over. Not thread-safe.
 */
final class PartitionPurge {
    final int partition;

    private final int maxKeys;

    /** The last key that was read; null before the first page and after the last one. */
    private @Nullable Key lastKey;

    private boolean isRead;
    private final List<KeyDigest> candidates = new ArrayList<>();
    /**
     * The latest time at which a version of {@link #candidates} was written. The round's fence must be later, or a
     * backup from before one of these deletes could pass as recent enough and bring the value back.
     */
    private long latestMillis;
    /** Whether no client wrote any of the {@link #candidates}, so that purging them makes no backup outdated. */
    private boolean isInternal = true;

    private @Nullable PurgeRound round;

    /** Runs after each round that is committed. */
    Runnable afterCommit = () -> {};

    private long retryNanos;
    private long deadlineNanos;

    PartitionPurge(int partition, int maxKeys) {
        this.partition = partition;
        this.maxKeys = maxKeys;
    }

    @Nullable
    Key lastKey() {
        return lastKey;
    }

    /** How many more keys the next round takes. */
    int room() {
        return maxKeys - candidates.size();
    }

    /** Whether the last page was read. */
    boolean isRead() {
        return isRead;
    }

    @Nullable
    PurgeRound round() {
        return round;
    }

    /**
     * Adds the keys of the next page.
     *
     * @param page null if the partition can't be read now, which ends it for this pass
     * @return whether a round must follow
     */
    boolean add(PurgeStore.@Nullable Page page) {
        int room = room();
        if (page == null) {
            lastKey = null;
        } else {
            candidates.addAll(page.keys().subList(0, Math.min(room, page.keys().size())));
            // If the page has more keys than the round can take, the next page begins after the last key taken.
            lastKey = page.keys().size() > room ? page.keys().get(room - 1).key() : page.last();
            // These two describe the whole page, even if only some of its keys were taken. That errs on the safe side:
            // the fence may be later than necessary, or outdate backups needlessly.
            latestMillis = Math.max(latestMillis, page.latestMillis());
            isInternal &= page.isInternal();
        }
        isRead = lastKey == null;
        return !candidates.isEmpty() && (isRead || candidates.size() == maxKeys);
    }

    /** The fences are those of {@link PurgeRound#PurgeRound}. */
    void startRound(
            PurgeFence highestFence,
            @Nullable PurgeFence previousFence,
            PurgeRound.RequestSender sender,
            EventContext event) {
        ClusterView view = event.cluster().view();
        round = new PurgeRound(
                event.out().nextId(RequestOrigin.BACKGROUND),
                partition,
                view,
                List.copyOf(candidates),
                latestMillis,
                isInternal,
                highestFence,
                previousFence);
        candidates.clear();
        latestMillis = 0;
        isInternal = true;
        deadlineNanos = event.nanosIn(event.knob(PurgeRounds.ROUND_TIMEOUT_MILLIS));
        ask(sender, event);
    }

    /** Sends the request of the round's current step to all members that have not answered it. */
    void ask(PurgeRound.RequestSender sender, EventContext event) {
        retryNanos = event.nanosIn(PurgeRounds.RETRY_MILLIS);
        if (round != null) {
            round.send(sender);
        }
    }

    /** Whether the round has time left, and the nodes that must take part are still those with which it began. */
    boolean mayGoOn(ClusterView view, long nowNanos) {
        return round != null && PurgeRoundNodes.hash(view) == round.participantsHash && nowNanos - deadlineNanos < 0;
    }

    boolean mustAskAgain(long nowNanos) {
        return nowNanos - retryNanos >= 0;
    }

    void endRound() {
        round = null;
    }
}
