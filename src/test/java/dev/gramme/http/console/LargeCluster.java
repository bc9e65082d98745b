package dev.gramme.http.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.gramme.api.Bucket;
import dev.gramme.api.BucketList;
import dev.gramme.api.DeleteList;
import dev.gramme.api.Explanation;
import dev.gramme.api.Json;
import dev.gramme.api.KeyList;
import dev.gramme.api.KeyName;
import dev.gramme.api.Siblings;
import dev.gramme.api.access.AccessKeyList;
import dev.gramme.api.access.AuditEntries;
import dev.gramme.api.access.Identity;
import dev.gramme.api.cluster.ClusterHistory;
import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.ClusterVersionStatus;
import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.Members;
import dev.gramme.api.cluster.NodeChange;
import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.PurgeSums;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.api.cluster.RingOwners;
import dev.gramme.api.cluster.Top;
import dev.gramme.api.cluster.Upkeep;
import dev.gramme.runtime.doctor.Evidence;
import dev.gramme.runtime.doctor.Rule;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Serves the console with the answers of a cluster that is too large for a test: 50 members, 1,000 partitions, 10,000
 * buckets, and a million keys in each of them, with values of 1 MiB. Another node waits to join.
 */
public final class LargeCluster implements AutoCloseable {
    public static final int MEMBERS = 50;
    public static final int PARTITIONS = 1_000;
    public static final int BUCKETS = 10_000;
    public static final int KEYS = 1_000_000;

    private static final int REPLICAS = 3;
    private static final int ZONES = 5;
    private static final int BUCKETS_ON_A_PAGE = 1_000;
    private static final String NEW_NODE = "n51";
    private static final String VALUE = "0123456789abcde\n".repeat(1 << 16);
    private static final String WRITTEN = "2026-01-01T00:00:00Z";
    private static final Map<String, String> NOT_BUILT = Map.of(
            "type",
            "urn:gramme:problem:index-not-built",
            "detail",
            "the index city is 42% built: 420 of 1000 partitions");
    private static final List<Siblings.Sibling> LISTED = List.of(new Siblings.Sibling(
            "a:1", WRITTEN, false, "text/plain", Map.of(), "", null, null, VALUE.substring(0, 1 << 10)));

    private final HttpServer server;
    private final List<List<String>> owners = owners(MEMBERS);
    private final long startMillis = System.currentTimeMillis();
    private volatile boolean isIndexBuilt;

    public LargeCluster(int port) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(Executors.newFixedThreadPool(4));
        server.createContext("/", this::answer);
        server.start();
    }

    /** Where the console is. */
    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/console/";
    }

    /** Until now, the index of each bucket has been 42% built. */
    public void finishIndex() {
        isIndexBuilt = true;
    }

    @Override
    public void close() {
        server.stop(0);
    }

    /** Serves until the process is stopped, at the port that is the only argument. */
    public static void main(String[] args) throws IOException {
        System.out.println(new LargeCluster(Integer.parseInt(args[0])).url());
    }

    private void answer(HttpExchange http) throws IOException {
        String path = http.getRequestURI().getPath();
        String query = http.getRequestURI().getQuery() == null
                ? ""
                : http.getRequestURI().getQuery();
        boolean isRefused = query.startsWith("index=") && !isIndexBuilt;
        Object json = isRefused ? NOT_BUILT : json(path, query);
        byte[] body;
        if (json == null) {
            String file = path.equals("/console/") ? "/console/index.html" : path;
            try (InputStream in = LargeCluster.class.getResourceAsStream("/META-INF/resources" + file)) {
                body = in == null ? new byte[0] : in.readAllBytes();
            }
            http.getResponseHeaders().set("Content-Type", type(file));
        } else {
            body = Json.write(json);
            http.getResponseHeaders().set("Content-Type", "application/json");
        }
        http.sendResponseHeaders(isRefused ? 503 : body.length == 0 ? 404 : 200, body.length == 0 ? -1 : body.length);
        http.getResponseBody().write(body);
        http.close();
    }

    private static String type(String file) {
        return switch (file.substring(file.lastIndexOf('.') + 1)) {
            case "html" -> "text/html;charset=UTF-8";
            case "js" -> "text/javascript";
            case "css" -> "text/css";
            default -> "image/svg+xml";
        };
    }

    /** Returns null for a file. */
    private Object json(String path, String query) {
        return switch (path) {
            case "/q/health/live" -> Map.of("status", "UP");
            case "/v1/cluster/status" -> status();
            case "/v1/cluster/members" -> new Members("large", "n01", members());
            case "/v1/cluster/ring" -> new RingOwners(head(1, MEMBERS), owners, null);
            case "/v1/cluster/doctor" -> diagnosis();
            case "/v1/cluster/history" -> history();
            case "/v1/cluster/upkeep" ->
                new Upkeep(null, List.of(new Upkeep.Expiry("n02", "--tls", WRITTEN)), List.of());
            case "/v1/whoami" ->
                new Identity(
                        "large",
                        "n01",
                        null,
                        List.of(new Identity.Granted(List.of("read", "admin"), List.of("*"), null)));
            case "/v1/cluster/plan" -> plan();
            case "/v1/cluster/load" ->
                new NodeLoads(names(MEMBERS).map(this::load).toList());
            case "/v1/buckets" ->
                buckets(query.replaceFirst("^(prefix=([^&]*))?.*", "$2"), query.replaceFirst("^.*?(after=|$)", ""));
            case "/v1/keys" -> new AccessKeyList(List.of());
            case "/v1/audit" -> new AuditEntries("n01", List.of());
            // The console reads one key at a time.
            case "/v1/batch" ->
                List.of(Map.of("status", 200, "text", VALUE, "contentType", "text/plain", "lastModified", WRITTEN));
            default -> {
                String name = path.substring(path.lastIndexOf('/') + 1);
                yield path.startsWith("/v1/buckets/")
                        ? Json.fromFields(
                                Map.of(
                                        "bucket",
                                        name,
                                        "conflictPolicy",
                                        "siblings",
                                        "n",
                                        REPLICAS,
                                        "r",
                                        2,
                                        "w",
                                        2,
                                        "indexes",
                                        Map.of("city", List.of("/city"))),
                                Bucket.class)
                        : path.startsWith("/v1/deletes/")
                                ? new DeleteList(name, List.of())
                                : path.startsWith("/v1/kv/")
                                        ? keys(name, query)
                                        : path.startsWith("/v1/explain/") ? explanation(name) : null;
            }
        };
    }

    private static final Top NO_TRAFFIC =
            new Top(0, 0, List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), false);

    /** All links are equally slow, so the doctor marks none. */
    private Diagnosis diagnosis() {
        Map<String, Double> slow = names(MEMBERS).collect(Collectors.toMap(to -> to, to -> 1_700.0));
        return new Diagnosis(
                "n01",
                Rule.diagnose(new Evidence(status(), new NodeLoads(List.of()), 0, new TreeMap<>(), NO_TRAFFIC))
                        .findings(),
                names(MEMBERS)
                        .map(from -> new Diagnosis.Links(from, slow, List.of(), List.of()))
                        .toList());
    }

    /** The last member sends no history. */
    private static ClusterHistory history() {
        long now = System.currentTimeMillis() / 10_000 * 10;
        List<Long> times =
                LongStream.range(-359, 1).mapToObj(step -> now + 10 * step).toList();
        List<Double> line = times.stream().map(time -> 1.0 + time % 70).toList();
        return new ClusterHistory(
                now,
                10,
                names(MEMBERS - 1)
                        .map(node -> new ClusterHistory.Samples(
                                node, times, Map.of("requestsPerSecond", line, "p99Millis", line)))
                        .toList(),
                LongStream.range(0, 40)
                        .mapToObj(minute -> event(minute == 0, now - 3_000 + 60 * minute))
                        .toList(),
                List.of("n" + MEMBERS));
    }

    private static ClusterHistory.Event event(boolean isOutage, long from) {
        String title = isOutage ? "n07 is down" : "n07 is slow";
        return new ClusterHistory.Event(
                title, title, isOutage ? "critical" : "warning", List.of("n07"), title, from, from + 20);
    }

    private static Stream<String> names(int members) {
        return IntStream.rangeClosed(1, members).mapToObj("n%02d"::formatted);
    }

    private static RingHead head(int version, int members) {
        return new RingHead(
                version,
                "0123456789abcdef",
                REPLICAS,
                PARTITIONS,
                names(members).toList(),
                null);
    }

    /** Distinct nodes, in distinct zones. */
    private static List<List<String>> owners(int members) {
        SplittableRandom random = new SplittableRandom(1);
        List<List<String>> owners = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int first = random.nextInt(MEMBERS);
            int last = partition % members == members - 1 ? members : 1 + (first + 2) % MEMBERS;
            owners.add(List.of(
                    "n%02d".formatted(1 + first),
                    "n%02d".formatted(1 + (first + 1) % MEMBERS),
                    "n%02d".formatted(last)));
        }
        return owners;
    }

    private List<Member> members() {
        return IntStream.rangeClosed(1, MEMBERS + 1).mapToObj(this::member).toList();
    }

    private Member member(int number) {
        boolean inRing = number <= MEMBERS;
        int partitions = inRing ? PARTITIONS * REPLICAS / MEMBERS : 0;
        return new Member(
                "n%02d".formatted(number),
                "zone-" + number % ZONES,
                100,
                "10.0.0." + number + ":7800",
                "10.0.0." + number + ":8080",
                number == 7 ? "down" : "up",
                "serving",
                true,
                number == 1 ? 0 : 400,
                inRing,
                partitions,
                partitions,
                partitions * 80_000_000L,
                1,
                "0.1.0",
                "",
                number == 7 ? 1_234 : 0);
    }

    private ClusterStatus status() {
        return new ClusterStatus(
                "large",
                null,
                new ClusterVersionStatus("1.0", false, false, false, "cluster version 1.0"),
                "n01",
                "n01 is a member of ring 1",
                head(1, MEMBERS),
                null,
                List.of(),
                List.of(new NodeChange(NEW_NODE, "join", null, null, null, null)),
                0,
                new PurgeSums(0, 0, null, List.of()),
                0,
                List.of(),
                members(),
                List.of(),
                null,
                null);
    }

    private Plan plan() {
        List<Plan.Share> shares = names(MEMBERS + 1)
                .map(id -> new Plan.Share(id, "zone-1", 100, 60, 59, id.equals(NEW_NODE) ? 59 : 0, 0))
                .toList();
        return new Plan(
                "0123abcd",
                head(1, MEMBERS),
                head(2, MEMBERS + 1),
                List.of(new NodeChange(NEW_NODE, "join", null, null, null, null)),
                List.of(),
                shares,
                59,
                59,
                5_000_000_000L,
                List.of(),
                owners(MEMBERS + 1));
    }

    private NodeLoads.Load load(String node) {
        long nowMillis = System.currentTimeMillis();
        long requests = (nowMillis - startMillis) * (1 + node.hashCode() % 7);
        List<NodeLoads.Requests> counts = List.of(
                new NodeLoads.Requests(1, requests / 2),
                new NodeLoads.Requests(5, requests - requests / 50),
                new NodeLoads.Requests(20, requests));
        return new NodeLoads.Load(
                node, new NodeLoads.Report(nowMillis, counts, requests, 0, 0, 0, 0, null, 0, 0, 4L << 40, 8L << 40));
    }

    private static BucketList buckets(String prefix, String after) {
        List<BucketList.BucketSize> page = IntStream.range(0, BUCKETS)
                .mapToObj("bucket-%05d"::formatted)
                .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
                .limit(BUCKETS_ON_A_PAGE)
                .map(name -> new BucketList.BucketSize(name, KEYS, KEYS * 1_000L, null))
                .toList();
        String last = page.isEmpty() ? "" : page.getLast().bucket();
        return new BucketList(page, page.size() < BUCKETS_ON_A_PAGE ? null : "/v1/buckets?after=" + last);
    }

    /** @param query has the number of the first key as the cursor */
    private static KeyList keys(String bucket, String query) {
        int first = query.startsWith("cursor=") ? Integer.parseInt(query.replaceFirst("cursor=(\\d+).*", "$1")) : 0;
        int next = first + 50;
        List<KeyList.ListedKey> page = IntStream.range(first, Math.min(next, KEYS))
                .mapToObj(number -> new KeyList.ListedKey("key-%07d".formatted(number), null, null, null, null, LISTED))
                .toList();
        return new KeyList(bucket, page, next < KEYS ? "/v1/kv/" + bucket + "?cursor=" + next : null, null);
    }

    private Explanation explanation(String key) {
        var version = new Explanation.Version("a:1", WRITTEN, false, "text/plain", VALUE.length(), null, null);
        return new Explanation(
                KeyName.of("bucket", key.getBytes(StandardCharsets.UTF_8), new byte[0]),
                "00000000000000000000000000000000",
                0,
                owners.getFirst().stream()
                        .map(node -> new Explanation.Replica(
                                node, true, "up", "ok", false, Map.of("a", 1L), List.of(version)))
                        .toList(),
                new Explanation.Holding(Map.of("a", 1L), List.of(version), null));
    }
}
