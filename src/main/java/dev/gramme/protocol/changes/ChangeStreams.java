package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for change streams at one node. The owners of a changed key send a notice to its shard's publisher,
 * and keep it in their outboxes until that is confirmed. Pages are stored in strong keys, so that clients can read them
 * at any node.
 *
 * <p>This class keeps these objects for each shard, creates them on demand, and routes messages to them:
 *
 * <ul>
 *   <li>a {@link Publisher}, if owners send their notices to this node;
 *   <li>a {@link HeadWatch}, which waits for new pages on behalf of the clients that {@link #read} here;
 *   <li>a {@link Barrier}, while a request waits for earlier writes to be published.
 * </ul>
 *
 * <p>When a stream ends, this class also closes each shard with a final, empty page. Not thread-safe.
 */
public final class ChangeStreams {
    public static final int MAX_LIMIT = Page.MAX_ENTRIES;

    /** The most notices that wait here, of all shards together. Further ones stay in their owners' outboxes. */
    static final int MAX_NOTICES = 65_536;

    /** The most readers that wait for one shard. */
    static final int MAX_WAITING_READERS = 16_384;

    /** The most reads in progress, each of which holds a page and its values. Further readers wait for their turn. */
    static final int MAX_READS = 32;

    /** The budget for the pages that are being published in histories. The heads that are being read have as much. */
    static final int BASE_PAGE_BYTES_IN_FLIGHT = 24 << 20;

    /** The budget for the heads that are kept for further readers. */
    static final int BASE_CACHED_BYTES = 8 << 20;

    private static final int END_CHECK_MILLIS = 10_000;

    /** How long a request waits for earlier writes to be published; across data centres, some round trips more. */
    private static final int CATCH_UP_MILLIS = 2_000;

    private static final int CATCH_UP_ROUND_TRIPS = 20;

    /** How long one attempt to close a shard waits for earlier writes. All its partitions may need exchanges. */
    private static final int CLOSE_MILLIS = 3_600_000;

    /** Shards that a node closes at once although no request needs them. */
    private static final int MAX_CLOSING = 64;

    private static final ChangesOutcome.Failed STOPPING =
            new ChangesOutcome.Failed(Failure.UNAVAILABLE, "the node is stopping");

    /** Port: the node, as it is now. */
    public interface Node {
        ClusterView view();

        Catalogue buckets();

        /** Catches up with the buckets of the other members, and says whether a majority has the same ones. */
        void compareBuckets(Consumer<Boolean> then);

        Now now();

        /** Sends a message, also to this node. It may be lost. */
        void send(NodeId to, Message message);

        default Knobs knobs() {
            return Knobs.USUAL;
        }
    }

    /**
     * The request of a reader.
     *
     * @param limit the most events, up to {@link #MAX_LIMIT}
     * @param waitMillis how long to wait if there are none
     * @param memory is charged for the pages and values that are read for this reader alone
     */
    public record Query(Position from, int limit, int waitMillis, boolean wantsValues, Reservation memory) {
        public Query(Position from, int limit, int waitMillis, boolean wantsValues) {
            this(from, limit, waitMillis, wantsValues, Reservation.UNCOUNTED);
        }
    }

    private final NodeId self;
    private final Node node;
    private final StreamClient requests;
    private final Map<Shard, Publisher> publishers = new LinkedHashMap<>();
    private final Map<Shard, HeadWatch> heads = new LinkedHashMap<>();
    private final Map<Shard, Barrier> barriers = new LinkedHashMap<>();
    private final Set<Shard> closing = new LinkedHashSet<>();
    /** The shards that this node has closed. It need not close them again, nor delete their heads. */
    private final Set<Shard> closed = new LinkedHashSet<>();

    private final Queue<Runnable> nextReads = new ArrayDeque<>();
    private final ByteBudget pagesInProgress;
    private final ByteBudget headReads;
    private final ByteBudget cachedHeads;
    private int reads;
    private boolean isBeginningReads;
    /** The number of changed keys that owners have sent, and that have no answer yet. */
    private int notices;

    private boolean isStopping;

    /** @param bootId a name that is unique to this process, from which ids and idempotency keys are derived */
    public ChangeStreams(NodeId self, Node node, LocalClient client, String bootId, long heapBytes) {
        this.self = self;
        this.node = node;
        this.requests = new StreamClient(node, client, bootId);
        this.pagesInProgress = new ByteBudget(ByteBudget.scaled(BASE_PAGE_BYTES_IN_FLIGHT, heapBytes));
        this.headReads = new ByteBudget(ByteBudget.scaled(BASE_PAGE_BYTES_IN_FLIGHT, heapBytes));
        this.cachedHeads = new ByteBudget(ByteBudget.scaled(BASE_CACHED_BYTES, heapBytes));
    }

    /** Begins to look for streams that have ended. */
    public void begin() {
        requests.after(END_CHECK_MILLIS, () -> {
            closeEndedShards();
            forgetShards();
            begin();
        });
    }

    public void received(NodeId from, ShardMessage message) {
        switch (message) {
            case ShardMessage.Changed changed -> publish(from, changed);
            case ShardMessage.Watch watch -> {
                if (publisher(watch.shard()) instanceof Publisher publisher) {
                    publisher.watch(from, watch.page());
                }
            }
            case ShardMessage.Published published -> {
                if (heads.get(published.shard()) instanceof HeadWatch head) {
                    head.readAgain();
                }
            }
            case ShardMessage.Flushed flushed -> {
                if (barriers.get(flushed.shard()) instanceof Barrier barrier) {
                    barrier.answered(from, flushed);
                }
            }
            case ShardMessage.Pace pace ->
                throw new IllegalArgumentException("only a data plane handles this message: " + pace);
            case ShardMessage.Flush flush ->
                throw new IllegalArgumentException("only a data plane handles this message: " + flush);
        }
    }

    /**
     * Hands an owner's notices to the shard's publisher. The answer {@code INCOMPLETE} makes the owner send them again
     * later.
     */
    private void publish(NodeId from, ShardMessage.Changed changed) {
        Consumer<Boolean> answer = isPublished -> node.send(
                from,
                new Message.ReplicaPutReply(changed.id(), isPublished ? ReplicaStatus.OK : ReplicaStatus.INCOMPLETE));
        Publisher publisher = publisher(changed.shard());
        int count = changed.keys().size();
        if (publisher == null || publisher.isFull() || notices + count > MAX_NOTICES) {
            answer.accept(false);
        } else {
            notices += count;
            publisher.changed(from, changed, answer.andThen(answered -> notices -= count));
        }
    }

    /** Returns null if this node knows no such shard. */
    private @Nullable ChangeStream streamOf(Shard shard) {
        BucketProperties bucket = node.buckets().get(shard.bucket());
        ChangeStream stream = bucket == null ? null : bucket.streamWith(shard.stream());
        return stream != null && shard.number() < stream.shards() ? stream : null;
    }

    private @Nullable Publisher publisher(Shard shard) {
        ChangeStream stream = streamOf(shard);
        return stream == null
                ? null
                : publishers.computeIfAbsent(
                        shard,
                        first -> new Publisher(
                                shard, stream.isHistory(), requests, new PageReservation(pagesInProgress)));
    }

    private boolean hasEnded(Shard shard) {
        return node.buckets().get(shard.bucket()) instanceof BucketProperties bucket && bucket.hasEnded(shard.stream());
    }

    private void closeEndedShards() {
        for (BucketProperties bucket : node.buckets().list(Catalogue.Kind.WITH_ENDED_STREAMS)) {
            for (EndedStream ended : bucket.endedStreams()) {
                for (Shard shard : Shard.allOf(bucket.bucket(), ended.stream())) {
                    if (closing.size() < MAX_CLOSING
                            && !closed.contains(shard)
                            && self.equals(shard.publisher(node.view()))) {
                        close(shard);
                    }
                }
            }
        }
    }

    /** Adds the last page to a shard whose stream has ended, behind all writes so far. Any node may do that. */
    private void close(Shard shard) {
        if (!closing.add(shard)) {
            return;
        }
        catchUp(shard, CLOSE_MILLIS, isCaughtUp -> {
            if (isCaughtUp && publisher(shard) instanceof Publisher publisher) {
                publisher.close(isClosed -> closeEnded(shard, isClosed));
            } else {
                closeEnded(shard, /* isClosed= */ false);
            }
        });
    }

    private void closeEnded(Shard shard, boolean isClosed) {
        closing.remove(shard);
        if (isClosed) {
            closed.add(shard);
            if (heads.get(shard) instanceof HeadWatch head) {
                head.readAgain();
            }
        }
    }

    /**
     * Waits until all writes acknowledged so far are published. {@code then} is told false if the time is up, or the
     * shard is unknown.
     */
    private void catchUp(Shard shard, int millis, Consumer<Boolean> then) {
        if (streamOf(shard) instanceof ChangeStream stream) {
            barriers.computeIfAbsent(shard, first -> new Barrier(shard, stream, requests, () -> barriers.remove(shard)))
                    .await(millis, then);
        } else {
            then.accept(false);
        }
    }

    /** Drops the publishers of streams that can no longer be read, and deletes the heads that would not expire. */
    private void forgetShards() {
        for (Shard shard : List.copyOf(publishers.keySet())) {
            if (streamOf(shard) == null) {
                publishers.remove(shard);
                // The head of a closed shard expires by itself. Any other would stay forever, so delete it.
                if (!closed.remove(shard)) {
                    deleteHead(shard);
                }
            }
        }
    }

    /**
     * Deletes the head after a pause, in which the other nodes can learn that the stream is gone. A publisher that had
     * not learned it would find no head, and begin again with the first page.
     */
    private void deleteHead(Shard shard) {
        requests.after(
                END_CHECK_MILLIS,
                () -> requests.put(
                        shard.head(), Content.delete(), TimeToLive.UNLIMITED, Preconditions.NONE, any -> {}));
    }

    /** Finds the events from a position on, and waits for some if there are none yet. */
    public void read(Query query, Consumer<ChangesOutcome> then) {
        awaitPage(query.from().shard(), query.from(), query.waitMillis(), then, head -> {
            Consumer<ChangesOutcome> ended = then.andThen(any -> {
                reads--;
                beginReads();
            });
            nextReads.add(new PageRead(requests, query, head, ended)::advance);
            beginReads();
        });
    }

    /**
     * Starts waiting reads while there is room. A read may end at once and call this method again, which would overflow
     * the stack if many readers wait. So only the outermost call starts any.
     */
    private void beginReads() {
        if (!isBeginningReads) {
            isBeginningReads = true;
            while (reads < MAX_READS && !nextReads.isEmpty()) {
                reads++;
                nextReads.remove().run();
            }
            isBeginningReads = false;
        }
    }

    /**
     * Finds the position behind all writes that have been acknowledged so far, and behind the last page if the stream
     * has ended. If the stream lags, it settles for an earlier position, which repeats writes but skips none.
     */
    public void end(Shard shard, Consumer<ChangesOutcome> then) {
        int millis =
                CATCH_UP_MILLIS + CATCH_UP_ROUND_TRIPS * node.view().sites().roundTripMillis();
        if (hasEnded(shard)) {
            awaitLastPage(shard, /* from= */ null, requests.nowNanos() + millis * EventContext.NANOS_PER_MILLI, then);
        } else {
            catchUp(
                    shard,
                    millis,
                    any -> awaitPage(
                            shard,
                            /* from= */ null,
                            /* waitMillis= */ 0,
                            then,
                            head -> then.accept(behind(shard, head))));
        }
    }

    private void awaitLastPage(Shard shard, @Nullable Position from, long endNanos, Consumer<ChangesOutcome> then) {
        int leftMillis = (int) Math.max(0, (endNanos - requests.nowNanos()) / EventContext.NANOS_PER_MILLI);
        awaitPage(shard, from, leftMillis, then, head -> {
            ChangesOutcome.Found found = behind(shard, head);
            if (found.isEnd() || leftMillis == 0) {
                then.accept(found);
            } else {
                awaitLastPage(shard, found.next(), endNanos, then);
            }
        });
    }

    private static ChangesOutcome.Found behind(Shard shard, HeadWatch head) {
        return new ChangesOutcome.Found(
                List.of(), head.last().behind(shard), head.last().link().isLast());
    }

    /** Finds the oldest position at which a reader may begin, which is before the pages of the last day. */
    public void start(Shard shard, Reservation memory, Consumer<ChangesOutcome> then) {
        awaitPage(
                shard,
                /* from= */ null,
                /* waitMillis= */ 0,
                then,
                head -> search(head, head.last().link().first(), head.last().behind(shard), memory, then));
    }

    /**
     * A binary search for the oldest page of the last day, which lies between the page {@code low} and that of {@code
     * high}, inclusive. A page with the number 0 is one that has expired.
     */
    private void search(HeadWatch head, long low, Position high, Reservation memory, Consumer<ChangesOutcome> then) {
        if (low == high.page()) {
            then.accept(new ChangesOutcome.Found(List.of(), high, head.endsAt(high)));
            return;
        }
        long middle = (low + high.page()) / 2;
        Reservation ofPage = memory.part();
        head.page(middle, ofPage, then, page -> {
            ofPage.release();
            if (page.number() != 0 && node.now().wallMillis() - page.wallMillis() <= Page.KEPT_SECONDS * 1_000L) {
                search(
                        head,
                        low,
                        new Position(
                                high.shard(),
                                middle,
                                /* index= */ 0,
                                page.link().previous()),
                        memory,
                        then);
            } else {
                search(head, middle + 1, high, memory, then);
            }
        });
    }

    /**
     * Passes the shard's {@link HeadWatch} to {@code then} once the page of {@code from} exists, or the wait is over.
     * Exactly one of the two callbacks is called.
     *
     * @param from null to wait only for a fresh read of the head
     * @param otherwise receives the failure if the shard is unknown or can't be read
     */
    private void awaitPage(
            Shard shard,
            @Nullable Position from,
            int waitMillis,
            Consumer<ChangesOutcome> otherwise,
            Consumer<HeadWatch> then) {
        if (isStopping) {
            otherwise.accept(STOPPING);
        } else if (streamOf(shard) == null) {
            lookFor(shard, otherwise, () -> awaitPage(shard, from, waitMillis, otherwise, then));
        } else {
            HeadWatch head = heads.computeIfAbsent(
                    shard,
                    first -> new HeadWatch(
                            shard,
                            requests,
                            new PageReservation(headReads),
                            cachedHeads.newShare(),
                            () -> closeIfEnded(shard),
                            () -> heads.remove(shard)));
            if (head.readers() < MAX_WAITING_READERS) {
                head.await(from, waitMillis, otherwise, () -> then.accept(head));
            } else {
                otherwise.accept(new ChangesOutcome.Failed(Failure.OVERLOADED, "too many readers wait at this node"));
            }
        }
    }

    /**
     * A reader has found the shard open. If its stream has ended, close it now, or the reader would wait for the next
     * periodic check.
     */
    private void closeIfEnded(Shard shard) {
        if (hasEnded(shard)) {
            close(shard);
        }
    }

    /**
     * Handles a position in a stream that this node does not know. The node may have lost its disk or been away, and
     * would then wrongly tell the reader that the stream is gone. So it first compares its buckets with the others'.
     * That is conclusive if a majority has the same buckets, or if they list the stream as ended.
     */
    private void lookFor(Shard shard, Consumer<ChangesOutcome> otherwise, Runnable ifFound) {
        node.compareBuckets(isMajority -> {
            if (streamOf(shard) != null) {
                ifFound.run();
            } else if (isMajority || hasEnded(shard)) {
                otherwise.accept(
                        new ChangesOutcome.Gone("the position is not of the present stream of " + shard.bucket()));
            } else {
                otherwise.accept(new ChangesOutcome.Failed(
                        Failure.UNAVAILABLE,
                        "this node has not heard of the position's stream, and can't reach a majority of the members"));
            }
        });
    }

    /** Sends all readers to other nodes. The publishers go on. */
    public void stopReaders() {
        isStopping = true;
        heads.values().forEach(head -> head.fail(STOPPING));
    }
}
