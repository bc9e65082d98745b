package dev.gramme.protocol.changes;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.client.FanOut;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.core.client.RetryPolicy;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/**
 * The reads, writes and timers that the publishers and readers of change streams need. This class reaches the hidden
 * strong keys that hold the pages, and the changed keys themselves, as a client of this node would. A method with two
 * callbacks calls {@code otherwise} if it fails.
 */
final class StreamClient {
    /**
     * Publishing a page takes a {@link #trim} of each of its keys. A busy node would refuse at least one of so many
     * requests, and so fail every page, unless they are retried.
     */
    private static final RetryPolicy RETRIES = new RetryPolicy(
            /* maxRetries= */ 8, /* firstPauseMillis= */ 25, /* maxPauseMillis= */ 100, RetryPolicy::isOverload);

    /** Only a full queue is worth waiting for. A reader that is short of memory gets a shorter answer at once. */
    private static final RetryPolicy VALUE_RETRIES = new RetryPolicy(
            /* maxRetries= */ 8,
            /* firstPauseMillis= */ 25,
            /* maxPauseMillis= */ 100,
            outcome -> outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.OVERLOADED);

    final ChangeStreams.Node node;
    private final InternalClient client;
    private final String bootId;
    private long writes;

    /** @param bootId a name that is unique to this process, from which ids and idempotency keys are derived */
    StreamClient(ChangeStreams.Node node, LocalClient client, String bootId) {
        this.node = node;
        this.client = new InternalClient(client);
        this.bootId = bootId;
    }

    /** Returns a number that no other call is likely to return, in this process or another. */
    long nextId() {
        return ByteBuffer.wrap(Bytes.utf8(bootId + '/' + ++writes).sha256().array())
                .getLong();
    }

    long nowNanos() {
        return node.now().nanos();
    }

    void after(int millis, Runnable then) {
        client.after(millis, now -> then.run());
    }

    /** Reads a key from a majority of its owners. */
    void get(Key key, Consumer<ChangesOutcome> otherwise, Consumer<GetOutcome.Read> then) {
        get(key, Reservation.UNCOUNTED, otherwise, then);
    }

    /** The same for a reader, whose memory is charged for the value. */
    void get(Key key, Reservation memory, Consumer<ChangesOutcome> otherwise, Consumer<GetOutcome.Read> then) {
        client.get(new GetCommand(key, RequestOptions.FROM_MAJORITY, memory), either(otherwise, then));
    }

    /** Reads one of many values. Without retries, a busy node would refuse one, and so waste all later ones. */
    void getValue(Key key, Reservation memory, Consumer<ChangesOutcome> otherwise, Consumer<GetOutcome.Read> then) {
        GetCommand command = new GetCommand(key, RequestOptions.FROM_MAJORITY, memory);
        client.get(command, VALUE_RETRIES, node.now(), either(otherwise, then));
    }

    private static BiConsumer<GetOutcome, Now> either(
            Consumer<ChangesOutcome> otherwise, Consumer<GetOutcome.Read> then) {
        return (outcome, now) -> {
            switch (outcome) {
                case GetOutcome.Read read -> then.accept(read);
                case GetOutcome.Failed failed ->
                    otherwise.accept(new ChangesOutcome.Failed(failed.failure(), failed.detail()));
            }
        };
    }

    /** Writes the head of a shard, or a page, if the conditions in {@code preconditions} hold. */
    void put(Key key, Content content, int ttlSeconds, Preconditions preconditions, Consumer<PutOutcome> then) {
        Content named = content.withIdempotencyKey(Bytes.utf8(bootId + '/' + ++writes));
        RequestOptions options = RequestOptions.DEFAULT.withTtlSeconds(ttlSeconds);
        send(new PutCommand(key, CausalContext.EMPTY, /* seenTime= */ 0, named, options).withMode(preconditions), then);
    }

    /**
     * Removes a key's published changes, or returns the oldest ones if the trim names none. Like every command for a
     * strong key, it travels as a put.
     */
    void trim(Key key, Action.Trim trim, Consumer<PutOutcome> then) {
        send(
                new PutCommand(key, CausalContext.EMPTY, /* seenTime= */ 0, trim, RequestOptions.DEFAULT)
                        .withMode(Preconditions.NONE),
                then);
    }

    private void send(PutCommand command, Consumer<PutOutcome> then) {
        client.put(command, RETRIES, node.now(), (outcome, now) -> then.accept(outcome));
    }

    /** Runs numbered requests until their answers would fill a page: see {@link FanOut#untilFull}. */
    static void forEach(int count, long likelyBytes, BiConsumer<Integer, LongConsumer> request, IntConsumer then) {
        FanOut.untilFull(count, likelyBytes, Page.MAX_BYTES, request, then);
    }
}
