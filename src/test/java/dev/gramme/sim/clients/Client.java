package dev.gramme.sim.clients;

import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client. It sends one request at a time, to any node that is up. If a write is not acknowledged, it retries with
 * the same idempotency key or gives up. With its writes it sends the context of an earlier answer, an older one, or two
 * of them joined. Every third client gets its contexts shortened, as the REST API does with long ones.
 */
public final class Client {
    private static final int MAX_ATTEMPTS = 4;
    private static final int REMEMBERED_CONTEXTS = 4;
    /** Share of acknowledgements that get lost on their way, so that the client retries a write that was done. */
    private static final double LOST_ANSWER_SHARE = 0.05;

    private static final double CHAIN_SHARE = 0.02;

    /** So many that the writer's context gets long ranges, or more ranges than it may keep. */
    private static final int CHAIN_WRITES = 24;

    /** The pause before an attempt, the longest deadline and the grace period. */
    private static final long MAX_ATTEMPT_NANOS = 3_800 * Timeline.MILLI;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final Workload workload;
    private final String name;
    private final RecordedRequests requests;
    private final boolean strict;
    private final int strictR;
    private final int strictW;
    private final boolean isLocal;
    private final boolean getsShortContexts;
    /** Has a stream of its own, so that times to live do not shift other random decisions. */
    private final Randomness ttlRandom;
    /** Decides which acknowledgements get lost. */
    private final Randomness lostAnswerRandom;

    private final SortedMap<Key, List<CausalPast>> pasts = new TreeMap<>();
    /** Decides when a chain of writes begins. */
    private final Randomness chainRandom;

    /** How many more writes follow at once, each with the context that the one before has returned. */
    private int chainLeft;

    private boolean finished;

    public Client(SimCluster cluster, int number) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.name = "c" + number;
        this.requests = new RecordedRequests(cluster, name);
        this.random = cluster.random().fork("client " + name);
        this.ttlRandom = random.fork("lives");
        this.lostAnswerRandom = random.fork("answers");
        this.chainRandom = random.fork("chains");
        this.workload = cluster.workload();
        this.strict = random.chance(workload.strictShare());
        int replicas = cluster.scenario().replicas();
        this.strictR = random.chance(0.7) ? cluster.bucketQuorum() : 1 + random.below(replicas);
        this.strictW = replicas + 1 - strictR;
        this.isLocal = number % 2 == 0;
        this.getsShortContexts = number % 3 == 1;
    }

    public void begin() {
        timeline.after(random.exponential(workload.thinkMillis() * Timeline.MILLI), this::runNextOperation);
    }

    /** Starts no new operation from now on. */
    public void finish() {
        finished = true;
    }

    private void runNextOperation() {
        if (finished) {
            return;
        }
        Key key = pickKey();
        List<CausalPast> known = pasts.getOrDefault(key, List.of());
        boolean beginsChain = cluster.scenario().has(Feature.LONG_CONTEXTS) && chainRandom.chance(CHAIN_SHARE);
        chainLeft = beginsChain ? CHAIN_WRITES : 0;
        if (random.chance(0.02)) {
            explain(key);
        } else if (random.chance(workload.readShare())) {
            boolean thenWrites = random.chance(0.45);
            get(key, past -> {
                if (thenWrites) {
                    write(key, random.chance(0.2 * workload.deleteFactor()), past);
                } else {
                    begin();
                }
            });
        } else if (known.isEmpty() || random.chance(0.4)) {
            write(key, random.chance(0.1 * workload.deleteFactor()), CausalPast.NOTHING);
        } else if (random.chance(0.6)) {
            write(key, random.chance(0.25 * workload.deleteFactor()), random.pick(known));
        } else {
            write(
                    key,
                    random.chance(0.1 * workload.deleteFactor()),
                    random.pick(known).join(random.pick(known)));
        }
    }

    private Key pickKey() {
        String bucket = random.chance(0.7) ? Bucket.SIBLINGS : Bucket.LAST_WRITE_WINS;
        return random.chance(0.5)
                ? cluster.key(bucket, "hot", random.below(workload.hotKeys()))
                : cluster.key(bucket, "cold", random.below(workload.coldKeys()));
    }

    private void get(Key key, Consumer<CausalPast> then) {
        NodeProcess process = pickProcess();
        if (process == null) {
            begin();
            return;
        }
        requests.get(process, key, options(process, key, CausalPast.NOTHING), outcome -> {
            if (outcome instanceof GetOutcome.Read read) {
                CausalPast whole = cluster.history().pastOf(read.versions(), read.fastest());
                List<Version> siblings = read.versions().siblings();
                CausalPast past = siblings.size() == 1
                        ? asReceived(key, whole, siblings.getFirst().dot())
                        : whole;
                remember(key, past);
                then.accept(past);
            } else {
                begin();
            }
        });
    }

    private void explain(Key key) {
        NodeProcess process = pickProcess();
        if (process == null) {
            begin();
            return;
        }
        new ReplyOrTimeout<Explanation>(timeline, 5 * Timeline.SECOND, ignored -> begin())
                .run(reply -> process.explain(key, reply));
    }

    private void write(Key key, boolean delete, CausalPast past) {
        boolean expires = !delete && workload.ttlShare() > 0 && ttlRandom.chance(workload.ttlShare());
        int ttlSeconds = expires ? 1 + ttlRandom.below(6) : 0;
        attempt(
                cluster.history().write(name, key, delete, past, ttlSeconds),
                1,
                timeline.nowNanos() + cluster.maxRetryNanos());
    }

    /**
     * @param untilNanos when the last attempt must have ended. Later the cluster may have purged the write, and a retry
     *     would be a new write
     */
    private void attempt(Write write, int number, long untilNanos) {
        NodeProcess process = pickProcess();
        if (process == null) {
            begin();
            return;
        }
        requests.put(process, write, options(process, write.key(), write.seen()), outcome -> {
            if (outcome instanceof PutOutcome.Written written && !lostAnswerRandom.chance(LOST_ANSWER_SHARE)) {
                CausalPast past = pastAfter(write, written);
                remember(write.key(), past);
                if (chainLeft-- > 0 && !finished) {
                    write(write.key(), false, past);
                } else {
                    begin();
                }
            } else if (number < MAX_ATTEMPTS
                    && !finished
                    && timeline.nowNanos() < untilNanos - MAX_ATTEMPT_NANOS
                    && random.chance(0.8)) {
                timeline.after(random.between(10, 500) * Timeline.MILLI, () -> attempt(write, number + 1, untilNanos));
            } else {
                begin();
            }
        });
    }

    /**
     * Returns what the writer has seen after this answer: everything it had seen before, and its own version if the
     * context covers it. The context leaves the version out where it would also cover a concurrent sibling.
     */
    private CausalPast pastAfter(Write write, PutOutcome.Written written) {
        BitSet versions = (BitSet) write.seen().versions().clone();
        BitSet writes = (BitSet) write.seen().writes().clone();
        CausalContext context = written.context();
        if (context.covers(written.dot())) {
            VersionLedger.KnownVersion known = cluster.history().ledger().find(written.dot());
            if (known != null) { // Otherwise a later write beat it at once.
                versions.set(known.number());
            }
            writes.set(write.number());
        }
        CausalPast past = new CausalPast(context, written.time(), written.coordinator(), versions, writes);
        return context.covers(written.dot()) ? asReceived(write.key(), past, written.dot()) : past;
    }

    /** A shortened context must replace all that the whole one would. */
    private CausalPast asReceived(Key key, CausalPast past, Dot version) {
        if (!getsShortContexts && !past.clientContext().isLong()) {
            return past;
        }
        ConflictPolicy policy = Bucket.isLastWriteWins(key) ? ConflictPolicy.LAST_WRITE_WINS : ConflictPolicy.SIBLINGS;
        ClientContext sent = new ClientContext(past.context(), past.time(), past.fastest()).shortened(policy, version);
        return new CausalPast(sent.seen(), sent.time(), sent.fastest(), past.versions(), past.writes());
    }

    private void remember(Key key, CausalPast past) {
        List<CausalPast> known = pasts.computeIfAbsent(key, k -> new ArrayList<>());
        known.add(past);
        if (known.size() > REMEMBERED_CONTEXTS) {
            known.removeFirst();
        }
    }

    private RequestOptions options(NodeProcess process, Key key, CausalPast past) {
        return cluster.sites()
                .adapted(cluster.quorums().inBucket(key, process.node(), optionsInOneSite(past)), isLocal);
    }

    private RequestOptions optionsInOneSite(CausalPast past) {
        int timeoutMillis = List.of(700, 1_500, 3_000).get(random.below(3));
        if (strict) {
            return RequestOptions.STRICT
                    .withR(strictR)
                    .withW(strictW)
                    .withTimeoutMillis(timeoutMillis)
                    .withPreferred(past.fastest());
        }
        int r = quorum();
        return RequestOptions.DEFAULT
                .withR(r)
                .withW(r == 1 ? 1 : quorum())
                .withQuorum(random.chance(0.1) ? Quorum.STRICT : Quorum.SLOPPY)
                .withTimeoutMillis(timeoutMillis)
                .withPreferred(past.fastest());
    }

    /** Returns 0 for the usual quorum. */
    private int quorum() {
        if (random.chance(workload.weakQuorumShare())) {
            return 1;
        }
        return random.chance(0.5) ? 0 : 1 + random.below(cluster.scenario().replicas());
    }

    /**
     * Picks a node that is up, or null if there is none. The node may be paused, and now and then it is not in the
     * ring.
     */
    private @Nullable NodeProcess pickProcess() {
        List<NodeProcess> serving = cluster.serving();
        if (!serving.isEmpty() && random.chance(0.97)) {
            return random.pick(serving);
        }
        List<NodeProcess> up = cluster.nodes().stream()
                .map(SimNode::process)
                .filter(process -> process != null && !cluster.hasFoundedAgain(process))
                .toList();
        return up.isEmpty() ? null : random.pick(up);
    }
}
