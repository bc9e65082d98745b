package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.client.Gramme;
import dev.gramme.model.ring.Key;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Three {@link FakeNode}s that describe a ring. Partition P belongs to node P and the next one. */
final class FakeRing implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final Reply WRITTEN = Reply.json("[{\"status\":204}]");

    /** A batch as one of the nodes has received it. */
    record Batch(int node, JsonArray operations) {
        String field(String name) {
            return operations.getJsonObject(0).getString(name);
        }
    }

    final List<FakeNode> nodes = List.of(new FakeNode(), new FakeNode(), new FakeNode());
    final List<Batch> batches = new CopyOnWriteArrayList<>();
    volatile Function<Batch, Reply> writes = batch -> Reply.json(
            Collections.nCopies(batch.operations.size(), "{\"status\":204}").toString());
    /** By default, each node answers with its number. */
    volatile IntFunction<Reply> reads = node -> Reply.of(200, Integer.toString(node));

    volatile String runs = "run";

    private volatile JsonObject ring;

    FakeRing() throws IOException {
        JsonArray members = new JsonArray();
        for (FakeNode node : nodes) {
            int number = members.size();
            members.add(JsonObject.of("url", node.url(), "run", "run" + number, "up", true, "near", true));
            node.takesPutsAsBatches = true;
            node.batches = request -> {
                Batch batch = new Batch(number, new JsonArray(request.body()));
                batches.add(batch);
                return tagged(writes.apply(batch));
            };
            node.answering(request -> switch (request.uri()) {
                case "/v1/ring" -> Reply.json(ring.encode());
                case "/v1/ring/node" ->
                    Reply.json(
                            JsonObject.of("run", runs + number, "cluster", "c").encode());
                default -> tagged(reads.apply(number));
            });
        }
        ring = JsonObject.of(
                "tag", "t", "hedging", true, "members", members, "owners", new JsonArray("[[0,1],[1,2],[2,0]]"));
    }

    /** The nodes' clocks are a year behind the client's. */
    static long millis() {
        return System.currentTimeMillis() - Duration.ofDays(365).toMillis();
    }

    private Reply tagged(Reply reply) {
        return new Reply(
                reply.status(),
                reply.type(),
                reply.body(),
                List.of("Gramme-Ring: " + ring.getString("tag") + " " + millis()));
    }

    void change(Consumer<JsonObject> change) {
        JsonObject next = ring.copy().put("tag", ring.getString("tag") + "t");
        change.accept(next);
        ring = next;
    }

    void changeMember(int number, String field, Object value) {
        change(next -> next.getJsonArray("members").getJsonObject(number).put(field, value));
    }

    static int firstOwner(String key) {
        return Key.of("b", key).token().partition(3);
    }

    static String keyOf(int firstOwner) {
        return IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(key -> firstOwner(key) == firstOwner)
                .findFirst()
                .orElseThrow();
    }

    /** Returns a builder that knows only the first node. */
    Gramme.Builder client() {
        return Gramme.builder(nodes.getFirst().url()).timeout(TIMEOUT);
    }

    /** Reads until exactly these nodes answer. */
    static void awaitReadsFrom(Gramme gramme, String... numbers) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(IntStream.range(0, 6)
                                .mapToObj(i -> gramme.bucket("b", String.class)
                                        .get(keyOf(i / 2))
                                        .orElseThrow()))
                        .containsOnly(numbers));
    }

    @Override
    public void close() {
        nodes.forEach(FakeNode::close);
    }
}
