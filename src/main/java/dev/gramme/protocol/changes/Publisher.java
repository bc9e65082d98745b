package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.changes.WaitingKeys.Waiting;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends pages to one shard. The owners of a changed key repeat their notices until it confirms them, and the keys
 * collect in {@link WaitingKeys}.
 *
 * <p>Normally one node publishes a shard, but during failures there may be a <em>rival</em>. A publisher works on one
 * page at a time, in these steps:
 *
 * <ol>
 *   <li><b>Begin.</b> Take the waiting keys. Read the shard's head and settle it, unless that was done for the last
 *       page.
 *   <li><b>Fill.</b> In a stream of keys, the entries are just the names. In a history, read each key's unsent changes
 *       ({@link PageFill}).
 *   <li><b>Append.</b> Replace the head by the new page, on the condition that it has not changed. If a rival publisher
 *       was faster, begin again.
 *   <li><b>Settle.</b> Copy the page to a key of its own, and trim the keys.
 * </ol>
 *
 * <p>A page must be settled before the next is filled. Otherwise it would be lost when the head is replaced, and its
 * changes would be read and published again. When the stream is turned off, an empty <em>last</em> page closes the
 * shard.
 */
final class Publisher {
    /** A page begins no sooner after the last one began, unless it is full. Larger pages cost less for each change. */
    private static final int PAGE_MILLIS = 40;

    /** How soon to try again while all waiting keys still wait for the notices of their other owners. */
    private static final int RECHECK_MILLIS = 5;

    private static final int PAGE_SECONDS = Page.KEPT_SECONDS + Page.GRACE_SECONDS;

    /**
     * How often owners are told that their notices still wait here. It is well below their timeout, after which they
     * would send them again.
     */
    private static final long REPORT_NANOS = 500 * EventContext.NANOS_PER_MILLI;

    private static final Knob PAGE_ENTRIES = new Knob("entries of a stream's page", Page.MAX_ENTRIES, 2);

    private static final int MAX_WAITING_KEYS = 8 * Page.MAX_ENTRIES;

    /**
     * A head whose page is copied, and whose changes are trimmed.
     *
     * @param dot the version of the head, on which the next append is conditional; null if the shard has no page yet
     * @param hasLostPages whether the head had later pages, and has gone back to this one because its owners lost data
     */
    private record Settled(@Nullable Dot dot, long number, Page.Link link, boolean hasLostPages) {}

    private final Shard shard;
    /** False for a stream of keys. */
    private final boolean isHistory;

    private final StreamClient requests;
    private final PageReservation memory;
    private final Backpressure backpressure;
    private final WaitingKeys waiting = new WaitingKeys();

    /** The nodes whose readers wait for the next page. */
    private final SortedSet<NodeId> watchers = new TreeSet<>();

    /**
     * The nodes that were told at once of a page that they lacked. Each is told only once until the next page: if the
     * head has gone back, it would never find that page, and would ask again without end.
     */
    private final SortedSet<NodeId> reminded = new TreeSet<>();

    /** The keys of the page in progress. */
    private List<Waiting> taken = List.of();

    /**
     * The changes up to which keys have been trimmed, while other trims of the same page have yet to succeed. The next
     * attempt skips them, or a busy node would admit the same first few each time. Only for lookups.
     */
    private final Map<Key, Dot> trimmed = new HashMap<>();

    /** The callers that wait for the last page. */
    private final Queue<Consumer<Boolean>> closers = new ArrayDeque<>();

    /** Null while the head must be read, or is being replaced. */
    private @Nullable Settled head;

    /**
     * The view of the cluster in which the head was read last. After a change, a rival may have added pages, and the
     * head may have gone back to the version that this node knows. The next append would then succeed without noticing
     * the loss, so the head is read again.
     */
    private @Nullable ClusterView headView;

    /** The number of the last page that this publisher has appended; 0 if there is none. */
    private long lastPublished;

    private long beganNanos;
    private long reportedNanos;
    /**
     * Whether a page is in progress or {@link #next} is scheduled. Every page must finish through {@link #end}, which
     * schedules it; otherwise the shard stalls.
     */
    private boolean isRunning;

    /** Whether the page in progress has left changes for the next one. */
    private boolean isPageFull;

    /**
     * Whether several keys compete for room in the page. Only that calls for throttling the whole shard, because the
     * writers of a single busy key are held back at that key.
     */
    private boolean isContended;

    /** How many entries the page in progress has added to the shard. */
    private int published;

    /** Whether the page in progress is the last one. */
    private boolean isClosing;

    Publisher(Shard shard, boolean isHistory, StreamClient requests, PageReservation memory) {
        this.shard = shard;
        this.isHistory = isHistory;
        this.requests = requests;
        this.memory = memory;
        this.backpressure = new Backpressure(shard, requests.node);
        this.reportedNanos = requests.nowNanos();
    }

    /** Whether further keys must stay in the outboxes of their owners. */
    boolean isFull() {
        return waiting.size() >= MAX_WAITING_KEYS;
    }

    private int pageEntries() {
        return requests.node.knobs().of(PAGE_ENTRIES);
    }

    /** @param answer is told once whether all keys are in pages */
    void changed(NodeId from, ShardMessage.Changed changed, Consumer<Boolean> answer) {
        waiting.add(from, changed, answer, () -> reportProgress(from, changed.id()), requests.nowNanos());
        if (!isRunning) {
            next();
        }
    }

    /**
     * Adds the last page, after the keys that wait.
     *
     * @param then is told whether the shard has it
     */
    void close(Consumer<Boolean> then) {
        closers.add(then);
        if (!isRunning) {
            next();
        }
    }

    /** Tells a node when there is a page after {@code page}, the latest one that it has read. */
    void watch(NodeId from, long page) {
        if (lastPublished > page && reminded.add(from)) {
            requests.node.send(from, new ShardMessage.Published(shard));
        } else {
            watchers.add(from);
        }
    }

    private void reportProgress(NodeId owner, long id) {
        requests.node.send(owner, new Message.Progress(id));
    }

    /**
     * Begins the next page, or the closing one if no key waits, or goes idle. Keys may wait and yet not be taken,
     * because {@link WaitingKeys} holds them briefly for the notices of their other owners.
     */
    private void next() {
        Invariants.check(taken.isEmpty(), "a page begins only after the keys of the last one have their answers");
        isPageFull = false;
        isContended = false;
        published = 0;
        isRunning = waiting.size() > 0 || !closers.isEmpty();
        beganNanos = requests.nowNanos();
        taken = waiting.take(pageEntries(), requests.node.view(), beganNanos);
        if (!taken.isEmpty()) {
            beginWithMemory();
        } else if (waiting.size() > 0) {
            requests.after(RECHECK_MILLIS, this::next);
        } else if (isRunning) {
            // No key waits, so only a caller of close() is left. Any node may close the shard, so the head is read
            // afresh, which shows whether another one has.
            isClosing = true;
            head = null;
            beginWithMemory();
        }
    }

    /** A page of keys holds no more than its notices, which have their own bound. */
    private void beginWithMemory() {
        if (isHistory) {
            memory.reserve(this::begin);
        } else {
            begin();
        }
    }

    private void begin() {
        if (head != null && Objects.equals(headView, requests.node.view())) {
            fill(head);
            return;
        }
        head = null;
        headView = requests.node.view();
        requests.get(shard.head(), failed -> fail(), read -> {
            Page page = Page.in(read);
            if (read.visible().latestValue() instanceof Version found) {
                settle(page, () -> lookForLostPages(found.dot(), page));
            } else {
                lookForLostPages(/* dot= */ null, page);
            }
        });
    }

    /**
     * Checks whether the head has gone back, which a copy of the next page shows. That page may also be a rival's. Then
     * the head has changed, and the write of the next page fails.
     */
    private void lookForLostPages(@Nullable Dot dot, Page page) {
        requests.get(shard.page(page.number() + 1), failed -> fail(), read -> {
            Page later = Page.in(read);
            // Stamps rise, so a copy with a lower stamp than the head's is left over from an earlier loss, which has
            // been dealt with.
            boolean hasLostPages =
                    later.number() != 0 && later.link().stamp() >= page.link().stamp();
            head = new Settled(dot, page.number(), page.link(), hasLostPages);
            fill(head);
        });
    }

    /**
     * Copies the page to its own key and trims its keys. Both can be repeated, so a successor can finish them. The
     * closing page needs neither: it is empty, and stays in the head.
     */
    private void settle(Page page, Runnable then) {
        if (page.link().isLast()) {
            then.run();
            return;
        }
        requests.put(shard.page(page.number()), page.encode(), PAGE_SECONDS, Preconditions.NONE, outcome -> {
            if (outcome instanceof PutOutcome.Written) {
                trim(page.entries(), then);
            } else {
                fail();
            }
        });
    }

    private void trim(List<Page.Entry> entries, Runnable then) {
        Map<Key, Dot> untrimmed = new LinkedHashMap<>();
        for (Page.Entry entry : entries) {
            if (entry.change() instanceof ValueChange change) {
                untrimmed.put(entry.key(), change.id());
            }
        }
        // A rival may have replaced the page since the last attempt.
        trimmed.entrySet().retainAll(untrimmed.entrySet());
        untrimmed.keySet().removeIf(trimmed::containsKey);
        List<Key> keys = List.copyOf(untrimmed.keySet());
        StreamClient.forEach(
                keys.size(),
                /* likelyBytes= */ 0,
                (i, ended) -> requests.trim(keys.get(i), new Action.Trim(untrimmed.get(keys.get(i))), outcome -> {
                    if (outcome instanceof PutOutcome.Written) {
                        trimmed.put(keys.get(i), Objects.requireNonNull(untrimmed.remove(keys.get(i))));
                    }
                    ended.accept(0);
                }),
                begun -> {
                    if (untrimmed.isEmpty()) {
                        trimmed.clear();
                        then.run();
                    } else {
                        fail();
                    }
                });
    }

    private void fill(Settled before) {
        if (isClosing) {
            if (before.link.isLast()) {
                end(/* isPublished= */ true);
            } else {
                append(before, List.of());
            }
            return;
        }
        if (isHistory) {
            new PageFill(taken, pageEntries(), requests, page -> filled(before, page)).advance();
        } else {
            publish(
                    before,
                    taken.stream()
                            .map(each -> new Page.Entry(each.key, /* change= */ null))
                            .toList());
        }
    }

    /** Keeps as {@link #taken} only the keys whose noticed changes are all in this page, and puts the others back. */
    private void filled(Settled before, PageFill.Result page) {
        // A page may be empty only because its reads have failed. Its size then says nothing about the next page, so
        // keep the estimate.
        if (!page.entries().isEmpty()) {
            memory.resize(Page.sizeBytes(page.entries()));
        }
        taken = page.finished();
        page.unfinished().forEach(waiting::putBack);
        page.unread().reversed().forEach(waiting::putBackFirst);
        isContended = !page.unread().isEmpty() || page.unfinished().size() > 1;
        isPageFull = isContended || !page.unfinished().isEmpty();
        publish(before, page.entries());
    }

    private void publish(Settled before, List<Page.Entry> entries) {
        if (entries.isEmpty()) {
            end(/* isPublished= */ true);
        } else if (isSuperseded()) {
            // This stream is no longer the bucket's latest, so the changes that were read may belong to the next one.
            // Publishing and trimming them here would take them from that stream, so leave them alone.
            fail();
        } else if (before.link.isLast()) {
            // The shard is closed. These writes were not acknowledged before its end, so they are dropped unpublished.
            trim(entries, () -> end(/* isPublished= */ true));
        } else {
            append(before, entries);
        }
    }

    /** Whether this shard's stream is no longer the bucket's latest one. */
    private boolean isSuperseded() {
        BucketProperties bucket = requests.node.buckets().get(shard.bucket());
        return bucket == null
                || !(bucket.latestStream() instanceof ChangeStream latest)
                || latest.id() != shard.stream();
    }

    private Page.Link linkTo(Settled before, long wallMillis) {
        long stamp = before.link.nextStamp(wallMillis, requests.nextId());
        // If pages were lost, a reader that continued from an earlier page would skip their events unnoticed. So the
        // new page names itself as its predecessor, and all earlier positions become invalid.
        return before.hasLostPages
                ? new Page.Link(stamp, stamp, before.number + 1, isClosing)
                : new Page.Link(stamp, before.link.stamp(), before.link.first(), isClosing);
    }

    private void append(Settled before, List<Page.Entry> entries) {
        Invariants.check(before.equals(head), "a page follows the head that was settled last");
        Invariants.check(!before.link.isLast(), "no page follows the last one of a stream");
        long wallMillis = requests.node.now().wallMillis();
        long sinceMillis = isHistory
                ? 0
                : taken.stream().mapToLong(Waiting::sinceMillis).min().orElse(0);
        Page page = new Page(before.number + 1, wallMillis, entries, linkTo(before, wallMillis), sinceMillis);
        head = null;
        // The head of an open shard must outlast any quiet time, or the next page would be number 1 again. That of a
        // closed one gets no successor, and expires with the other pages.
        int seconds = isClosing ? PAGE_SECONDS : TimeToLive.UNLIMITED;
        requests.put(shard.head(), page.encode(), seconds, Preconditions.replacing(before.dot), outcome -> {
            if (outcome instanceof PutOutcome.Written written) {
                appended(page, written.dot());
            } else if (outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.CONDITION_FAILED) {
                // A rival has replaced the head since it was read. Read it again, and settle the rival's page before
                // filling this one anew.
                begin();
            } else {
                fail();
            }
        });
    }

    private void appended(Page page, Dot headVersion) {
        lastPublished = page.number();
        published = page.entries().size();
        watchers.forEach(watcher -> requests.node.send(watcher, new ShardMessage.Published(shard)));
        watchers.clear();
        reminded.clear();
        // In a history, the page's changes must still be trimmed from their keys. The owners get their answer only
        // after that: if this node crashes first, their notices make the next publisher finish the trim.
        if (!isHistory) {
            answer(/* isPublished= */ true);
        }
        settle(page, () -> {
            head = new Settled(headVersion, page.number(), page.link(), /* hasLostPages= */ false);
            end(/* isPublished= */ true);
        });
    }

    /** Fails the page and all waiting keys. Their owners send the notices again, maybe to another publisher. */
    private void fail() {
        waiting.failAll();
        end(/* isPublished= */ false);
    }

    private void answer(boolean isPublished) {
        taken.forEach(each -> each.end(isPublished));
        taken = List.of();
    }

    /**
     * Answers the notices of this page, and schedules the next one. A failure also fails the callers of {@link #close}.
     */
    private void end(boolean isPublished) {
        memory.release();
        answer(isPublished);
        if (isClosing || !isPublished) {
            isClosing = false;
            for (int left = closers.size(); left > 0; left--) {
                closers.remove().accept(isPublished);
            }
        }
        long nowNanos = requests.nowNanos();
        long pageMillis = (nowNanos - beganNanos) / EventContext.NANOS_PER_MILLI;
        if (isHistory) {
            backpressure.pageEnded(published, isContended, pageMillis, waiting);
        }
        if (waiting.delayNanos(nowNanos) >= REPORT_NANOS && nowNanos - reportedNanos >= REPORT_NANOS) {
            reportedNanos = nowNanos;
            waiting.reportProgress();
        }
        boolean mayPause = pageMillis < PAGE_MILLIS && !isPageFull && waiting.size() < pageEntries();
        requests.after(mayPause ? (int) (PAGE_MILLIS - pageMillis) : 1, this::next);
    }
}
