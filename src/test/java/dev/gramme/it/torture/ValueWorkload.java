package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import dev.gramme.it.torture.KeyRequests.Seen;
import dev.gramme.it.torture.history.Operation;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Clients that read, put and delete the same few keys of a bucket at once, half of them with strict quorums. A write
 * carries the context of a read just before, an older one, or none. Some values expire, and some acknowledged writes
 * are sent again as if their answer had been lost.
 */
final class ValueWorkload implements Workload {
    static final int MAX_TTL_SECONDS = 5;
    private static final Duration CONVERGENCE = Duration.ofMinutes(3);

    private final Clients clients;
    private final KeyRequests requests;
    private final String bucket;
    private final String policy;
    private final Map<Key, Seen> olderContexts = new ConcurrentHashMap<>();

    ValueWorkload(Clients clients, KeyRequests requests, String bucket, String policy) {
        this.clients = clients;
        this.requests = requests;
        this.bucket = bucket;
        this.policy = policy;
    }

    @Override
    public Duration gap() {
        return Duration.ofMillis(200);
    }

    @Override
    public void prepare() {
        clients.setPolicy(bucket, policy);
    }

    @Override
    public void step(Random random) {
        boolean strict = random.nextBoolean();
        int choice = random.nextInt(10);
        Key key = requests.pick(bucket, random, choice < 5 ? 0.6 : 0.05);
        if (choice < 5) {
            requests.get(key, strict).ifPresent(seen -> olderContexts.put(key, seen));
        } else if (choice < 8) {
            write(key, strict, requests.get(key, strict).orElse(null), random);
        } else {
            write(key, strict, choice == 8 ? olderContexts.get(key) : null, random);
        }
    }

    private void write(Key key, boolean strict, @Nullable Seen seen, Random random) {
        String name = requests.nextName();
        boolean isDelete = seen != null && random.nextInt(6) == 0;
        int ttlSeconds = !isDelete && random.nextInt(8) == 0 ? 1 + random.nextInt(MAX_TTL_SECONDS) : 0;
        UnaryOperator<HttpRequest.Builder> details = request -> {
            request.header("Idempotency-Key", name);
            Optional.ofNullable(seen).ifPresent(basis -> request.header("Gramme-Context", basis.context()));
            if (ttlSeconds > 0) {
                request.header("Gramme-Ttl", Integer.toString(ttlSeconds));
            }
            return isDelete
                    ? request.DELETE()
                    : request.PUT(HttpRequest.BodyPublishers.ofString(KeyRequests.valueOf(name)));
        };
        List<Answer> answers = new ArrayList<>(clients.send(KeyRequests.path(key, strict), details));
        if (answers.getLast().isServed() && random.nextInt(20) == 0) {
            LockSupport.parkNanos(Duration.ofMillis(random.nextInt(1_000)).toNanos());
            answers.addAll(clients.send(KeyRequests.path(key, strict), details));
        }
        Operation.Put put = new Operation.Put(
                name,
                isDelete,
                ttlSeconds,
                seen == null ? null : seen.operation(),
                requests.attempts(key, strict, answers));
        clients.journal().add(key, put);
        if (put.attempts().getLast().outcome() instanceof PutOutcome.Written written
                && !written.dot().equals(Operation.UNKNOWN_DOT)
                && written.context().covers(written.dot())) {
            olderContexts.put(key, new Seen(key, put, answers.getLast().context()));
        }
    }

    /** Looks at the owners first, because a read would repair them. */
    @Override
    public void finish() {
        long deadlineNanos = clients.nowNanos() + CONVERGENCE.toNanos();
        for (Key key : clients.journal().keys(bucket)) {
            Operation.Holdings holdings = holdings(key);
            while (!agree(holdings) && clients.nowNanos() < deadlineNanos) {
                LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
                holdings = holdings(key);
            }
            if (holdings.dots().size() < KeyRequests.REPLICAS) {
                throw new AssertionError("not all owners of " + key + " answer: " + holdings.describe());
            }
            clients.journal().add(key, holdings);
            requests.getFinally(key);
        }
    }

    private static boolean agree(Operation.Holdings holdings) {
        return holdings.dots().size() == KeyRequests.REPLICAS
                && Set.copyOf(holdings.dots().values()).size() == 1;
    }

    private Operation.Holdings holdings(Key key) {
        Answer answer =
                clients.insist("/v1/explain/" + bucket + "/" + key.name().text(), HttpRequest.Builder::GET);
        SortedMap<NodeId, List<Dot>> dots = new TreeMap<>();
        for (JsonNode replica : Values.json(answer.body()).path("replicas")) {
            if (replica.path("owner").asBoolean()
                    && replica.path("answer").asText().equals("ok")) {
                dots.put(new NodeId(replica.path("node").asText()), dotsOfValues(replica));
            }
        }
        return new Operation.Holdings(answer.beganNanos(), dots);
    }

    private static List<Dot> dotsOfValues(JsonNode replica) {
        return replica.path("siblings")
                .valueStream()
                .filter(sibling -> !sibling.path("deleted").asBoolean()
                        && !sibling.path("expired").asBoolean())
                .map(sibling -> KeyRequests.dotOf(sibling.path("dot").asText()))
                .toList();
    }
}
