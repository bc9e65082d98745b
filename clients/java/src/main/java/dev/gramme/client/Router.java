package dev.gramme.client;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders the nodes for each request, and learns from each response which of them exist and are well. Thread-safe. */
final class Router {
    private static final int MAX_NODES = 4_096;
    private static final Pattern RING = Pattern.compile("(\\S+) (\\d{1,13})");

    /** In the order in which nodes are asked. */
    private enum Standing {
        WELL,
        SLOW,
        REMOTE,
        FAILED
    }

    private final Nodes nodes;
    private final Discovery discovery;
    private final boolean asksForRing;
    private final ClusterClock clock = new ClusterClock();
    private final Map<String, NodeHealth> health = new ConcurrentHashMap<>();

    Router(Nodes nodes, boolean discovers, boolean hedges) {
        this.nodes = nodes;
        this.discovery = new Discovery(nodes, discovers);
        this.asksForRing = discovers || hedges;
    }

    KnownRing ring() {
        return discovery.ring();
    }

    /** See {@link ClusterClock#millis}. */
    long clusterMillis(long nowNanos) {
        return clock.millis(nowNanos);
    }

    NodeHealth healthOf(String url) {
        if (health.size() >= MAX_NODES) {
            health.clear();
        }
        return health.computeIfAbsent(url, first -> new NodeHealth());
    }

    /** Returns all nodes for a request without a key. */
    List<String> order() {
        return order("", false);
    }

    /**
     * Returns all nodes, the best first. Among those that are equally well, the owners of the key come first, and the
     * given URLs last.
     *
     * @param prefersFirstOwner for writes, because the first owner coordinates documents and strong keys
     */
    List<String> order(String path, boolean prefersFirstOwner) {
        Set<String> all = new LinkedHashSet<>(discovery.urls(path, prefersFirstOwner));
        all.addAll(nodes.nextOrder());
        long nowNanos = System.nanoTime();
        Map<Standing, List<String>> groups = new EnumMap<>(Standing.class);
        all.forEach(url -> groups.computeIfAbsent(standingOf(url, nowNanos), first -> new ArrayList<>())
                .add(url));
        return groups.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the node for a write to this path if that owns its key, and otherwise the empty string. */
    String ownerFor(String path) {
        List<Address> owners = ring().ownersOf(path);
        String best = owners.isEmpty() ? "" : order(path, true).get(0);
        return owners.stream().anyMatch(owner -> owner.url.equals(best)) ? best : "";
    }

    /** Returns every node that later calls may ask. */
    CompletableFuture<List<String>> all(Call call) {
        return call.await(discovery.checkAll(), () -> false).thenApply(any -> order());
    }

    /** Returns where to hedge a request that these nodes have; never in another site. */
    Optional<String> hedgeFor(String path, List<String> asked) {
        long nowNanos = System.nanoTime();
        List<String> near =
                order(path, true).stream().filter(url -> !nodes.isRemote(url)).toList();
        // The only URL of several members may be a load balancer's, which picks another one for another connection.
        boolean isBalanced = near.size() == 1 && ring().size() > 1;
        return near.stream()
                .filter(url -> isBalanced || !(asked.contains(url) || nodes.isShunned(url, nowNanos)))
                .findFirst();
    }

    private Standing standingOf(String url, long nowNanos) {
        if (nodes.isShunned(url, nowNanos)) {
            return Standing.FAILED;
        }
        if (nodes.isRemote(url)) {
            return Standing.REMOTE;
        }
        return healthOf(url).isSlow(nowNanos) ? Standing.SLOW : Standing.WELL;
    }

    /** See {@link Nodes#send}. */
    <V> CompletableFuture<V> send(
            String url, Request request, Map<String, String> headers, long patienceNanos, Function<Answer, V> reader) {
        Request asking = asksForRing ? request.with("Gramme-Ring", "?") : request;
        return nodes.send(url, asking, headers, patienceNanos, answer -> reader.apply(learn(answer, headers)));
    }

    private Answer learn(Answer answer, Map<String, String> headers) {
        String url = answer.node();
        long nowNanos = System.nanoTime();
        boolean isGiven = nodes.urls().contains(url);
        Matcher ring = RING.matcher(answer.fields().path("ring").asText());
        if (ring.matches()) {
            if (!ring.group(2).equals("0")) {
                clock.heard(Long.parseLong(ring.group(2)), nowNanos);
            }
            if (!nodes.isRemote(url)) {
                discovery.heard(url, ring.group(1), headers);
            }
        } else if (answer.status() == Attempts.LOST) {
            healthOf(url).fellBehind(nowNanos);
            if (isGiven && !nodes.isRemote(url)) {
                discovery.failed(url);
            }
        }
        Address found = discovery.find(url);
        return found == null || found.accepts(answer, nowNanos) || isGiven
                ? answer
                : Answer.none(url, false, answer.describe());
    }
}
