package dev.gramme.protocol.changes;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Terms;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.LocalClient;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/** Sends the requests of publishers and readers, as a client of this node. */
final class Requests {
    private static final int MAX_AT_ONCE = 128;
    private static final int ATTEMPTS_IF_OVERLOADED = 20;
    private static final int OVERLOAD_MILLIS = 25;

    final ChangeStreams.Node node;
    private final LocalClient client;
    private final String run;
    private long writes;

    /** @param run names this process and no other */
    Requests(ChangeStreams.Node node, LocalClient client, String run) {
        this.node = node;
        this.client = client;
        this.run = run;
    }

    /** Returns a number that no other call is likely to return, in this process or another. */
    long nextId() {
        return ByteBuffer.wrap(Bytes.utf8(run + '/' + ++writes).sha256().array())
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
        Ring ring = node.view().ring();
        int majority = ring.owners(ring.partitionOf(key)).size() / 2 + 1;
        RequestOptions strict = new RequestOptions(majority, 0, true, RequestOptions.DEFAULT_TIMEOUT_MILLIS, null);
        client.get(new GetCommand(key, strict), (outcome, now) -> {
            switch (outcome) {
                case GetOutcome.Read read -> then.accept(read);
                case GetOutcome.Failed failed ->
                    otherwise.accept(new ChangesOutcome.Failed(failed.failure(), failed.detail()));
            }
        });
    }

    /** Writes the head of a shard, or a page. */
    void put(Key key, Content content, int ttlSeconds, Terms terms, Consumer<PutOutcome> then) {
        Content named = content.withIdempotencyKey(Bytes.utf8(run + '/' + ++writes));
        RequestOptions options = RequestOptions.DEFAULT.withTtlSeconds(ttlSeconds);
        send(new PutCommand(key, CausalContext.EMPTY, 0, named, options).withMode(terms), 1, then);
    }

    void trim(Key key, Action.Trim trim, Consumer<PutOutcome> then) {
        send(new PutCommand(key, CausalContext.EMPTY, 0, trim, RequestOptions.DEFAULT).withMode(Terms.NONE), 1, then);
    }

    /** A page needs all its trims, so on a busy node it would never end without further attempts. */
    private void send(PutCommand command, int attempt, Consumer<PutOutcome> then) {
        client.put(command, (outcome, now) -> {
            if (outcome instanceof PutOutcome.Failed failed
                    && failed.failure() == Failure.OVERLOADED
                    && attempt < ATTEMPTS_IF_OVERLOADED) {
                after(OVERLOAD_MILLIS, () -> send(command, attempt + 1, then));
            } else {
                then.accept(outcome);
            }
        });
    }

    /**
     * Begins numbered requests in their order, several at a time, until their answers would fill a page.
     *
     * @param likelyBytes the size of an earlier answer. With 0, a few requests go first, which takes a round trip
     * @param request is given its number, and reports the size of its answer
     * @param then receives how many were begun, once all of these have ended
     */
    static void forEach(int count, long likelyBytes, BiConsumer<Integer, LongConsumer> request, IntConsumer then) {
        ReadWindow window = new ReadWindow();
        if (likelyBytes > 0) {
            window.ended(likelyBytes);
        }
        new Object() {
            private int begun;
            private int running;
            private long bytes;

            void goOn() {
                while (begun < count && bytes < Page.MAX_BYTES && running < window.size(MAX_AT_ONCE)) {
                    running++;
                    request.accept(begun++, size -> {
                        running--;
                        bytes += size;
                        window.ended(size);
                        goOn();
                    });
                }
                if (running == 0) {
                    then.accept(begun);
                }
            }
        }.goOn();
    }
}
