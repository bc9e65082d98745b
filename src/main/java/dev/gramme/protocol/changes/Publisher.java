package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Terms;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.changes.WaitingKeys.Waiting;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnsentChanges;
import dev.gramme.protocol.core.ValueChange;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds pages to one shard, one after the other. The package's essay explains the order of the steps. */
final class Publisher {
    /** A page begins no sooner after the last one began, unless it is full. Larger pages cost less for each change. */
    private static final int PAGE_MILLIS = 40;

    private static final int HELD_MILLIS = 5;
    private static final int PAGE_SECONDS = Page.KEPT_SECONDS + Page.GRACE_SECONDS;

    /** A history takes two rounds for each key, so only one page may wait there. */
    private static final int MAX_WAITING_KEYS = 8 * Page.MAX_ENTRIES;

    /**
     * A head whose page is copied, and whose changes are trimmed.
     *
     * @param dot null if the shard has no page yet
     * @param hasLostPages whether the head had later pages, and has gone back
     */
    private record Settled(@Nullable Dot dot, long number, Page.Link link, boolean hasLostPages) {}

    private final Shard shard;
    private final boolean isHistory;
    private final Requests requests;
    private final WaitingKeys waiting = new WaitingKeys();
    private final SortedSet<NodeId> watchers = new TreeSet<>();

    /** The nodes that were found to be behind the last page. If the head has gone back, they would be so forever. */
    private final SortedSet<NodeId> reminded = new TreeSet<>();

    /** The keys of the page in progress. */
    private List<Waiting> taken = List.of();

    /** The callers that wait for the last page. */
    private final Queue<Consumer<Boolean>> closers = new ArrayDeque<>();

    private @Nullable Settled head;

    /** The view in which the head was read last. In any other, a rival may have added pages that are lost by now. */
    private @Nullable ClusterView headView;

    private long lastPublished;
    private long beganNanos;
    private boolean isRunning;

    /** Whether the page in progress is the last one. */
    private boolean isClosing;

    Publisher(Shard shard, boolean isHistory, Requests requests) {
        this.shard = shard;
        this.isHistory = isHistory;
        this.requests = requests;
    }

    /** Whether further keys would wait so long that their owners send them again. */
    boolean isFull() {
        return waiting.size() >= (isHistory ? Page.MAX_ENTRIES : MAX_WAITING_KEYS);
    }

    /** @param answer is told once whether all keys are in pages */
    void changed(NodeId from, List<Key> keys, Consumer<Boolean> answer) {
        waiting.add(from, keys, answer, requests.nowNanos());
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

    void watch(NodeId from, long page) {
        if (lastPublished > page && reminded.add(from)) {
            requests.node.send(from, new ShardMessage.Published(shard));
        } else {
            watchers.add(from);
        }
    }

    private void next() {
        isRunning = waiting.size() > 0 || !closers.isEmpty();
        beganNanos = requests.nowNanos();
        taken = waiting.take(requests.node.view(), beganNanos);
        if (!taken.isEmpty()) {
            begin();
        } else if (waiting.size() > 0) {
            requests.after(HELD_MILLIS, this::next);
        } else if (isRunning) {
            isClosing = true;
            head = null;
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
                lookForLostPages(null, page);
            }
        });
    }

    /** The later page may also be a rival's. Then the head has changed, and the write of the next page fails. */
    private void lookForLostPages(@Nullable Dot dot, Page page) {
        requests.get(shard.page(page.number() + 1), failed -> fail(), read -> {
            Page later = Page.in(read);
            // A copy with a lower stamp is left from an earlier loss.
            boolean hasLostPages =
                    later.number() != 0 && later.link().stamp() >= page.link().stamp();
            head = new Settled(dot, page.number(), page.link(), hasLostPages);
            fill(head);
        });
    }

    private void settle(Page page, Runnable then) {
        if (page.link().isLast()) {
            then.run();
            return;
        }
        requests.put(shard.page(page.number()), page.encode(), PAGE_SECONDS, Terms.NONE, outcome -> {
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
        List<Key> keys = List.copyOf(untrimmed.keySet());
        Requests.forEach(
                keys.size(),
                0,
                (i, ended) -> requests.trim(keys.get(i), new Action.Trim(untrimmed.get(keys.get(i))), outcome -> {
                    if (outcome instanceof PutOutcome.Written) {
                        untrimmed.remove(keys.get(i));
                    }
                    ended.accept(0);
                }),
                begun -> {
                    if (untrimmed.isEmpty()) {
                        then.run();
                    } else {
                        fail();
                    }
                });
    }

    private void fill(Settled before) {
        if (isClosing) {
            if (before.link.isLast()) {
                end(true);
            } else {
                append(before, List.of());
            }
            return;
        }
        List<Page.Entry> entries = new ArrayList<>();
        if (!isHistory) {
            taken.forEach(each -> entries.add(new Page.Entry(each.key, null)));
            publish(before, entries);
            return;
        }
        List<Waiting> asked = taken;
        List<Waiting> unfinished = new ArrayList<>();
        Requests.forEach(
                asked.size(),
                0,
                (i, ended) -> requests.trim(
                        asked.get(i).key,
                        new Action.Trim(null),
                        outcome -> ended.accept(addChanges(asked.get(i), outcome, entries, unfinished))),
                begun -> {
                    unfinished.addAll(asked.subList(begun, asked.size()));
                    taken = new ArrayList<>(asked);
                    taken.removeAll(unfinished);
                    unfinished.forEach(waiting::putBack);
                    publish(before, entries);
                });
    }

    /** Adds those unsent changes of a key for which the page has room, and returns the size of all that were shown. */
    private static int addChanges(Waiting key, PutOutcome outcome, List<Page.Entry> entries, List<Waiting> unfinished) {
        if (!(outcome instanceof PutOutcome.Written written && written.shown() instanceof Content shown)) {
            key.end(false);
            return 0;
        }
        UnsentChanges.Oldest oldest = UnsentChanges.Oldest.decode(shown.value());
        boolean hasRoom = entries.stream().mapToInt(Page.Entry::sizeBytes).sum() < Page.MAX_BYTES;
        int count = hasRoom ? Math.min(oldest.changes().size(), Page.MAX_ENTRIES - entries.size()) : 0;
        oldest.changes().subList(0, count).forEach(change -> entries.add(new Page.Entry(key.key, change)));
        if (count < oldest.changes().size() || !oldest.areAll()) {
            unfinished.add(key);
        }
        return shown.value().size();
    }

    private void publish(Settled before, List<Page.Entry> entries) {
        if (entries.isEmpty()) {
            end(true);
        } else if (isSuperseded()) {
            // The changes may belong to the next stream.
            fail();
        } else if (before.link.isLast()) {
            // These writes were not acknowledged before the end.
            trim(entries, () -> end(true));
        } else {
            append(before, entries);
        }
    }

    private boolean isSuperseded() {
        BucketProperties bucket = requests.node.buckets().get(shard.bucket());
        return bucket == null
                || !(bucket.latestStream() instanceof ChangeStream latest)
                || latest.id() != shard.stream();
    }

    private Page.Link linkTo(Settled before, long wallMillis) {
        ClusterView view = requests.node.view();
        // Once all members have understood stamps, one that has been down since this node started does so too.
        boolean mayStamp = before.link.stamp() == 0
                ? view.newestFormatOfAll() >= Formats.PAGE_STAMPS
                : view.nodesNotUnderstanding(Formats.PAGE_STAMPS).isEmpty();
        long stamp = mayStamp ? before.link.nextStamp(wallMillis, requests.nextId()) : 0;
        // After a loss, the page follows nothing but itself, so no earlier position leads to it.
        return before.hasLostPages
                ? new Page.Link(stamp, stamp, before.number + 1, isClosing)
                : new Page.Link(stamp, before.link.stamp(), before.link.first(), isClosing);
    }

    private void append(Settled before, List<Page.Entry> entries) {
        long wallMillis = requests.node.now().wallMillis();
        Page page = new Page(before.number + 1, wallMillis, entries, linkTo(before, wallMillis));
        head = null;
        int seconds = isClosing ? PAGE_SECONDS : TimeToLive.UNLIMITED;
        requests.put(shard.head(), page.encode(), seconds, Terms.replacing(before.dot), outcome -> {
            if (outcome instanceof PutOutcome.Written written) {
                lastPublished = page.number();
                watchers.forEach(watcher -> requests.node.send(watcher, new ShardMessage.Published(shard)));
                watchers.clear();
                reminded.clear();
                // In a history the owners keep their notices until the trim, so that a successor finishes it.
                if (!isHistory) {
                    answer(true);
                }
                settle(page, () -> {
                    head = new Settled(written.dot(), page.number(), page.link(), false);
                    end(true);
                });
            } else if (outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.CONDITION_FAILED) {
                begin();
            } else {
                fail();
            }
        });
    }

    /** The owners send their notices again, maybe to another publisher. */
    private void fail() {
        waiting.failAll();
        end(false);
    }

    private void answer(boolean isPublished) {
        taken.forEach(each -> each.end(isPublished));
        taken = List.of();
    }

    private void end(boolean isPublished) {
        answer(isPublished);
        if (isClosing || !isPublished) {
            isClosing = false;
            for (int left = closers.size(); left > 0; left--) {
                closers.remove().accept(isPublished);
            }
        }
        long leftMillis = PAGE_MILLIS - (requests.nowNanos() - beganNanos) / EventContext.NANOS_PER_MILLI;
        requests.after(leftMillis > 0 && waiting.size() < Page.MAX_ENTRIES ? (int) leftMillis : 1, this::next);
    }
}
