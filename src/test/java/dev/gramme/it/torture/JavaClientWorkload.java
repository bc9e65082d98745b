package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.Bucket;
import dev.gramme.client.CallListener;
import dev.gramme.client.Change;
import dev.gramme.client.Gramme;
import dev.gramme.client.GrammeException;
import dev.gramme.client.RequestFailedException;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import dev.gramme.it.torture.history.NumberedWrites;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ReplacedWrites;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes through the Java client, which is given one URL, finds the other nodes and hedges. Each step makes a quick
 * series of {@link NumberedWrites} to a new key, so that whatever a delayed duplicate does stays visible until the end.
 */
final class JavaClientWorkload implements Workload {
    private static final String SIBLINGS = "hedged-siblings";
    private static final String LATEST = "hedged-latest";
    private static final String DOCUMENTS = "hedged-documents";
    private static final String STRONG = "hedged-strong";
    private static final List<String> BUCKETS = List.of(SIBLINGS, LATEST, DOCUMENTS, STRONG);

    /** Counts the calls, for the report. */
    static final class Counts implements CallListener.Observation {
        private final AtomicLong calls = new AtomicLong();
        private final AtomicLong failed = new AtomicLong();
        private final AtomicLong hedges = new AtomicLong();

        @Override
        public void ended(@Nullable Throwable failure) {
            calls.incrementAndGet();
            failed.addAndGet(failure == null ? 0 : 1);
        }

        @Override
        public void hedged() {
            hedges.incrementAndGet();
        }

        @Override
        public String toString() {
            return calls + " writes, " + hedges + " hedges, " + failed + " given up";
        }
    }

    private final Clients clients;
    private final Gramme gramme;
    /** A call can take ten seconds, and must leave the other workloads their steps. */
    private final Semaphore room = new Semaphore(4);

    private final AtomicInteger keys = new AtomicInteger();
    private final Map<Key, NumberedWrites> written = new ConcurrentHashMap<>();
    private final List<String> violations = new ArrayList<>();

    JavaClientWorkload(Clients clients, String url, Counts counts) {
        this.clients = clients;
        this.gramme = Gramme.builder(url)
                .strict(true)
                .listener((operation, bucket) -> counts)
                .connect();
    }

    @Override
    public Duration gap() {
        return Duration.ofMillis(400);
    }

    @Override
    public void prepare() {
        clients.setPolicy(LATEST, "last-write-wins");
        clients.setPolicy(DOCUMENTS, "merge");
        clients.insist(
                "/v1/buckets/" + STRONG, request -> Clients.withJson(request, "PUT", "{\"consistency\":\"strong\"}"));
    }

    @Override
    public void step(Random random) {
        if (room.tryAcquire()) {
            try {
                int next = keys.incrementAndGet();
                Key key = Key.of(BUCKETS.get(next % BUCKETS.size()), "k" + next);
                int count = random.nextInt(10) == 0 ? ReplacedWrites.MAX_REPLACED + 8 : random.nextInt(2, 6);
                written.put(key, write(key, count, random.nextBoolean()));
            } finally {
                room.release();
            }
        }
    }

    private NumberedWrites write(Key key, int count, boolean isBlind) {
        Bucket<Object> bucket = gramme.bucket(key.bucket(), Object.class);
        String name = key.name().text();
        for (int number = 1; number <= count; number++) {
            try {
                if (isPatched(key)) {
                    bucket.patch(name, Change.increment("/count", 1).and(Change.set("/last", number)));
                } else if (isBlind && key.bucket().equals(LATEST)) {
                    bucket.putBlind(name, number);
                } else {
                    bucket.put(name, number);
                }
            } catch (GrammeException e) {
                return new NumberedWrites(number - 1, !(e instanceof RequestFailedException));
            }
        }
        return new NumberedWrites(count, false);
    }

    private static boolean isPatched(Key key) {
        return key.bucket().equals(DOCUMENTS) || key.bucket().equals(STRONG);
    }

    @Override
    public void finish() {
        gramme.close();
        written.forEach((key, writes) -> check(key, writes).ifPresent(found -> violations.add(key + ": " + found)));
        for (String bucket : BUCKETS) {
            if (written.entrySet().stream()
                    .noneMatch(each -> each.getKey().bucket().equals(bucket)
                            && each.getValue().acknowledged() > 0)) {
                violations.add("the Java client could write nothing to " + bucket);
            }
        }
    }

    private Optional<String> check(Key key, NumberedWrites writes) {
        Answer read =
                clients.insist(KeyRequests.path(key, true) + "&r=" + KeyRequests.REPLICAS, HttpRequest.Builder::GET);
        JsonNode json = Values.json(read.status() == 404 ? "0" : read.body());
        if (isPatched(key)) {
            return writes.violationOfDocument(
                    json.path("count").asInt(), json.path("last").asInt());
        }
        return writes.violationOfValues(
                read.status() == 300
                        ? json.path("siblings")
                                .valueStream()
                                .map(sibling -> sibling.path("text").asInt())
                                .toList()
                        : List.of(json.asInt()));
    }

    @Override
    public List<String> violations() {
        return violations;
    }
}
