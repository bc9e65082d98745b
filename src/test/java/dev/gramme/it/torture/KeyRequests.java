package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.torture.history.Operation;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.codec.ContextToken;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Write;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the answers about single keys into operations of the journal. It knows the cluster's key, so that it can read
 * the times of versions from their contexts.
 */
final class KeyRequests {
    private static final int QUORUM = 2;
    static final int REPLICAS = 3;

    /** Clients turn to a new group of keys after this time, so that a later write seldom covers up a loss. */
    private static final int GROUP_SECONDS = 12;

    private static final int KEYS_IN_GROUP = 5;
    private static final String FILLER = ".".repeat(200);

    /** An operation whose answer gave a client a context. */
    record Seen(Key key, Operation operation, String context) {}

    private final Clients clients;
    private final ContextToken tokens;
    private final AtomicLong names = new AtomicLong();

    KeyRequests(Clients clients, ContextToken tokens) {
        this.clients = clients;
        this.tokens = tokens;
    }

    /** Returns the prefix of the keys that clients use now, or with this probability that of an earlier group. */
    String group(Random random, double earlierShare) {
        long now = TimeUnit.NANOSECONDS.toSeconds(clients.nowNanos()) / GROUP_SECONDS;
        return "g" + (random.nextDouble() < earlierShare ? random.nextLong(now + 1) : now) + "-";
    }

    static List<Key> keys(String bucket, String group) {
        return IntStream.range(0, KEYS_IN_GROUP)
                .mapToObj(number -> Key.of(bucket, group + number))
                .toList();
    }

    Key pick(String bucket, Random random, double earlierShare) {
        return keys(bucket, group(random, earlierShare)).get(random.nextInt(KEYS_IN_GROUP));
    }

    /** Returns a name that no other write has. */
    String nextName() {
        return "v" + names.incrementAndGet();
    }

    static String valueOf(String name) {
        return name + FILLER;
    }

    static String path(Key key, boolean strict) {
        return "/v1/kv/" + key.bucket() + "/" + key.name().text() + (strict ? "?" + Clients.STRICT : "");
    }

    /** Reads a key. Returns nothing if the read failed, or has no context. */
    Optional<Seen> get(Key key, boolean strict) {
        Answer answer =
                clients.send(path(key, strict), HttpRequest.Builder::GET).getLast();
        if (!answer.isServed()) {
            return Optional.empty();
        }
        Operation get = record(key, answer, QUORUM, strict, false);
        return answer.context().isEmpty() ? Optional.empty() : Optional.of(new Seen(key, get, answer.context()));
    }

    /** Reads a key from all its owners, through any node. */
    void getFinally(Key key) {
        record(key, clients.insist(path(key, true) + "&r=" + REPLICAS, HttpRequest.Builder::GET), REPLICAS, true, true);
    }

    /** Reads a key at a node that must have the same data as the cluster. */
    void getFinally(Key key, TestNode copy) {
        record(key, clients.insist(copy, path(key, true)), REPLICAS, true, true);
    }

    private Operation record(Key key, Answer answer, int r, boolean strict, boolean isFinal) {
        Operation get = new Operation.Get(
                answer.asked(),
                r,
                strict,
                isFinal,
                answer.beganNanos(),
                answer.endedNanos(),
                values(key, answer),
                hidden(key, answer));
        clients.journal().add(key, get);
        return get;
    }

    private Operation.@Nullable Hidden hidden(Key key, Answer answer) {
        if (answer.status() != 404 || answer.context().isEmpty() || !Bucket.isLastWriteWins(key)) {
            return null;
        }
        ClientContext context = decode(key, answer.context());
        return context.seen().isEmpty() ? null : new Operation.Hidden(context.time(), context.seen());
    }

    private List<Operation.Value> values(Key key, Answer answer) {
        if (answer.status() == 404) {
            return List.of();
        }
        if (Bucket.hasDocuments(key)) {
            return List.of(new Operation.Value(answer.body(), Operation.UNKNOWN_DOT, 0));
        }
        long time = decode(key, answer.context()).time();
        if (answer.status() == 200) {
            return List.of(new Operation.Value(nameOf(answer.body()), dotOfTag(answer.etag()), time));
        }
        List<Operation.Value> values = new ArrayList<>();
        for (JsonNode sibling : Values.json(answer.body()).path("siblings")) {
            values.add(new Operation.Value(
                    nameOf(sibling.path("text").asText()),
                    dotOf(sibling.path("dot").asText()),
                    time));
        }
        return values;
    }

    private static String nameOf(String value) {
        return value.endsWith(FILLER) ? value.substring(0, value.length() - FILLER.length()) : "damaged " + value;
    }

    static Dot dotOf(String text) {
        String[] parts = text.split(":", 2);
        return new Dot(Long.parseUnsignedLong(parts[0], 16), Long.parseLong(parts[1]));
    }

    private static Dot dotOfTag(String etag) {
        String[] parts = etag.replace("\"", "").split("-", 2);
        return new Dot(Long.parseUnsignedLong(parts[0], 16), Long.parseLong(parts[1], 16));
    }

    /** Returns the answers to a write as the checkers know them. */
    List<Write.Attempt> attempts(Key key, boolean strict, List<Answer> answers) {
        return answers.stream()
                .map(answer -> new Write.Attempt(
                        answer.asked(),
                        QUORUM,
                        strict,
                        answer.beganNanos(),
                        answer.endedNanos(),
                        0,
                        answer.status() == 0 ? null : outcome(key, answer)))
                .toList();
    }

    private PutOutcome outcome(Key key, Answer answer) {
        if (answer.status() != 204) {
            return answer.hasFailed()
                    ? new PutOutcome.Failed(Failure.UNAVAILABLE, answer.failure())
                    : new PutOutcome.Indeterminate(0, QUORUM, answer.failure());
        }
        if (answer.etag().isEmpty()) {
            // The answer names no version if the key has siblings now, or holds a document.
            CausalContext unknown = CausalContext.of(Operation.UNKNOWN_DOT);
            return new PutOutcome.Written(Operation.UNKNOWN_DOT, 0, unknown, answer.asked(), QUORUM, 0, 0, 0);
        }
        ClientContext context = decode(key, answer.context());
        return new PutOutcome.Written(
                dotOfTag(answer.etag()), context.time(), context.seen(), answer.asked(), QUORUM, 0, 1, 0);
    }

    private synchronized ClientContext decode(Key key, String token) {
        return tokens.decode(key, token);
    }
}
