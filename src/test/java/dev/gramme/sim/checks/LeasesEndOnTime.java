package dev.gramme.sim.checks;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Version;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.NodeTimes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks leases, which are the values of strong keys that have a time to live. A lease counts from the majority's time
 * even if its node's clock has just jumped, and no read shows it after its end.
 */
public final class LeasesEndOnTime extends LiveChecker {
    private record Lease(Key key, Bytes idempotencyKey) {}

    private final SimCluster cluster;

    /** The ends that the attempts at each lease may have given it. */
    private final Map<Lease, LongSummaryStatistics> ends = new HashMap<>();

    /** The keys of those leases. Transactions use others, whose values outlive their expiry while they are locked. */
    private final Set<Key> leased = new HashSet<>();

    private Consumer<SimNode> beforeNext = node -> {};

    public LeasesEndOnTime(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** Runs the action once, just before a node dates a lease. */
    public void beforeNext(Consumer<SimNode> action) {
        beforeNext = action;
    }

    /** The process is about to date a client's write. */
    public void dating(NodeProcess process, PutCommand command) {
        int ttlSeconds = command.options().ttlSeconds();
        if (!Bucket.isStrong(command.key())
                || TimeToLive.expiresMillis(ttlSeconds, 0, 0) == 0
                || !(command.action() instanceof Action.Put put)
                || put.content().tombstone()
                || put.expiresMillis() != 0) {
            return;
        }
        SimNode node = cluster.node(process.node());
        beforeNext.accept(node);
        beforeNext = any -> {};
        leased.add(command.key());
        ends.computeIfAbsent(leaseOf(command), first -> new LongSummaryStatistics())
                .accept(node.now().wallMillis() + process.time().doubtMillis() + ttlSeconds * 1_000L);
    }

    public void answered(PutCommand command, PutOutcome outcome) {
        if (outcome instanceof PutOutcome.Written written
                && written.expiresMillis() != 0
                && ends.get(leaseOf(command)) instanceof LongSummaryStatistics end) {
            judged();
            long lateMillis = written.expiresMillis() - Math.clamp(written.expiresMillis(), end.getMin(), end.getMax());
            if (lateMillis != 0) {
                addFinding("a lease of " + command.key() + " ends " + lateMillis + " ms too late");
            }
        }
    }

    /** Returns a receiver that checks the answer to a get which begins now, and passes it on. */
    public Consumer<GetOutcome> checking(SimNode asked, Key key, Consumer<GetOutcome> answer) {
        long askedNanos = nowNanos();
        long askedMillis = asked.clock().trueMillis();
        long aheadMillis = asked.clock().aheadMillis();
        return outcome -> {
            if (leased.contains(key) && outcome instanceof GetOutcome.Read read) {
                read.visible().values().stream()
                        .map(Version::content)
                        .filter(content -> content.expiresMillis() != 0)
                        .forEach(lease -> {
                            judged();
                            long slowest = cluster.history()
                                    .times()
                                    .during(null, askedNanos, nowNanos())
                                    .filter(NodeTimes.Sample::isConfirmed)
                                    .mapToLong(NodeTimes.Sample::aheadMillis)
                                    .reduce(aheadMillis, Math::min);
                            if (lease.isExpired(askedMillis + slowest - NodeTimes.ROUNDING_MILLIS)) {
                                addFinding(asked.id() + " shows a lease of " + key + " after its end");
                            }
                        });
            }
            answer.accept(outcome);
        };
    }

    private static Lease leaseOf(PutCommand command) {
        return new Lease(command.key(), command.action().idempotencyKey());
    }
}
