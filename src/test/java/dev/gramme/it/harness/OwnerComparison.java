package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/** Waits for the exchanges that nodes start by themselves. */
public final class OwnerComparison {
    private static final String REPAIR = "/v1/cluster/repair";

    private OwnerComparison() {}

    /** Waits until all pairs of owners have compared all their partitions again and found them equal. */
    public static void await(TestCluster cluster, int pairs) {
        String start = Instant.now().toString();
        Awaitility.await("all owners are equal")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(unequal(cluster, pairs, start))
                        .as("pairs of owners that have not been found equal since %s", start)
                        .isEmpty());
    }

    /**
     * Returns the pairs of owners whose latest exchange was too early or found differences. Either owner may have
     * started that exchange, because an owner with incomplete partitions also starts those that the other one normally
     * would.
     */
    private static List<String> unequal(TestCluster cluster, int pairs, String start) {
        SortedMap<String, JsonObject> latest = new TreeMap<>();
        for (TestNode node : cluster.nodes()) {
            new JsonObject(node.get(REPAIR).body())
                    .getJsonArray("last").stream()
                            .map(JsonObject.class::cast)
                            .forEach(exchange ->
                                    latest.merge(pair(node.id(), exchange), exchange, OwnerComparison::later));
        }
        List<String> unequal = new ArrayList<>();
        latest.forEach((pair, exchange) -> {
            if (!exchange.getString("result").equals("equal")
                    || exchange.getString("ended").compareTo(start) <= 0) {
                unequal.add(pair + " " + exchange.encode());
            }
        });
        if (latest.size() < pairs) {
            unequal.add(pairs - latest.size() + " pairs have not compared yet");
        }
        return unequal;
    }

    private static String pair(String node, JsonObject exchange) {
        String peer = exchange.getString("peer");
        return exchange.getInteger("partition") + " "
                + (node.compareTo(peer) < 0 ? node + " " + peer : peer + " " + node);
    }

    private static JsonObject later(JsonObject exchange, JsonObject other) {
        return exchange.getString("ended").compareTo(other.getString("ended")) < 0 ? other : exchange;
    }
}
