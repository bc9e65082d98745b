package dev.gramme.cli.bulk;

import dev.gramme.model.ring.FullName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records are written next. Records with the same key and sort key are written one after another, so
 * that the last one wins. Thread-safe.
 *
 * <p>While nodes are overloaded, fewer records are under way: half as many after each refusal, and then a few more with
 * each success.
 */
final class RecordQueue {
    static final int BATCHES_AT_ONCE = 4;
    private static final int MAX_OPERATIONS = 500;
    /**
     * Several operations have at most this size together. So no node refuses a batch for its size, unless its only
     * operation is too large. It is also less than the 8 MiB that the records of one key may have in a batch.
     */
    private static final int MAX_BYTES = 2 << 20;

    /** The records under way have at most this size together, or there is only one. */
    private static final long MAX_BYTES_UNDER_WAY = 32 << 20;

    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long NEVER = Long.MAX_VALUE;
    /** A batch waits so long for further records, while there are others to read. */
    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Waiting threads look this often whether the queue was stopped. */
    private static final long LOOK_MILLIS = 100;

    /** A record under way. */
    static final class Entry {
        final RecordWrite write;
        private final FullName name;
        private long dueNanos;
        private long giveUpNanos = NEVER;
        private long backoffNanos = FIRST_BACKOFF_NANOS;
        /** The next record with the same name. */
        private @Nullable Entry follower;

        private Entry(RecordWrite write) {
            this.write = write;
            this.name = write.record().name();
        }
    }

    private final long patienceNanos;
    private final int most;
    /** All times are relative to this. */
    private final long startNanos = System.nanoTime();

    private final PriorityQueue<Entry> waiting =
            new PriorityQueue<>(Comparator.comparingLong((Entry entry) -> entry.dueNanos)
                    .thenComparingLong(entry -> entry.write.record().number()));
    /** By name, the last record under way. */
    private final Map<FullName, Entry> last = new HashMap<>();

    private int underWay;
    private long bytesUnderWay;
    private int allowed;
    private boolean isWaitingForRoom;
    private boolean isAtEnd;
    private volatile boolean isStopped;

    /**
     * @param patienceNanos how long to try each record
     * @param most records under way at once
     */
    RecordQueue(long patienceNanos, int most) {
        this.patienceNanos = patienceNanos;
        this.most = most;
        this.allowed = most;
    }

    /** Adds the next record as soon as there is room. Returns false if the queue was stopped. */
    synchronized boolean add(RecordWrite write) throws InterruptedException {
        int size = write.record().bytes();
        while (underWay > 0 && (underWay >= allowed || bytesUnderWay + size > MAX_BYTES_UNDER_WAY) && !isStopped) {
            isWaitingForRoom = true;
            notifyAll(); // A batch need not wait for more.
            wait(LOOK_MILLIS);
        }
        isWaitingForRoom = false;
        underWay++;
        bytesUnderWay += size;
        Entry entry = new Entry(write);
        Entry before = last.put(entry.name, entry);
        if (before == null) {
            send(entry, now());
        } else {
            before.follower = entry;
        }
        return !isStopped;
    }

    /** There are no more records to add. */
    synchronized void end() {
        isAtEnd = true;
        notifyAll();
    }

    /** Waits for records that can be sent together. Returns none if all are written, or if the queue was stopped. */
    synchronized List<Entry> take() throws InterruptedException {
        while (true) {
            long now = now();
            if (isStopped || (isAtEnd && underWay == 0)) {
                return List.of();
            }
            Entry first = waiting.peek();
            boolean isComplete = isAtEnd || isWaitingForRoom || waiting.size() >= operations();
            long readyNanos = first == null ? NEVER : first.dueNanos + (isComplete ? 0 : GATHERING_NANOS);
            if (readyNanos <= now) {
                return batch(now);
            }
            wait(Math.min(1 + TimeUnit.NANOSECONDS.toMillis(readyNanos - now), LOOK_MILLIS));
        }
    }

    /** The most operations in a batch. */
    private int operations() {
        return Math.max(1, Math.min(MAX_OPERATIONS, allowed / BATCHES_AT_ONCE));
    }

    private long now() {
        return System.nanoTime() - startNanos;
    }

    private List<Entry> batch(long now) {
        List<Entry> batch = new ArrayList<>();
        int operations = operations();
        long bytes = 0;
        while (!isStopped && batch.size() < operations && !waiting.isEmpty() && waiting.element().dueNanos <= now) {
            long size = waiting.element().write.record().bytes();
            if (!batch.isEmpty() && bytes + size > MAX_BYTES) {
                break;
            }
            bytes += size;
            Entry next = waiting.remove();
            next.giveUpNanos = Math.min(next.giveUpNanos, now + patienceNanos);
            batch.add(next);
        }
        return batch;
    }

    private void send(Entry entry, long dueNanos) {
        entry.dueNanos = dueNanos;
        waiting.add(entry);
        if (waiting.peek() == entry) {
            notifyAll();
        }
    }

    /** The record has another operation to send. */
    synchronized void goOn(Entry entry) {
        send(entry, now());
    }

    /** The last operation failed. Sends it again later, or returns false if it has been tried for long enough. */
    synchronized boolean retry(Entry entry) {
        long now = now();
        if (now >= entry.giveUpNanos) {
            return false;
        }
        send(entry, now + entry.backoffNanos);
        entry.backoffNanos = Math.min(entry.backoffNanos * 2, MAX_BACKOFF_NANOS);
        return true;
    }

    synchronized void done(Entry entry) {
        underWay--;
        bytesUnderWay -= entry.write.record().bytes();
        if (entry.follower == null) {
            last.remove(entry.name);
        } else {
            send(entry.follower, now());
        }
        // For each record alone it would not be worth while to wake the reader.
        if (underWay == 0 || (isWaitingForRoom && underWay <= allowed - allowed / 8)) {
            notifyAll();
        }
    }

    /** Follows the load of the nodes, after each batch. */
    synchronized void adapt(boolean isOverloaded) {
        allowed = isOverloaded ? Math.max(1, allowed / 2) : Math.min(most, allowed + 1 + allowed / 16);
    }

    /** Hands out nothing more. It never waits, so that a user can interrupt everything. */
    void stop() {
        isStopped = true;
    }
}
