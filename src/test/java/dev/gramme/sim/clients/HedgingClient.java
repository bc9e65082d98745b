package dev.gramme.sim.clients;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.RetriedWrite;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.sim.checks.history.HedgesKeepLaterWrites;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.Write;
import java.util.List;
import java.util.function.Consumer;

/**
 * The only writer of one key, which hedges all its writes. They come in bursts, so that delayed duplicates meet later
 * writes. The first burst is long enough for the key to forget its beginning.
 */
public final class HedgingClient {

    private static final int SHORT_BURST = 3;
    private static final long GAP_NANOS = 3 * Timeline.MILLI;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final Key key;
    private final RequestOptions options;
    private final long endNanos;
    private final int longBurst;

    private HedgingClient(SimCluster cluster, String bucket) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("hedging in " + bucket);
        this.key = Key.of(bucket, "raced");
        this.options = cluster.sites()
                .adapted(
                        RequestOptions.DEFAULT
                                .withQuorum(random.chance(0.5) ? Quorum.STRICT : Quorum.SLOPPY)
                                .withTimeoutMillis(700),
                        false);
        this.longBurst = cluster.limits().retryWindow().replacedWrites() + 8;
        this.endNanos = timeline.nowNanos() + cluster.scenario().faultSeconds() * Timeline.SECOND;
    }

    /** Starts the clients of a simulation. They stop when its faults do. */
    public static void begin(SimCluster cluster) {
        if (HedgedWrite.isUsedIn(cluster)) {
            for (String bucket : List.of(Bucket.SIBLINGS, Bucket.LAST_WRITE_WINS)) {
                HedgingClient client = new HedgingClient(cluster, bucket);
                client.rest(client.longBurst);
            }
        }
    }

    private void rest(int nextBurst) {
        timeline.after(random.between(1_000, 4_000) * Timeline.MILLI, () -> write(nextBurst));
    }

    private void write(int left) {
        if (timeline.nowNanos() >= endNanos) {
            return;
        }
        Write write =
                cluster.history().write(HedgesKeepLaterWrites.CLIENT, key, random.chance(0.15), CausalPast.NOTHING, 0);
        boolean isBlind = left == longBurst || random.chance(0.3);
        HedgedWrite.Handler handler = (process, dated, reply) -> {
            PutCommand command = new RecordedRequests(cluster, write.client()).command(write, dated);
            if (isBlind) {
                process.put(command, reply);
            } else {
                replace(process, write, new PutCommand(key, CausalContext.EMPTY, 0, command.action(), dated), reply);
            }
        };
        Consumer<Boolean> next = isWritten -> {
            if (left > 1) {
                timeline.after(GAP_NANOS, () -> write(left - 1));
            } else {
                rest(SHORT_BURST);
            }
        };
        HedgedWrite hedged = new HedgedWrite(cluster, random, write, options, handler);
        if (left <= SHORT_BURST) {
            hedged.run(next);
        } else {
            // The first duplicates of the long burst arrive after its end, and the others must not slow it down.
            hedged.run(left > longBurst - SHORT_BURST ? 2 * Timeline.SECOND : 0, 0, next);
        }
    }

    /** Replaces what a read finds, as the Java client's {@code put} and {@code delete} have the node do. */
    private void replace(NodeProcess process, Write write, PutCommand command, Consumer<PutOutcome> reply) {
        ConflictPolicy policy = Bucket.isLastWriteWins(key) ? ConflictPolicy.LAST_WRITE_WINS : ConflictPolicy.SIBLINGS;
        RetryWindow window = cluster.limits().retryWindow();
        process.get(new GetCommand(key, options), outcome -> {
            if (outcome instanceof GetOutcome.Read read
                    && RetriedWrite.find(command, read.versions()) instanceof RetriedWrite retried) {
                process.renew(
                        retried.keeping(read, policy),
                        kept -> reply.accept(retried.outcome(kept, cluster.bucketQuorum())));
            } else if (outcome instanceof GetOutcome.Read read
                    && command.options()
                            .attempt()
                            .rejection(read.versions(), policy, window, read.atMillis())
                            .isEmpty()) {
                PutCommand replacing = command.replacing(read.versions(), window);
                write.sees(cluster.history().pastOf(replacing));
                process.put(replacing, reply);
            } else {
                reply.accept(new PutOutcome.Failed(Failure.UNAVAILABLE, "this copy has ended with its read"));
            }
        });
    }
}
