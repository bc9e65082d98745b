package dev.gramme.it.harness;

import dev.gramme.testing.FreePorts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Six processes with N = 6: three in rome, three in oslo, and a link with a round trip of 120 ms. */
public final class TwoSites implements AutoCloseable {
    public static final Duration ROUND_TRIP = Duration.ofMillis(120);

    private static final String BODY = "\"body\":\"";
    /** Enough base64 for the beginning of a batch, which names its sender and its receiver. */
    private static final int HEAD_CHARS = 20;

    /** All connections between the bridges pass through it, but its faults apply only to those between the sites. */
    public final Relay link = new Relay();

    public final List<TestNode> rome = new ArrayList<>();
    public final List<TestNode> oslo = new ArrayList<>();

    /** Starts the nodes, and waits until all are ready. */
    public void start(Path directory, String... more) throws IOException {
        link.roundTrip(ROUND_TRIP);
        SortedMap<String, Place> places = new TreeMap<>();
        List<String> members = new ArrayList<>();
        for (String id : List.of("rome1", "rome2", "rome3", "oslo1", "oslo2", "oslo3")) {
            List<Integer> ports = FreePorts.next(2);
            places.put(id, Place.onLoopback(ports.get(0), "127.0.0.1:" + ports.get(1)));
            int exposed = FreePorts.next();
            String otherSite = id.startsWith("rome") ? "oslo" : "rome";
            link.forward(Relay.loopback(exposed), Relay.loopback(ports.get(1)), chunk -> namesSite(chunk, otherSite));
            members.add(id + "=127.0.0.1:" + exposed + "/" + id.substring(0, 4));
        }
        List<String> flags = new ArrayList<>(List.of("--members", String.join(",", members), "--replicas", "6"));
        flags.addAll(List.of("--zone-round-trip", ROUND_TRIP.toMillis() + "ms", "--partitions", "8"));
        flags.addAll(List.of(more));
        places.forEach((id, place) -> (id.startsWith("rome") ? rome : oslo)
                .add(new TestNode(id, place, directory.resolve(id), directory.resolve(id + ".log"), flags).start()));
        all().forEach(TestNode::awaitReady);
        awaitUp(3, 3);
        // A new node's replicas don't count for reads until it has compared them, which a cut of the link would delay.
        for (TestNode node : all()) {
            await(node.id() + " has no incomplete partition", () -> Members.incompletePartitions(node) == 0);
        }
    }

    /** Returns whether a batch names a node of this site, or nothing if no batch begins in these bytes. */
    private static Optional<Boolean> namesSite(byte[] chunk, String site) {
        String text = new String(chunk, StandardCharsets.ISO_8859_1);
        int at = text.indexOf(BODY) + BODY.length();
        if (at < BODY.length() || at + HEAD_CHARS > chunk.length) {
            return Optional.empty();
        }
        byte[] head = Base64.getDecoder().decode(text.substring(at, at + HEAD_CHARS));
        return Optional.of(new String(head, StandardCharsets.ISO_8859_1).contains(site));
    }

    public List<TestNode> all() {
        return Stream.concat(rome.stream(), oslo.stream()).toList();
    }

    /** Returns a site as {@code node} sees it. */
    public static JsonObject site(TestNode node, String zone) {
        return new JsonObject(node.get("/v1/cluster/status").body())
                .getJsonArray("sites", new JsonArray()).stream()
                        .map(JsonObject.class::cast)
                        .filter(site -> site.getString("zone").equals(zone))
                        .findFirst()
                        .orElseGet(JsonObject::new);
    }

    /** Waits until each running node sees so many members up in its own site and in the other one. */
    public void awaitUp(int near, int far) {
        await(
                "the nodes see " + near + " near and " + far + " far members",
                () -> all().stream()
                        .filter(TestNode::runs)
                        .allMatch(node -> site(node, "rome").getInteger("up", -1) == (rome.contains(node) ? near : far)
                                && site(node, "oslo").getInteger("up", -1) == (oslo.contains(node) ? near : far)));
    }

    /** Waits until all six owners hold the same versions of each key. Unlike a read, this repairs nothing. */
    public void awaitEqual(Collection<String> keys) {
        await(
                "no node has hints",
                () -> all().stream()
                        .allMatch(node -> site(node, rome.contains(node) ? "oslo" : "rome")
                                        .getLong("hints")
                                == 0));
        await("all owners are equal", () -> keys.parallelStream().allMatch(this::isEqual));
    }

    private boolean isEqual(String key) {
        JsonObject explained =
                new JsonObject(rome.getFirst().get("/v1/explain/" + key).body());
        JsonArray merged = explained.getJsonObject("merged").getJsonArray("siblings");
        return !merged.isEmpty()
                && explained.getJsonArray("replicas").stream()
                                .filter(replica -> merged.equals(((JsonObject) replica).getJsonArray("siblings")))
                                .count()
                        == 6;
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofMinutes(2))
                .until(condition);
    }

    @Override
    public void close() throws IOException {
        all().forEach(TestNode::close);
        link.close();
    }
}
