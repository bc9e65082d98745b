package dev.gramme.protocol.changes;

import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the readers at this node wait for new events of one shard (long polling).
 *
 * <p>This class reads the head once for all readers, and caches it. After each read it asks the {@link Publisher} to
 * say when there is a new one. That message may be lost, so the head is also read every two seconds.
 */
final class HeadWatch {
    private static final int TICK_MILLIS = 100;
    private static final long POLL_NANOS = 2_000 * EventContext.NANOS_PER_MILLI;

    /** Readers that have got a page come back for the next one, which is read meanwhile. */
    private static final long READ_AHEAD_NANOS = 100 * EventContext.NANOS_PER_MILLI;

    /**
     * @param from null if the reader only wants the present head
     * @param reads the value of {@code begunReads} when the reader came. Unless its page exists, it is served only
     *     after a later read has ended. -1 if it needs no such read
     */
    private record Reader(
            @Nullable Position from, long endNanos, long reads, Runnable then, Consumer<ChangesOutcome> otherwise) {}

    private final Shard shard;
    private final StreamClient requests;
    private final PageReservation readMemory;
    private final ByteBudget.Share cacheMemory;
    private final Runnable onOpen;
    private final Runnable onIdle;

    /** The likely size of a changed key's value, which {@link PageRead} keeps here between requests; 0 at first. */
    long valueBytes;

    private List<Reader> readers = new ArrayList<>();
    private Page head = Page.NONE;

    /** False if there was no memory to keep the entries of the head. */
    private boolean hasEntries = true;

    /** Counts the reads of the head. One is in flight while this differs from {@link #endedReads}. */
    private long begunReads;

    private long endedReads;
    /** When the head was last read. */
    private long readNanos;
    /** When a reader was last served. */
    private long servedNanos;
    /** Whether the head must be read again, because something has called for that since the last read began. */
    private boolean isOutdated = true;

    /**
     * @param readMemory is held while the head is being read
     * @param cacheMemory is held while its entries are cached
     * @param onOpen runs after each read that finds the shard not closed. When a stream is turned off, each shard is
     *     closed by a final, empty page
     * @param onIdle runs when nobody has read for a while; no reader may wait here afterwards
     */
    HeadWatch(
            Shard shard,
            StreamClient requests,
            PageReservation readMemory,
            ByteBudget.Share cacheMemory,
            Runnable onOpen,
            Runnable onIdle) {
        this.shard = shard;
        this.requests = requests;
        this.readMemory = readMemory;
        this.cacheMemory = cacheMemory;
        this.onOpen = onOpen;
        this.onIdle = onIdle;
        this.readNanos = requests.nowNanos();
        this.servedNanos = readNanos;
        requests.after(TICK_MILLIS, this::tick);
    }

    int readers() {
        return readers.size();
    }

    /** Returns the head, possibly without its entries. */
    Page last() {
        return head;
    }

    /** Whether the shard is closed, and this is the position behind its last page. */
    boolean endsAt(Position position) {
        return head.link().isLast() && position.equals(head.behind(shard));
    }

    /** Whether the reader need not wait: the page of its position exists, or the shard has ended there. */
    private boolean canServe(@Nullable Position from) {
        return from != null && (from.page() <= head.number() || endsAt(from));
    }

    /** Finds a page up to the latest one; {@link Page#NONE} if it has expired. */
    void page(long number, Reservation memory, Consumer<ChangesOutcome> otherwise, Consumer<Page> then) {
        if (number != head.number()) {
            readCopy(number, memory, otherwise, then);
        } else if (hasEntries) {
            then.accept(head);
        } else {
            // The cache had no room for the head's entries, and the publisher may not have copied that page to its own
            // key yet. So read the head again, and use the copy only if the head has moved on meanwhile.
            requests.get(shard.head(), memory, otherwise, read -> {
                Page present = Page.in(read);
                if (present.number() == number) {
                    then.accept(present);
                } else {
                    readCopy(number, memory, otherwise, then);
                }
            });
        }
    }

    private void readCopy(long number, Reservation memory, Consumer<ChangesOutcome> otherwise, Consumer<Page> then) {
        requests.get(shard.page(number), memory, otherwise, read -> then.accept(Page.in(read)));
    }

    /**
     * Runs {@code then} as soon as the page of the position exists. A reader directly behind the head waits for at most
     * {@code waitMillis}. Any other, also one with a null position, waits only until the head has been read again. So
     * {@code then} may run although there is no new page.
     *
     * @param otherwise is called instead if the head can't be read, or the node stops
     */
    void await(@Nullable Position from, int waitMillis, Consumer<ChangesOutcome> otherwise, Runnable then) {
        if (canServe(from)) {
            servedNanos = requests.nowNanos();
            then.run();
            return;
        }
        // The cached head may be stale, so read it again before answering. The exception is a reader that waits for the
        // very next page, of which the publisher will tell this node.
        boolean needsRead = waitMillis == 0 || !head.behind(shard).equals(from) || isOutdated;
        long endNanos = requests.nowNanos() + waitMillis * EventContext.NANOS_PER_MILLI;
        readers.add(new Reader(from, endNanos, needsRead ? begunReads : -1, then, otherwise));
        if (needsRead) {
            readAgain();
        }
    }

    /** Reads the head as soon as a reader waits or is expected back, and no other read is in flight. */
    void readAgain() {
        isOutdated = true;
        if (begunReads == endedReads && (!readers.isEmpty() || requests.nowNanos() - servedNanos < READ_AHEAD_NANOS)) {
            isOutdated = false;
            begunReads++;
            readMemory.reserve(() -> requests.get(shard.head(), this::readFailed, read -> found(Page.in(read))));
        }
    }

    private void found(Page present) {
        long sizeBytes = Page.sizeBytes(present.entries());
        readMemory.resize(sizeBytes);
        readMemory.release();
        head = present;
        hasEntries = true;
        endedReads = begunReads;
        readNanos = requests.nowNanos();
        // The publisher tells a watcher only once, so ask again after each read.
        if (shard.publisher(requests.node.view()) instanceof NodeId publisher) {
            requests.node.send(publisher, new ShardMessage.Watch(shard, head.number()));
        }
        if (!head.link().isLast()) {
            onOpen.run();
        }
        if (isOutdated) {
            readAgain();
        }
        serveReaders();
        // The cache may have no room for the entries. Find that out only now, so that the readers above could still use
        // them.
        if (!cacheMemory.tryResize(sizeBytes)) {
            cacheMemory.release();
            head = present.withoutEntries();
            hasEntries = false;
        }
    }

    private void readFailed(ChangesOutcome why) {
        readMemory.release();
        fail(why);
    }

    /**
     * Ends all waits. The cached head may be stale by now, so it is read again for the next reader that has to wait.
     */
    void fail(ChangesOutcome why) {
        endedReads = begunReads;
        isOutdated = true;
        takeReaders().forEach(reader -> reader.otherwise.accept(why));
    }

    private void serveReaders() {
        long nowNanos = requests.nowNanos();
        for (Reader reader : takeReaders()) {
            // A wait is over at its deadline, and at once for a reader that is not directly behind the head.
            boolean isOver =
                    nowNanos - reader.endNanos >= 0 || !head.behind(shard).equals(reader.from);
            if (canServe(reader.from) || (isOver && endedReads > reader.reads)) {
                servedNanos = nowNanos;
                reader.then.run();
            } else {
                readers.add(reader);
            }
        }
    }

    private List<Reader> takeReaders() {
        List<Reader> all = readers;
        readers = new ArrayList<>();
        return all;
    }

    private void tick() {
        serveReaders();
        if (begunReads == endedReads && requests.nowNanos() - readNanos >= POLL_NANOS) {
            if (readers.isEmpty()) {
                cacheMemory.release();
                onIdle.run();
                return;
            }
            readAgain();
        }
        requests.after(TICK_MILLIS, this::tick);
    }
}
