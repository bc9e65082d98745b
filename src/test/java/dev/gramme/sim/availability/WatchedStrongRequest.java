package dev.gramme.sim.availability;

import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Ballot;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.scenario.Feature;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Follows the owners of a strong key during one request. It must be decided if a majority of them is unhindered, and
 * its deadline leaves time to take over from each silent proposer.
 */
public final class WatchedStrongRequest {
    private final SimCluster cluster;
    private final Recoveries recoveries;
    private final MissedVotes missedVotes;
    private final NodeProcess asked;
    private final Key key;
    private final int partition;
    private final boolean isWrite;
    private final int timeoutMillis;

    /** The node divides this time among the proposers, even if the client gives up sooner. */
    private final int nodeTimeoutMillis;

    private final long beganNanos;
    private final boolean beganCalm;
    private final Hindrances hindrances;
    private final Set<Excuse> bearable = new HashSet<>(Set.of(Excuse.MESSAGE_LOST, Excuse.DISK_REFUSES));
    private final SortedSet<NodeId> involved = new TreeSet<>();
    private final Set<List<NodeId>> quorums = new LinkedHashSet<>();
    private final Set<List<Long>> rings = new LinkedHashSet<>();
    private final Set<ClusterView> ownViews = new HashSet<>();
    private final Set<Long> messageIds = new HashSet<>();
    private final Set<Ballot> prepared = new HashSet<>();

    /** When each proposer last told the asked node to keep waiting. */
    private final Map<NodeId, Long> progressNanos = new HashMap<>();

    /** How long the load let each proposer take when the asked node forwarded to it. */
    private final Map<NodeId, Long> underLoadMillis = new HashMap<>();

    private long hopMillis;
    private boolean isCrowded;

    public WatchedStrongRequest(
            SimCluster cluster,
            MissedVotes missedVotes,
            NodeProcess asked,
            Key key,
            boolean isWrite,
            int timeoutMillis,
            RequestOptions options) {
        this.cluster = cluster;
        this.recoveries = cluster.reachableQuorums().recoveries();
        this.missedVotes = missedVotes;
        this.asked = asked;
        this.key = key;
        this.partition = cluster.partitionOf(key);
        this.isWrite = isWrite;
        this.timeoutMillis = timeoutMillis;
        this.nodeTimeoutMillis = options.timeoutMillis();
        this.beganNanos = cluster.timeline().nowNanos();
        recoveries.observe();
        this.beganCalm = recoveries.isCalmFor(asked.node());
        Demands demands =
                new Demands(key, partition, /* isPut= */ true, /* isStrict= */ true, /* isLocal= */ false, isWrite);
        this.hindrances = new Hindrances(cluster, recoveries, demands, asked);
        involved.add(asked.node());
        note(asked.topology());
        observe();
        if (hindrances.of(asked.node()).contains(Excuse.COPY_INCOMPLETE)) {
            bearable.add(Excuse.COPY_INCOMPLETE);
        }
        for (NodeId owner : involved) {
            if (involved.stream().anyMatch(proposer -> missedVotes.isAwaited(key, owner, proposer))) {
                hindrances.add(owner, Excuse.MESSAGE_LOST);
            }
        }
    }

    public void observe() {
        hopMillis = Math.max(hopMillis, cluster.network().conditions().timelyHopMillis());
        ownViews.add(asked.view());
        if (cluster.node(asked.node()).process() != asked) {
            hindrances.add(asked.node(), Excuse.NODE_DOWN);
        }
        for (SimNode node : hindrances.observe(new TreeSet<>(involved))) {
            observeQueue(node.process());
            note(node.process().topology());
            observeVoter(node);
        }
    }

    private void note(Topology topology) {
        rings.add(List.of(topology.settled().version(), topology.latest().version()));
        quorums.addAll(topology.quorums(partition));
        involved.addAll(topology.owners(partition));
        for (NodeId node : involved) {
            boolean isJoiningOrLeaving = (!topology.settled().members().containsKey(node) && topology.phase() == null)
                    || !topology.latest().members().containsKey(node);
            if (!topology.serves(node) || (node.equals(asked.node()) && isJoiningOrLeaving)) {
                hindrances.add(node, Excuse.NOT_IN_RING);
            }
        }
    }

    /** A new owner's vote counts without the data, until the last phase of the ring change. */
    private void observeVoter(SimNode node) {
        NodeId id = node.id();
        Topology topology = node.process().topology();
        boolean needsCopy = topology.settled().owns(id, partition)
                || (topology.owns(id, partition) && topology.phase() == Phase.READY);
        if ((needsCopy && node.wasIncompleteSince(partition, beganNanos))
                || node.disk().incompletePartitions().isDamaged(partition)
                || (!node.process().view().isDiskChecked() && !recoveries.mustBeConfirmed(id))) {
            hindrances.add(id, Excuse.COPY_INCOMPLETE);
        }
        if (recoveries.mayRefuseAfterLongPause(id)) {
            hindrances.add(id, Excuse.NODE_RETURNING);
        }
        if (key.bucket().equals(Bucket.STRONG) && !node.buckets().containsKey(Bucket.STRONG)) {
            hindrances.add(id, Excuse.CATALOGUE_MISSED);
        }
    }

    /** A command and its round fill a tiny queue. */
    public void observeQueue(NodeProcess process) {
        isCrowded |= cluster.scenario().has(Feature.TINY_QUEUES)
                && involved.contains(process.node())
                && process.requestsInFlight(key) > 1;
    }

    /** Requests for one key share their rounds, so each lost or late message about the key counts. */
    public void sent(NodeId from, NodeId to, Message message, long lateMillis) {
        if (message instanceof Message.KeyRequest about && about.key().equals(key)) {
            messageIds.add(about.id());
            if (about instanceof VoteRequest.Prepare prepare) {
                prepared.add(prepare.ballot());
            }
            if (about instanceof Message.CoordinatePut && from.equals(asked.node())) {
                forwardedTo(to);
            }
            hindrances.noteMessage(to, lateMillis);
        } else if (message instanceof Message.KeyReply reply
                && (messageIds.contains(reply.id())
                        || (reply instanceof Vote vote && missedVotes.isAbout(key, vote)))) {
            if (reply instanceof Message.Progress && to.equals(asked.node())) {
                progressNanos.put(from, cluster.timeline().nowNanos());
            }
            hindrances.noteMessage(from, lateMillis);
        }
    }

    /** See {@code ForwardRules.underLoadMillis}. */
    private void forwardedTo(NodeId proposer) {
        List<RequestKind> kinds = isWrite
                ? List.of(RequestKind.PROPOSAL, RequestKind.STORE)
                : List.of(RequestKind.FORWARDED_READ, RequestKind.STORE, RequestKind.READ);
        kinds.forEach(kind -> underLoadMillis.merge(proposer, asked.underLoadMillis(key, kind), Math::max));
        if (hindrances.forwardedTo().add(proposer)) {
            observe();
        }
    }

    /** Returns why the request may have stayed undecided; null if it had to be decided. */
    public @Nullable Excuse excuse() {
        return hindrances.excuse(this::excuse);
    }

    private @Nullable Excuse excuse(long delayMillis) {
        if (isCrowded) {
            return Excuse.OVERLOADED;
        }
        for (Excuse own : hindrances.of(asked.node())) {
            if (!bearable.contains(own)) {
                return own;
            }
        }
        for (List<NodeId> owners : quorums) {
            if (2 * owners.stream().filter(this::isUnhindered).count() <= owners.size()) {
                return owners.stream()
                        .flatMap(owner -> hindrances.of(owner).stream())
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
            }
        }
        if (hadUnconfirmedWrongTime()) {
            return Excuse.CLOCK_WITHOUT_WITNESS;
        }
        return excuseByTime(delayMillis);
    }

    /** Such a node refuses writes that depend on a clock that is not set, or takes them for late. */
    private boolean hadUnconfirmedWrongTime() {
        return involved.stream()
                .filter(node -> node.equals(asked.node()) || isUnhindered(node))
                .filter(node -> !isCalm() || !recoveries.mustBeConfirmed(node))
                .flatMap(node -> cluster.history().times().during(node, beganNanos, Long.MAX_VALUE))
                .anyMatch(time -> !time.isConfirmed() && time.aheadMillis() != 0);
    }

    private @Nullable Excuse excuseByTime(long delayMillis) {
        List<NodeId> silent = involved.stream().filter(this::maySilentlyPropose).toList();
        long far = cluster.sites().roundTripMillis();
        int refusing = (int) involved.stream()
                .filter(node -> !isUnhindered(node) && !hindrances.mayBeSilent(node))
                .count();
        WorstCase worst = new WorstCase(2 * hopMillis + far, far, delayMillis, silent.size(), 0, refusing);
        int rivalBallots = Math.max(0, prepared.size() - 1);
        boolean isUndisturbed = silent.isEmpty() && delayMillis == 0 && isCalm();
        if (isUndisturbed && worst.isAmple(timeoutMillis, rivalBallots)) {
            return null;
        }
        if (rings.size() > 1) {
            return isUndisturbed && worst.isAmple(timeoutMillis, 0) ? Excuse.PROPOSERS_COMPETED : Excuse.NOT_IN_RING;
        }
        long progressMillis = silent.stream()
                .filter(progressNanos::containsKey)
                .mapToLong(node -> (progressNanos.get(node) - beganNanos) / Timeline.MILLI)
                .max()
                .orElse(-1);
        long loadMillis = silent.stream()
                .mapToLong(node -> underLoadMillis.getOrDefault(node, 0L))
                .max()
                .orElse(0);
        WorstCase.Takeover takeover = new WorstCase.Takeover(nodeTimeoutMillis, loadMillis, progressMillis);
        if (!worst.proposalEndsWithin(timeoutMillis, takeover, 0)) {
            return Excuse.DEADLINE_TOO_SHORT;
        }
        return worst.proposalEndsWithin(timeoutMillis, takeover, rivalBallots) ? null : Excuse.PROPOSERS_COMPETED;
    }

    /** A suspect is asked before a healthy owner only if that is suspected too. */
    private boolean maySilentlyPropose(NodeId node) {
        boolean isAnyMisjudged = involved.stream()
                .filter(this::isUnhindered)
                .anyMatch(other -> ownViews.stream().anyMatch(view -> !view.isWritable(other)));
        return hindrances.forwardedTo().contains(node)
                && hindrances.mayBeSilent(node)
                && !(isCalm() && hindrances.isOutOfReach(node))
                && ownViews.stream().anyMatch(view -> isAnyMisjudged ? view.mayAnswer(node) : view.isReadable(node));
    }

    private boolean isUnhindered(NodeId node) {
        return hindrances.of(node).isEmpty();
    }

    private boolean isCalm() {
        return beganCalm && cluster.undisturbedSinceNanos() < beganNanos && recoveries.isCalmFor(asked.node());
    }

    @Override
    public String toString() {
        return "a request for " + key + " (timeout " + timeoutMillis + " ms) reached " + asked.node() + " at "
                + History.seconds(beganNanos) + " and needed most of " + quorums + "; hindered " + hindrances
                + ", rings " + rings + ", " + prepared.size() + " ballots, last fault at "
                + History.seconds(cluster.undisturbedSinceNanos());
    }
}
