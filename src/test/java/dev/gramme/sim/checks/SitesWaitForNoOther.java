package dev.gramme.sim.checks;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.availability.Recoveries;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Write;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a request with a local quorum, or with the bucket's sloppy one, succeeds sooner than a message could
 * reach another site and return. That holds whenever enough owners in the asked node's site work, whatever the link
 * does.
 */
public final class SitesWaitForNoOther extends LiveChecker {
    /** Gets ask an owner last for a second after it has reported an incomplete replica. */
    private static final long AVOIDED_NANOS = 1_100 * Timeline.MILLI;

    private final SimCluster cluster;

    public SitesWaitForNoOther(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** Call this when a request begins, and the result with whether it has succeeded when it ends. */
    public Consumer<Boolean> watch(NodeProcess asked, Key key, RequestOptions options) {
        BiConsumer<Boolean, @Nullable Excuse> ended = watchExcusable(asked, key, options);
        return hasSucceeded -> ended.accept(hasSucceeded, null);
    }

    /** A request that the caller excuses may fail, but must not take longer. */
    private BiConsumer<Boolean, @Nullable Excuse> watchExcusable(NodeProcess asked, Key key, RequestOptions options) {
        long invoked = cluster.timeline().nowNanos();
        boolean isOfSite = options.quorum() == Quorum.LOCAL || (!options.strict() && options.r() + options.w() == 0);
        // A member that gets another zone stays where it is.
        boolean areZonesTrue = !cluster.scenario().has(Fault.CHANGE_ZONE);
        if (!cluster.sites().areApart() || !areZonesTrue || !isOfSite || !isSiteAble(asked, key, invoked)) {
            return (hasSucceeded, excuse) -> {};
        }
        long epoch = asked.topology().epoch();
        boolean needsMovingNode = needsMovingNode(asked, key);
        return (hasSucceeded, excuse) -> {
            long nanos = cluster.timeline().nowNanos() - invoked;
            if (asked.topology().epoch() == epoch && isSiteAble(asked, key, invoked)) {
                boolean isLate = nanos >= cluster.sites().roundTripMillis() * Timeline.MILLI;
                if (needsMovingNode && (isLate || !hasSucceeded)) {
                    judges(Excuse.NODE_RETURNING);
                    return;
                }
                boolean mustSucceed = judges(excuse);
                cluster.reached(
                        cluster.network().splits().isEmpty()
                                ? RareCase.SITE_ANSWERED_ALONE
                                : RareCase.SITE_ANSWERED_DURING_CUT);
                if ((mustSucceed && !hasSucceeded) || isLate) {
                    addFinding("a " + options.quorum().text() + " request for " + key + " at " + asked.node()
                            + (hasSucceeded ? " succeeded" : " failed") + " after " + History.seconds(nanos));
                }
            }
        };
    }

    /** Whether the asked node, or one of the key's owners in its site, has only just started at a new address. */
    private boolean needsMovingNode(NodeProcess asked, Key key) {
        List<NodeId> owners = asked.topology().settled().owners(cluster.partitionOf(key));
        return Stream.concat(Stream.of(asked.node()), cluster.sites().near(asked.node(), owners).stream())
                .map(cluster::node)
                .anyMatch(new Recoveries(cluster)::mayBeMoving);
    }

    /** Like {@link #watch}, for an attempt at a write. A refusal that is due must come as promptly as a success. */
    public Consumer<@Nullable PutOutcome> watchWrite(NodeProcess asked, Write write, RequestOptions options) {
        BiConsumer<Boolean, @Nullable Excuse> ended = watchExcusable(asked, write.key(), options);
        BooleanSupplier mayHaveExpired =
                isPatch(write) && awaitsTime(asked, write.key()) ? watchExpiry(asked, write.key()) : () -> false;
        return outcome -> ended.accept(
                outcome instanceof PutOutcome.Written
                        || (outcome instanceof PutOutcome.Failed failed
                                && failed.failure().isSameEverywhere()),
                outcome instanceof PutOutcome.Failed refused
                                && isForUnconfirmedTime(refused)
                                && mayHaveExpired.getAsBoolean()
                        ? Excuse.TIME_UNCONFIRMED
                        : null);
    }

    private boolean isPatch(Write write) {
        return Bucket.hasDocuments(write.key())
                && !write.delete()
                && cluster.history().documents().change(write.number()).kind() != DocumentChange.Kind.PUT;
    }

    /** The result tells whether a version has expired that one of the site's owners holds now, or may receive. */
    private BooleanSupplier watchExpiry(NodeProcess asked, Key key) {
        List<SimNode> owners =
                cluster.sites().near(asked.node(), asked.topology().settled().owners(cluster.partitionOf(key))).stream()
                        .map(cluster::node)
                        .toList();
        List<VersionSet> held =
                owners.stream().map(owner -> owner.disk().visible().state(key)).toList();
        long beganMillis = latestMillis(owners);
        return () -> cluster.history()
                .storedDocuments()
                .versionsOf(key)
                .filter(version -> version.content().isExpired(Math.max(beganMillis, latestMillis(owners))))
                .map(Version::dot)
                .anyMatch(dot -> held.stream()
                        .anyMatch(state -> !state.context().covers(dot)
                                || state.siblings().stream().map(Version::dot).anyMatch(dot::equals)));
    }

    private static long latestMillis(List<SimNode> nodes) {
        return nodes.stream().mapToLong(node -> node.now().wallMillis()).max().orElseThrow();
    }

    /** The asked node puts the owner's name into a refusal that it passes on. */
    private boolean isForUnconfirmedTime(PutOutcome.Failed refused) {
        return cluster.nodes().stream()
                .anyMatch(node -> refused.detail()
                        .replace(node.id() + "'s", "this node's")
                        .equals(Now.NOT_CONFIRMED));
    }

    /**
     * Whether none of the site's owners has a confirmed time or must have one yet, as after a restart during a cut.
     * They then refuse to patch a document that seems to have expired, because that would remove its content.
     */
    private boolean awaitsTime(NodeProcess asked, Key key) {
        if (!cluster.sites().areApart()
                || !isSiteAble(asked, key, cluster.timeline().nowNanos())) {
            return false;
        }
        List<NodeId> owners = asked.topology().settled().owners(cluster.partitionOf(key));
        Recoveries recoveries = new Recoveries(cluster);
        return cluster.sites().near(asked.node(), owners).stream()
                .allMatch(owner -> !cluster.node(owner).now().isConfirmed() && !recoveries.mustBeConfirmed(owner));
    }

    /** Whether all of the site's owners, at least two, have worked for a while, with complete replicas and one ring. */
    private boolean isSiteAble(NodeProcess asked, Key key, long invoked) {
        Ring ring = asked.topology().settled();
        int partition = cluster.partitionOf(key);
        List<NodeId> owners = cluster.sites().near(asked.node(), ring.owners(partition));
        return cluster.nodesUndisturbedSinceNanos() + Recoveries.DETECTION_NANOS <= invoked
                && new CalmCluster(cluster).isUnhindered()
                && ring.members().containsKey(asked.node())
                && owners.size() > 1
                && cluster.sites().near(asked.node(), ring.memberIds()).stream()
                        .allMatch(member -> isSettledOn(ring, cluster.node(member))
                                && cluster.network().isConnected(asked.node(), member)
                                && cluster.network().isConnected(member, asked.node()))
                && owners.stream()
                        .noneMatch(owner -> cluster.node(owner).wasIncompleteSince(partition, invoked - AVOIDED_NANOS));
    }

    private static boolean isSettledOn(Ring ring, SimNode node) {
        NodeProcess process = node.process();
        return node.isWorking()
                && !node.disk().isKnownFull()
                && !node.disk().isFull()
                && !node.disk().readErrors().isAny()
                && process != null
                && process.topology().target() == null
                && process.topology().settled().version() == ring.version();
    }
}
