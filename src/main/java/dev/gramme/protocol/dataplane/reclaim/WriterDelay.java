package dev.gramme.protocol.dataplane.reclaim;

import dev.gramme.model.item.ItemExpiry;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.background.ReclaimPace;
import dev.gramme.protocol.dataplane.DataEffect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Slows down the clients that write through one data loop, while a {@link ReclaimPace} asks for it. The writes run as
 * usual and only their answers wait, so none fails or changes its order. Plain deletes are exempt. Not thread-safe.
 */
public final class WriterDelay {
    /** Bounds the memory of the held answers. Further writes are answered at once. */
    private static final int MAX_DELAYED = 16_384;

    /** A request is delayed by at most this fraction of its timeout. */
    private static final int SHARE_OF_TIMEOUT = 4;

    private record Held(long untilNanos, DataEffect.Answer answer) {}

    private final ReclaimPace stubs;
    private final ReclaimPace purges;

    /** The expiry of tables runs outside the loops, and passes its delay with each listing. */
    private int tablesMillis;

    /** When that delay ends unless a further listing renews it, so that it can't outlast a scan that has stopped. */
    private long tablesLapseNanos;

    /** By request, the earliest time for an answer that has not come yet. Used only for lookups. */
    private final Map<Long, Long> untilNanos = new HashMap<>();

    private final Queue<Held> held = new PriorityQueue<>(Comparator.comparingLong(Held::untilNanos));

    public WriterDelay(ReclaimPace stubs, ReclaimPace purges) {
        this.stubs = stubs;
        this.purges = purges;
    }

    public void listed(ListCommand command, EventContext event) {
        if (command instanceof ListCommand.ExpiredItems items) {
            tablesMillis = items.writerDelayMillis();
            tablesLapseNanos = event.nanosIn(ReclaimPace.LAPSE_MILLIS);
        }
    }

    public void putBegins(long request, PutCommand command, EventContext event) {
        long now = event.nanos();
        int millis = Math.max(
                Math.max(stubs.writerDelayMillis(now), purges.writerDelayMillis(now)),
                now - tablesLapseNanos < 0 ? tablesMillis : 0);
        if (millis > 0 && mayAddValue(command) && untilNanos.size() + held.size() < MAX_DELAYED) {
            untilNanos.put(
                    request, event.nanosIn(Math.min(millis, command.options().timeoutMillis() / SHARE_OF_TIMEOUT)));
        }
    }

    /**
     * Whether the write may add to the work of reclaiming. Gramme's own keys, the steps of transactions and streams,
     * and deletes are exempt. So are those by which a table's items expire, which are that very work.
     */
    private static boolean mayAddValue(PutCommand command) {
        Action action = command.action();
        // The expiry of a table deletes an item by a write whose idempotency key begins with a marker. Delaying it
        // would slow down the very work that the writers are waiting for.
        return BackupContents.isOfClient(command.key())
                && !(action instanceof Action.Repeatable)
                && !(action instanceof Action.Put put && put.content().tombstone())
                && !action.idempotencyKey().startsWith(ItemExpiry.marked(Bytes.EMPTY));
    }

    /** Returns an event's effects without the answers that must wait, and with those that have waited enough. */
    public List<DataEffect> apply(List<DataEffect> effects, long nowNanos) {
        if (untilNanos.isEmpty() && held.isEmpty()) {
            return effects;
        }
        List<DataEffect> due = new ArrayList<>();
        for (DataEffect effect : effects) {
            if (effect instanceof DataEffect.Answer answer
                    && untilNanos.remove(answer.request()) instanceof Long until) {
                held.add(new Held(until, answer));
            } else {
                due.add(effect);
            }
        }
        while (!held.isEmpty() && nowNanos - held.element().untilNanos >= 0) {
            due.add(held.remove().answer);
        }
        return due;
    }

    public int heldAnswers() {
        return held.size();
    }
}
