package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;

/**
 * Clients that add orders beneath one key, move them to other cities, delete them, and read them in pages. Strict pages
 * must be in order, miss no order and show no deleted one. In the end, the index of cities must equal the orders.
 */
final class RecordWorkload implements Workload {
    private static final String ORDERS = "/v1/kv/orders/ann/";
    private static final List<String> CITIES = List.of("Oslo", "Rome", "Bern");

    private final Clients clients;
    private final AtomicInteger numbers = new AtomicInteger(100_000);

    /** The orders that were acknowledged, and that nobody has begun to delete. */
    private final Set<String> kept = ConcurrentHashMap.newKeySet();

    private final Set<String> deleted = ConcurrentHashMap.newKeySet();

    RecordWorkload(Clients clients) {
        this.clients = clients;
    }

    @Override
    public Duration gap() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void prepare() {
        String properties = "{\"records\":true,\"indexes\":{\"city\":[\"/city\"]}}";
        clients.insist("/v1/buckets/orders", request -> Clients.withJson(request, "PUT", properties));
        clients.awaitEverywhere("/v1/buckets/orders", "\"records\":true");
    }

    @Override
    public void step(Random random) {
        String order = Integer.toString(numbers.incrementAndGet());
        List<Answer> attempts = put(order, "", random);
        int dice = random.nextInt(4);
        // An attempt without an answer may still be carried out, and would then be a sibling of what follows.
        boolean isOnlyVersion = attempts.size() == 1 && attempts.getFirst().isServed();
        String context = attempts.getLast().context();
        if (dice == 0 && isOnlyVersion) {
            if (clients.send(
                            path(order),
                            request -> request.header("Gramme-Context", context).DELETE())
                    .getLast()
                    .isServed()) {
                deleted.add(order);
            }
        } else if (attempts.getLast().isServed()) {
            kept.add(order);
            if (dice == 1) {
                put(order, context, random);
            }
        }
        readPages(random.nextBoolean());
    }

    private static String path(String order) {
        return ORDERS + order + "?" + Clients.STRICT;
    }

    private List<Answer> put(String order, String context, Random random) {
        String json = "{\"city\":\"" + CITIES.get(random.nextInt(CITIES.size())) + "\"}";
        return clients.send(
                path(order),
                request -> Clients.withJson(
                        context.isEmpty() ? request : request.header("Gramme-Context", context), "PUT", json));
    }

    private void readPages(boolean backwards) {
        Set<String> wanted = Set.copyOf(kept);
        Set<String> unwanted = Set.copyOf(deleted);
        List<String> found = new ArrayList<>();
        for (String path = ORDERS + "?limit=100&reverse=" + backwards + "&" + Clients.STRICT; path != null; ) {
            Answer page = clients.send(path, HttpRequest.Builder::GET).getLast();
            if (!page.isServed()) {
                return;
            }
            JsonNode json = Values.json(page.body());
            json.path("keys").forEach(key -> found.add(key.path("sort").asText()));
            path = json.path("next").textValue();
        }
        assertThat(backwards ? found.reversed() : found)
                .isSorted()
                .doesNotHaveDuplicates()
                .containsAll(wanted)
                .noneMatch(unwanted::contains);
    }

    @Override
    public void finish() {
        Awaitility.await("the index equals the orders")
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    Map<String, String> orders = all(ORDERS + "?values=true&" + Clients.STRICT);
                    assertThat(orders.keySet()).containsAll(kept).noneMatch(deleted::contains);
                    for (String city : CITIES) {
                        assertThat(all("/v1/kv/orders?index=city&equals=" + city)
                                        .keySet())
                                .as(city)
                                .containsExactlyElementsOf(orders.keySet().stream()
                                        .filter(order -> orders.get(order).contains(city))
                                        .toList());
                    }
                });
    }

    /** Returns the JSON of all that a listing has, by the sort keys. */
    private Map<String, String> all(String first) {
        Map<String, String> all = new TreeMap<>();
        for (String path = first; path != null; ) {
            JsonNode page =
                    Values.json(clients.insist(path, HttpRequest.Builder::GET).body());
            page.path("keys").forEach(key -> all.put(key.path("sort").asText(), key.toString()));
            path = page.path("next").textValue();
        }
        return all;
    }
}
