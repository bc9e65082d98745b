package dev.gramme.sim.sick;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A simulated cluster with a bucket of each kind, and clients that send requests at a fixed rate without retries. */
final class LoadedCluster {
    enum Request {
        GET,
        PUT,
        DOCUMENT,
        PAGE,
        SURVEY,
        STRONG_PAGE,
        STRONG_GET,
        STRONG_PUT,
        TRANSACTION
    }

    /** @param nanos {@link Long#MAX_VALUE} if the request has failed or is unanswered */
    record Sample(Request request, NodeId node, long sentNanos, long nanos) {}

    static final Change INCREMENT = Change.patch(Bytes.utf8("{\"increment\":{\"/n\":1}}"));

    /** Large enough for replicas to answer with its digest. */
    static final String VALUE = "v".repeat(1_000);

    private static final int KEYS = 3_000;

    final SimCluster cluster;
    final Randomness dice;
    final List<Sample> samples = new ArrayList<>();

    LoadedCluster(long seed, int nodes, boolean hasSlowReads, Tampering tampering) {
        this.dice = new Randomness(seed);
        this.cluster = SimCluster.forLatencies(dice, nodes, hasSlowReads, tampering);
        cluster.nodes().forEach(SimNode::start);
        for (int i = 0; i < 100 && !cluster.isFullyReplicated(); i++) {
            pass(200);
        }
        for (ConflictPolicy policy : ConflictPolicy.values()) {
            BucketProperties bucket = BucketProperties.builder(Bucket.streamed(policy))
                    .policy(policy)
                    .quorums(2, 2)
                    .build();
            cluster.nodes().getFirst().process().post(new ControlEvent.SetBucket(1, bucket));
            pass(1_000);
        }
    }

    void pass(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }

    /** Sends a request, and lets time pass until it is answered. */
    <T> T await(Consumer<Consumer<T>> request) {
        List<T> answers = new ArrayList<>();
        request.accept(answers::add);
        for (int i = 0; i < 6_000 && answers.isEmpty(); i++) {
            pass(1);
        }
        return answers.getFirst();
    }

    long count(MetricEvent event) {
        return cluster.metricEvents().getOrDefault(event, 0L);
    }

    /** Sends 500 requests per second to these nodes. */
    void load(List<SimNode> nodes, List<Request> requests, int millis) {
        for (int passed = 0; passed < millis; passed += 2) {
            SimNode node = dice.pick(nodes);
            Request request = dice.pick(requests);
            long sentNanos = cluster.timeline().nowNanos();
            int index = samples.size();
            samples.add(new Sample(request, node.id(), sentNanos, Long.MAX_VALUE));
            send(request, node, outcome -> {
                if (isSuccess(outcome)) {
                    samples.set(
                            index,
                            new Sample(
                                    request,
                                    node.id(),
                                    sentNanos,
                                    cluster.timeline().nowNanos() - sentNanos));
                }
            });
            pass(2);
        }
    }

    private boolean isSuccess(Object outcome) {
        return outcome instanceof PutOutcome.Written
                || outcome instanceof GetOutcome.Read
                || outcome instanceof ListOutcome.Keys
                || (outcome instanceof ListOutcome.Survey survey
                        && survey.pages().size() == cluster.partitions())
                || (outcome instanceof Transaction.Decided decided && decided.isCommitted());
    }

    private void send(Request request, SimNode node, Consumer<Object> then) {
        NodeProcess process = node.process();
        int number = (int) dice.between(0, KEYS);
        Key plain = key(ConflictPolicy.LAST_WRITE_WINS, number);
        Key strong = key(ConflictPolicy.STRONG, number);
        switch (request) {
            case GET -> process.get(new GetCommand(plain, RequestOptions.DEFAULT), then::accept);
            case PUT -> process.put(put(plain, VALUE), then::accept);
            case DOCUMENT -> process.put(increment(key(ConflictPolicy.MERGE, number)), then::accept);
            case PAGE -> process.list(page(plain), then::accept);
            case SURVEY ->
                process.list(
                        new ListCommand.Survey(
                                new ListCommand.Keys(0, KeyRange.all("empty"), 2, false, RequestOptions.DEFAULT),
                                cluster.partitions()),
                        then::accept);
            case STRONG_PAGE -> process.list(page(strong), then::accept);
            case STRONG_GET -> process.get(new GetCommand(strong, RequestOptions.DEFAULT), then::accept);
            case STRONG_PUT -> process.put(put(strong, "v"), then::accept);
            case TRANSACTION ->
                process.transactions()
                        .run(
                                transaction(strong, key(ConflictPolicy.STRONG, number + 1)),
                                Catalogue.of(node.buckets()),
                                then::accept);
        }
    }

    private ListCommand.Keys page(Key key) {
        return new ListCommand.Keys(
                cluster.partitionOf(key), KeyRange.all(key.bucket()), 2, true, RequestOptions.DEFAULT);
    }

    static Key key(ConflictPolicy policy, int number) {
        return Key.of(Bucket.streamed(policy), "k" + number);
    }

    PutCommand put(Key key, String value) {
        Content content = Content.value(Bytes.utf8(value), "text/plain").withIdempotencyKey(newName());
        return new PutCommand(key, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT);
    }

    PutCommand increment(Key key) {
        return new PutCommand(key, CausalContext.EMPTY, 0, INCREMENT.asPatch(newName()), RequestOptions.DEFAULT);
    }

    private Transaction transaction(Key... keys) {
        List<Transaction.Operation> writes = Stream.of(keys)
                .map(key -> new Transaction.Operation(put(key, "v").withMode(Preconditions.NONE), true))
                .toList();
        return new Transaction(newName(), newName(), writes, RequestOptions.DEFAULT_TIMEOUT_MILLIS, 60_000);
    }

    private Bytes newName() {
        return Bytes.utf8(Long.toHexString(dice.next()));
    }
}
