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
 * The bounded queue between the reader and the workers of an {@link Import}. Writing an entry may take several gets and
 * puts, its <em>operations</em>. It is <em>in flight</em> from {@link #add} until {@link #done}. In between, workers
 * {@link #take} it as part of a batch, and put it back for its next operation or for a retry with backoff.
 *
 * <p>Entries with the same key and sort key are written one after another, so that the last one wins.
 *
 * <p>The limit on the entries in flight works like a congestion window: it is halved after each batch that finds the
 * nodes overloaded, and grows a little after any other. Thread-safe.
 */
final class EntryQueue {
    static final int BATCHES_AT_ONCE = 4;
    private static final int MAX_OPERATIONS = 500;
    /**
     * Several operations have at most this size together. So no node refuses a batch for its size, unless its only
     * operation is too large. It is also less than the 8 MiB that the records of one key may have in a batch.
     */
    private static final int MAX_BYTES = 2 << 20;

    /** The entries in flight have at most this size together, or there is only one. */
    private static final long MAX_BYTES_IN_FLIGHT = 32 << 20;

    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long NEVER = Long.MAX_VALUE;
    /** How long a batch waits for more entries while the input has not ended. */
    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How often waiting threads check whether the queue was stopped. */
    private static final long POLL_MILLIS = 100;

    /** An entry in flight. */
    static final class Entry {
        final EntryWrite write;
        private final FullName name;
        /** The earliest time at which its next operation may be sent. */
        private long dueNanos;

        /** When retries end. It is set when the entry is first taken, and holds for all its operations together. */
        private long giveUpNanos = NEVER;

        private long backoffNanos = FIRST_BACKOFF_NANOS;
        /** The next entry with the same key and sort key. It becomes {@link #waiting} only when this one is done. */
        private @Nullable Entry follower;

        private Entry(EntryWrite write) {
            this.write = write;
            this.name = write.entry().name();
        }
    }

    private final long timeoutNanos;
    private final int maxInFlight;
    /** All times are relative to this. */
    private final long startNanos = System.nanoTime();

    /** The entries in flight that have an operation to send. Those that a worker holds are not here, nor followers. */
    private final PriorityQueue<Entry> waiting =
            new PriorityQueue<>(Comparator.comparingLong((Entry entry) -> entry.dueNanos)
                    .thenComparingLong(entry -> entry.write.entry().number()));
    /** By name, the last entry in flight. */
    private final Map<FullName, Entry> last = new HashMap<>();

    private int inFlight;
    private long bytesInFlight;
    /** The current limit of {@link #inFlight}; see {@link #adapt}. */
    private int allowed;

    /** Whether the reader is blocked in {@link #add}. */
    private boolean isWaitingForRoom;

    private boolean isAtEnd;
    private volatile boolean isStopped;

    /**
     * @param timeoutNanos how long to try each entry
     * @param maxInFlight the most entries in flight
     */
    EntryQueue(long timeoutNanos, int maxInFlight) {
        this.timeoutNanos = timeoutNanos;
        this.maxInFlight = maxInFlight;
        this.allowed = maxInFlight;
    }

    /** Adds the next entry as soon as there is room. Returns false if the queue was stopped. */
    synchronized boolean add(EntryWrite write) throws InterruptedException {
        int size = write.entry().bytes();
        // An empty queue takes any entry, however large.
        while (inFlight > 0 && (inFlight >= allowed || bytesInFlight + size > MAX_BYTES_IN_FLIGHT) && !isStopped) {
            isWaitingForRoom = true;
            notifyAll(); // A batch need not wait for more.
            wait(POLL_MILLIS);
        }
        isWaitingForRoom = false;
        inFlight++;
        bytesInFlight += size;
        Entry entry = new Entry(write);
        Entry before = last.put(entry.name, entry);
        if (before == null) {
            send(entry, now());
        } else {
            before.follower = entry;
        }
        return !isStopped;
    }

    /** There are no more entries to add. */
    synchronized void end() {
        isAtEnd = true;
        notifyAll();
    }

    /**
     * Waits for entries that can be sent together. Returns none if all are written, or if the queue was stopped.
     *
     * <p>For each entry, the worker must then call exactly one of {@link #sendNext}, {@link #retry} and {@link #done},
     * or stop the queue. Otherwise the entry stays in flight, and the import never ends.
     */
    synchronized List<Entry> take() throws InterruptedException {
        while (true) {
            long now = now();
            if (isStopped || (isAtEnd && inFlight == 0)) {
                return List.of();
            }
            Entry first = waiting.peek();
            // Waiting for more entries is useless if the reader can't add any, or if there are enough for a batch.
            boolean isComplete = isAtEnd || isWaitingForRoom || waiting.size() >= operations();
            long readyNanos = first == null ? NEVER : first.dueNanos + (isComplete ? 0 : GATHERING_NANOS);
            if (readyNanos <= now) {
                return batch(now);
            }
            wait(Math.min(1 + TimeUnit.NANOSECONDS.toMillis(readyNanos - now), POLL_MILLIS));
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
            long size = waiting.element().write.entry().bytes();
            if (!batch.isEmpty() && bytes + size > MAX_BYTES) {
                break;
            }
            bytes += size;
            Entry next = waiting.remove();
            next.giveUpNanos = Math.min(next.giveUpNanos, now + timeoutNanos);
            batch.add(next);
        }
        return batch;
    }

    /** Queues the entry for a worker. Nothing is sent here. */
    private void send(Entry entry, long dueNanos) {
        entry.dueNanos = dueNanos;
        waiting.add(entry);
        if (waiting.peek() == entry) {
            notifyAll();
        }
    }

    /** The entry has another operation to send. */
    synchronized void sendNext(Entry entry) {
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

    /** Ends an entry's flight, whether it was written or skipped, and lets the next one with its name begin. */
    synchronized void done(Entry entry) {
        inFlight--;
        bytesInFlight -= entry.write.entry().bytes();
        if (entry.follower == null) {
            last.remove(entry.name);
        } else {
            send(entry.follower, now());
        }
        // Waking the reader for every single entry would cost too much, so it waits until an eighth of the limit is
        // free. When none is left in flight, the workers may have to end.
        if (inFlight == 0 || (isWaitingForRoom && inFlight <= allowed - allowed / 8)) {
            notifyAll();
        }
    }

    /** Adapts the number of entries in flight after each batch. */
    synchronized void adapt(boolean isOverloaded) {
        allowed = isOverloaded ? Math.max(1, allowed / 2) : Math.min(maxInFlight, allowed + 1 + allowed / 16);
    }

    /** Stops the queue. It takes no lock, so that Ctrl-C always works. */
    void stop() {
        isStopped = true;
    }
}
