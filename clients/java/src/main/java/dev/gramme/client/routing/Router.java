package dev.gramme.client.routing;

import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.HttpTransport;
import dev.gramme.client.transport.Request;
import dev.gramme.client.transport.Timeouts;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Orders the nodes for each request, and learns from each response which of them exist and are well. Thread-safe. */
public final class Router {
    private static final int MAX_NODES = 4_096;
    private static final int MAX_TIME_DIGITS = 13;

    /** In the order in which nodes are asked. */
    private enum Standing {
        WELL,
        SLOW,
        REMOTE,
        FAILED
    }

    private final NodeList nodes;
    private final Discovery discovery;
    private final NodeRequests requests;
    private final ClusterClock clock = new ClusterClock();
    private final Map<String, NodeHealth> health = new ConcurrentHashMap<>();

    public Router(NodeList nodes, HttpTransport transport, boolean discovers, boolean hedges) {
        this.nodes = nodes;
        this.discovery =
                new Discovery(nodes, transport, discovers, url -> healthOf(url).arrived(System.nanoTime()));
        this.requests = new NodeRequests(nodes, transport, discovers || hedges);
    }

    public KnownRing ring() {
        return discovery.ring();
    }

    /** See {@link ClusterClock#millis}. */
    public long clusterMillis(long nowNanos) {
        return clock.millis(nowNanos);
    }

    public NodeHealth healthOf(String url) {
        NodeHealth known = health.get(url);
        if (known != null) {
            return known;
        }
        if (health.size() >= MAX_NODES) {
            health.clear();
        }
        return health.computeIfAbsent(url, first -> new NodeHealth());
    }

    /** Returns all nodes for a request without a key. */
    public List<String> order() {
        return order("", false);
    }

    /**
     * Returns all nodes, the best first. Among those that are equally well, the owners of the key come first, and the
     * given URLs last.
     *
     * @param prefersFirstOwner for writes, because the first owner coordinates documents and strong keys
     */
    public List<String> order(String path, boolean prefersFirstOwner) {
        List<String> all = discovery.urls(path, prefersFirstOwner);
        if (!all.containsAll(nodes.urls())) {
            for (String given : nodes.nextOrder()) {
                if (!all.contains(given)) {
                    all.add(given);
                }
            }
        }
        long nowNanos = System.nanoTime();
        for (String url : all) {
            if (standingOf(url, nowNanos) != Standing.WELL) {
                return byStanding(all, nowNanos);
            }
        }
        return all;
    }

    private List<String> byStanding(List<String> all, long nowNanos) {
        Map<Standing, List<String>> groups = new EnumMap<>(Standing.class);
        all.forEach(url -> groups.computeIfAbsent(standingOf(url, nowNanos), first -> new ArrayList<>())
                .add(url));
        return groups.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the node for a write to this path if that owns its key, and otherwise the empty string. */
    public String ownerFor(String path) {
        List<Address> owners = ring().ownersOf(path);
        String best = owners.isEmpty() ? "" : order(path, true).get(0);
        return owners.stream().anyMatch(owner -> owner.url.equals(best)) ? best : "";
    }

    /** Completes when {@link #order()} has every node that later calls may ask. */
    public CompletableFuture<Boolean> checkAll() {
        return discovery.checkAll();
    }

    /** Returns where to hedge a request that these nodes have; never in another site. */
    public Optional<String> hedgeFor(String path, List<String> asked) {
        long nowNanos = System.nanoTime();
        List<String> near =
                order(path, true).stream().filter(url -> !nodes.isRemote(url)).toList();
        // The only URL of several members may be a load balancer's, which picks another one for another connection.
        boolean isBalanced = near.size() == 1 && ring().size() > 1;
        return near.stream()
                .filter(url -> isBalanced || !(asked.contains(url) || nodes.isShunned(url, nowNanos)))
                .findFirst();
    }

    public boolean hasFailed(String url) {
        return nodes.isShunned(url, System.nanoTime());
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

    /** See {@link NodeRequests#send}. */
    public <V> CompletableFuture<V> send(
            String url, Request request, Map<String, String> headers, Timeouts timeouts, Function<Answer, V> reader) {
        return requests.send(url, request, headers, timeouts, answer -> reader.apply(learn(answer, headers)));
    }

    private Answer learn(Answer answer, Map<String, String> headers) {
        String url = answer.node();
        long nowNanos = System.nanoTime();
        boolean isGiven = nodes.urls().contains(url);
        String ring = answer.fields().path("ring").asText();
        int space = ring.indexOf(' ');
        if (space > 0 && isTime(ring, space + 1)) {
            long millis = Long.parseLong(ring, space + 1, ring.length(), 10);
            if (millis != 0) {
                clock.heard(millis, nowNanos);
            }
            if (!nodes.isRemote(url)) {
                discovery.heard(url, ring.substring(0, space), headers);
            }
        } else if (answer.status() == Answer.LOST) {
            healthOf(url).fellBehind(nowNanos);
        }
        Address found = discovery.find(url);
        return found == null || found.accepts(answer, nowNanos) || isGiven
                ? answer
                : Answer.none(url, false, answer.describe());
    }

    private static boolean isTime(String text, int from) {
        boolean isTime = from < text.length() && text.length() - from <= MAX_TIME_DIGITS;
        for (int i = from; i < text.length(); i++) {
            isTime &= text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return isTime;
    }
}
