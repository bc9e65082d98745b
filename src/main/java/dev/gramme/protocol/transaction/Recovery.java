package dev.gramme.protocol.transaction;

import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.TransactionMessage.LockedKey;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Cleans up after one transaction whose locks have been reported as overdue. It reads the transaction status:
 *
 * <ul>
 *   <li>If that is decided, it sends the releases, and ends the status.
 *   <li>If it is open and a report names that attempt, it aborts the attempt by deleting the status.
 *   <li>If it has ended or is missing, only locks are left over.
 * </ul>
 *
 * <p>In each case it then drops the reported locks. After a failure it backs off and tries again, and keeps its
 * progress from one try to the next.
 */
final class Recovery {
    private static final int FIRST_PAUSE_MILLIS = 500;
    private static final int MAX_PAUSE_MILLIS = 8_000;

    /** The {@link Sweep} repeats its reports each second. If they stop for this long, another node has succeeded. */
    private static final int FORGET_MILLIS = 3_000;

    private enum State {
        /** Waits for this node's turn, for the end of a pause, or for memory. */
        WAITING,
        WORKING,
        OVER
    }

    private final Bytes name;
    private final Key statusKey;
    private final Transactions.Node node;
    private final Heartbeats heartbeats;
    private final TransactionClient steps;
    private final ByteBudget.Share memory;
    private final Runnable onMemoryFreed;
    private final Backoff pauses = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
    /** The overdue locks that are still to be settled. An unfinished status is reported as a lock on its own key. */
    private final Set<LockedKey> reported = new LinkedHashSet<>();

    /** The locks whose releases have succeeded, so that a further try skips them. Used only for lookups. */
    private final Set<Dot> released = new HashSet<>();

    /**
     * The locks that were reported before the status was read. Only these may be dropped: a lock that is reported later
     * may belong to a new, live attempt, of which that read says nothing.
     */
    private List<LockedKey> judged = List.of();

    private State state = State.WAITING;
    /**
     * The decided status, kept so that a further try need not read its values again; null if the next try must read.
     */
    private TransactionStatus.@Nullable Stored decided;

    private Heartbeats.@Nullable Heartbeat heartbeat;
    private long timeoutMillis = RequestOptions.DEFAULT_TIMEOUT_MILLIS;
    /** When the recovery ends, unless another report comes first. */
    private long forgetNanos;

    private long beganNanos;

    Recovery(
            Bytes name,
            Transactions.Node node,
            Heartbeats heartbeats,
            TransactionClient steps,
            ByteBudget.Share memory,
            Runnable onMemoryFreed) {
        this.name = name;
        this.statusKey = TransactionStatus.keyOf(name);
        this.node = node;
        this.heartbeats = heartbeats;
        this.steps = steps.withTimeout(() -> timeoutMillis);
        this.memory = memory;
        this.onMemoryFreed = onMemoryFreed;
    }

    /**
     * Adds an overdue lock, unless a heartbeat covers it. During a try, this recovery's own heartbeat covers
     * everything, so that check is skipped.
     *
     * @param turnMillis how long to leave the transaction to the owners of the status that come before this node
     */
    void report(LockedKey locked, long turnMillis) {
        if (!heartbeats.isCovered(locked) || state == State.WORKING) {
            // This is the first overdue lock. Wait for this node's turn, unless a longer backoff is running already.
            if (reported.isEmpty() && pauses.isDue(node.nanosIn(turnMillis))) {
                pauses.pause(turnMillis, node.now().nanos());
            }
            reported.add(locked);
            forgetNanos = node.nanosIn(FORGET_MILLIS);
        }
    }

    boolean isOver() {
        return state == State.OVER;
    }

    /**
     * Begins the next try, if it is due and no other node is at work. The size of the status is unknown until it is
     * read, so a try first reserves memory for the largest possible one.
     */
    void advance() {
        if (state != State.WAITING) {
            return;
        }
        reported.removeIf(heartbeats::isCovered);
        // Some releases have succeeded here, and another node has since taken over. It may fail too, so keep this
        // recovery and its progress while that node's heartbeats arrive.
        if (!released.isEmpty() && heartbeats.isStatusCovered(name)) {
            forgetNanos = node.nanosIn(FORGET_MILLIS);
        }
        if (node.hasPassed(forgetNanos)) {
            forgetStatus();
            state = State.OVER;
        } else if (!reported.isEmpty()
                && pauses.isDue(node.now().nanos())
                && (decided != null || memory.tryResize(Transaction.MAX_BYTES))) {
            begin();
        }
    }

    private void begin() {
        state = State.WORKING;
        heartbeat = heartbeats.forRecovery(name);
        beganNanos = node.now().nanos();
        if (decided != null) {
            finish(decided);
        } else {
            judged = List.copyOf(reported);
            steps.read(statusKey, this::found, this::failed);
        }
    }

    private void found(TransactionStatus.@Nullable Stored stored) {
        memory.tryResize(stored == null ? 0 : stored.status().valueBytes());
        if (stored != null && stored.status().state() == TransactionStatus.State.DECIDED) {
            node.count(MetricEvent.TRANSACTION_RECOVERED);
            decided = stored;
            finish(stored);
        } else if (stored != null
                && stored.status().state() == TransactionStatus.State.OPEN
                && judged.stream().anyMatch(each -> each.lock().attempt().equals(stored.version()))) {
            steps.abort(statusKey, stored.version(), this::abortEnded);
        } else {
            // The status is missing, has ended, or is open for another attempt. So the reported locks can't commit.
            dropLocks();
        }
        onMemoryFreed.run();
    }

    private void abortEnded(PutOutcome outcome) {
        if (outcome instanceof PutOutcome.Written) {
            node.count(MetricEvent.TRANSACTION_ABORTED);
            dropLocks();
        } else {
            // The abort has failed, perhaps because the coordinator has just committed. Dropping the locks would then
            // lose its writes, so leave them, and read the status again in the next try.
            failed(outcome);
        }
    }

    private void finish(TransactionStatus.Stored stored) {
        steps.release(
                stored,
                released,
                key -> TransactionClient.UNKNOWN_BYTES,
                () -> steps.end(stored, this::dropLocks, this::failed),
                this::failed);
    }

    private void dropLocks() {
        forgetStatus();
        reported.removeIf(each -> released.contains(each.lock().dot()));
        // Forget the locks before they are dropped. If that fails, or an owner misses its release, the sweep reports
        // them again.
        judged.forEach(reported::remove);
        List<TransactionStatus.Release> drops = judged.stream()
                .filter(each -> !TransactionStatus.isAt(each.key())
                        && !released.contains(each.lock().dot()))
                .map(each -> TransactionStatus.Release.withoutWrite(
                        each.key(), each.lock().dot()))
                .toList();
        released.clear();
        steps.drop(drops, key -> TransactionClient.UNKNOWN_BYTES, this::succeeded, this::failed);
    }

    private void succeeded() {
        Objects.requireNonNull(heartbeat).stop();
        state = reported.isEmpty() ? State.OVER : State.WAITING;
    }

    private void failed(PutOutcome why) {
        Objects.requireNonNull(heartbeat).stop();
        state = State.WAITING;
        long nowNanos = node.now().nanos();
        pauses.failed(nowNanos);
        forgetNanos = node.nanosIn(FORGET_MILLIS);
        // The try may have timed out on a large status, whose size is unknown until it has arrived. With the same
        // timeout every try would, so the next one gets twice the time that this one took.
        timeoutMillis = Math.max(
                RequestOptions.DEFAULT_TIMEOUT_MILLIS, 2 * (nowNanos - beganNanos) / EventContext.NANOS_PER_MILLI);
        // Keep a decided status for the next try, unless its memory would stop other recoveries from starting.
        if (decided == null || memory.crowdsOut(Transaction.MAX_BYTES)) {
            forgetStatus();
        }
    }

    private void forgetStatus() {
        decided = null;
        memory.release();
    }
}
