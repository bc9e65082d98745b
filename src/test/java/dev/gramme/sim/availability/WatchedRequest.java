package dev.gramme.sim.availability;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.AttemptTimes;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.availability.PlainRequest.Need;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.network.SimNetwork;
import dev.gramme.sim.scenario.Feature;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Follows the nodes that one request may need, from its arrival to its answer. */
public final class WatchedRequest {
    /** The asked node can leave the request to others despite these. */
    private static final Set<Excuse> BEARABLE =
            EnumSet.of(Excuse.MESSAGE_LOST, Excuse.DISK_REFUSES, Excuse.COPY_INCOMPLETE);

    private final SimCluster cluster;
    private final Recoveries recoveries;
    private final ForwardBacklogs backlogs;
    private final SlowReplicas slowReplicas;
    private final NodeProcess asked;
    private final PlainRequest request;
    private final long beganNanos;
    private final boolean beganCalm;
    private final Hindrances hindrances;
    private final Set<Need> needs = new LinkedHashSet<>();
    private final SortedSet<NodeId> members = new TreeSet<>();
    private final Set<ClusterView> views = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Long> messageIds = new HashSet<>();
    private final Set<NodeId> crowded = new HashSet<>();
    private final Set<NodeId> contacted = new HashSet<>();

    /** Owners that have left the put to a fallback, because they don't know yet whether they have missed a purge. */
    private final Set<NodeId> withoutFences = new HashSet<>();

    private final LaterAttempts laterAttempts = new LaterAttempts();
    private long hopMillis;
    private boolean hasDamagedOwner;
    private boolean wasCalledInvalid;

    /** Why the asked node's own replica makes it refuse the put; null if it does not. */
    private @Nullable Excuse ownRefusal;

    public WatchedRequest(
            SimCluster cluster,
            Recoveries recoveries,
            ForwardBacklogs backlogs,
            SlowReplicas slowReplicas,
            NodeProcess asked,
            PlainRequest request) {
        this.cluster = cluster;
        this.recoveries = recoveries;
        this.backlogs = backlogs;
        this.slowReplicas = slowReplicas;
        this.asked = asked;
        this.request = request;
        this.beganNanos = cluster.timeline().nowNanos();
        this.beganCalm = recoveries.isCalmFor(asked.node());
        this.hindrances = new Hindrances(cluster, recoveries, request.demands(), asked);
        members.addAll(asked.topology().membersAndEvicted());
        members.add(asked.node());
        if (cluster.node(asked.node()).process() != asked) {
            hindrances.add(asked.node(), Excuse.NODE_DOWN);
        }
        observe();
    }

    public void observe() {
        hopMillis = Math.max(hopMillis, cluster.network().conditions().timelyHopMillis());
        for (SimNode node : hindrances.observe(members)) {
            observeQueue(node.process());
            ClusterView view = node.process().view();
            if (view.serves(asked.node()) && (request.isPut() || node.process() == asked) && views.add(view)) {
                String name = request.key().bucket();
                BucketProperties bucket = node.buckets()
                        .getOrDefault(
                                name,
                                BucketProperties.defaults(name, view.ring().replicas()));
                needs.addAll(request.needs(view, bucket, asked.view().sites()));
                view.topology().membersAndEvicted().stream()
                        .filter(members::add)
                        .forEach(added -> hindrances.add(added, Excuse.NOT_IN_RING));
            }
        }
        for (NodeId owner : owners()) {
            hasDamagedOwner |= hindrances.of(owner).contains(Excuse.DISK_REFUSES)
                    || cluster.node(owner).disk().incompletePartitions().isDamaged(request.partition());
        }
        if (ownRefusal == null && request.command() instanceof PutCommand put) {
            ownRefusal = refusalByReplica(put);
        }
    }

    private @Nullable Excuse refusalByReplica(PutCommand put) {
        VersionSet held = cluster.node(asked.node()).disk().visible().state(put.key());
        if (put.action() instanceof Action.Put(Content content)
                && cluster.history().ledger().mistakesRetry(held, content)) {
            return Excuse.ALTERED_IN_MEMORY;
        }
        // A PUT or DELETE of a document needs all that its client has read.
        boolean mustReadAgain = Bucket.hasDocuments(put.key())
                && Change.isWhole(put.action())
                && !held.context().covers(put.seen());
        return mustReadAgain ? Excuse.WRITE_REFUSED : null;
    }

    /** Two requests fill a tiny queue. */
    public void observeQueue(NodeProcess process) {
        if (cluster.scenario().has(Feature.TINY_QUEUES) && process.requestsInFlight(request.key()) > 1) {
            crowded.add(process.node());
        }
    }

    /** A lost or late message that may belong to the request hinders the node that was asked for something. */
    public void sent(NodeId from, NodeId to, Message message, long lateMillis) {
        if (message instanceof Message.KeyRequest about && mayBeOwn(from, about)) {
            messageIds.add(about.id());
            contacted.add(to);
            if (about instanceof Message.ReplicaPut put) {
                laterAttempts.sent(from, to, put, cluster.timeline().nowNanos());
            }
            if (about instanceof Message.CoordinatePut
                    && from.equals(asked.node())
                    && hindrances.forwardedTo().add(to)) {
                observe();
            }
            noteMessage(to, lateMillis);
        } else if (message instanceof Message.KeyReply reply && messageIds.contains(reply.id())) {
            wasCalledInvalid |= reply instanceof Message.CoordinatePutReply(long id, PutOutcome.Failed failed)
                    && failed.failure().isSameEverywhere();
            if (reply instanceof Message.CoordinatePutReply(long id, PutOutcome outcome) && lacksFences(outcome)) {
                withoutFences.add(from);
            }
            // A link that passes only small messages counts as cut off, yet an owner's refusal gets through.
            hasDamagedOwner |= reply instanceof Message.ReplicaGetReply read
                    && read.status() == ReplicaStatus.STORAGE_BROKEN
                    && lateMillis != SimNetwork.Observer.LOST
                    && to.equals(asked.node())
                    && owners().contains(from)
                    && cluster.node(from).disk().readErrors().affects(request.partition());
            noteMessage(from, lateMillis);
        }
    }

    /** An owner that knows an earlier attempt reports its refusal as indeterminate. */
    private static boolean lacksFences(PutOutcome outcome) {
        return outcome.equals(Coordinator.NO_FENCES)
                || (outcome instanceof PutOutcome.Indeterminate unknown
                        && unknown.detail().equals(Coordinator.NO_FENCES.detail()));
    }

    private boolean mayBeOwn(NodeId from, Message.KeyRequest message) {
        return message.key().equals(request.key())
                && (request.isPut()
                        ? hindrances.mayCoordinate(from)
                        : from.equals(asked.node()) && message instanceof Message.ReplicaGet);
    }

    /** A get asks a silent replica again, so a message that is lost early only delays it. */
    private void noteMessage(NodeId node, long lateMillis) {
        long ageMillis = (cluster.timeline().nowNanos() - beganNanos) / Timeline.MILLI;
        if (lateMillis == SimNetwork.Observer.LOST && !request.isPut()) {
            long far = cluster.sites().roundTripMillis();
            hindrances.delay(node, Excuse.MESSAGE_LOST, WorstCase.repeatMillis(ageMillis, far));
        } else {
            hindrances.noteMessage(node, lateMillis);
        }
    }

    /** Returns why the request may have failed; null if it had to succeed. */
    public @Nullable Excuse excuse(Object outcome) {
        return hindrances.excuse(delayMillis -> excuse(outcome, delayMillis));
    }

    private @Nullable Excuse excuse(Object outcome, long delayMillis) {
        if (isCrowded()) {
            return Excuse.OVERLOADED;
        }
        if (wasCalledInvalid && request.isPut()) {
            return Excuse.WRITE_REFUSED;
        }
        if (outlastsPauses()) {
            return null;
        }
        for (Excuse own : hindrances.of(asked.node())) {
            if (!BEARABLE.contains(own) && (own != Excuse.DISK_SLOW || mayWaitForOwnDisk())) {
                return own;
            }
        }
        for (Need need : needs) {
            Collection<NodeId> candidates = request.options().strict() ? need.owners() : members;
            if (count(candidates, this::counts) < need.count()) {
                return firstHindrance(candidates).orElse(Excuse.NOT_IN_RING);
            }
            if (needsIntactOwner() && count(need.owners(), this::counts) == 0) {
                return firstHindrance(need.owners()).orElse(Excuse.NOT_IN_RING);
            }
        }
        // With W=1, that owner may be the only sound node. Any second one must stand in for it.
        if (count(members, this::counts) == 1 && count(withoutFences, this::counts) == 1) {
            return Excuse.PURGES_UNKNOWN;
        }
        if (request.isLocal() && excuseForLocal() instanceof Excuse local) {
            return local;
        }
        return excuseByTime(outcome, delayMillis);
    }

    /** A put waits for its coordinator's disk. A get asks other replicas instead. */
    private boolean mayWaitForOwnDisk() {
        return request.isPut() && (owners().contains(asked.node()) || needsLastResorts());
    }

    private boolean needsLastResorts() {
        return needs.stream().anyMatch(need -> count(need.owners(), this::isTrusted) < need.count());
    }

    /** Whether the asked node had a full queue, or each owner that could have coordinated the put. */
    private boolean isCrowded() {
        return crowded.contains(asked.node())
                || (request.isPut()
                        && !crowded.isEmpty()
                        && count(owners(), node -> isCandidate(node) && !crowded.contains(node)) == 0);
    }

    /** Only owners coordinate a strict put, and the asked node can't choose a future one that it has not heard of. */
    private boolean isCandidate(NodeId owner) {
        return isTrusted(owner)
                && (!request.options().strict()
                        || asked.topologyFor(request.key()).owns(owner, request.partition()));
    }

    /** Nodes only pause in turn, the asked one never does, and the deadline is longer than both pauses together. */
    private boolean outlastsPauses() {
        return cluster.scenario().faults().equals(Set.of(Fault.PAUSES_IN_TURN))
                && asked.node().equals(cluster.nodes().getFirst().id())
                && members.stream()
                        .allMatch(node ->
                                Set.of(Excuse.NODE_DOWN, Excuse.NODE_RETURNING).containsAll(hindrances.of(node)))
                && request.options().timeoutMillis() >= 3_000;
    }

    /** If an owner has lost its replica or can't read it, only another owner can tell a get that the key is missing. */
    private boolean needsIntactOwner() {
        return hasDamagedOwner && !request.isPut();
    }

    private boolean counts(NodeId node) {
        if (request.isPut() || request.options().strict()) {
            return hindrances.of(node).isEmpty();
        }
        return hindrances.of(node).isEmpty()
                || (!hasDamagedOwner && hindrances.of(node).equals(Set.of(Excuse.COPY_INCOMPLETE)));
    }

    /** A change of zones adds quorums in other sites, and a site's only owner needs a second disk nearby. */
    private @Nullable Excuse excuseForLocal() {
        if (cluster.scenario().has(Fault.CHANGE_ZONE)
                && views.stream().anyMatch(view -> view.topology().target() != null)) {
            return Excuse.NOT_IN_RING;
        }
        return request.isPut() && needs.stream().anyMatch(need -> need.count() == 1)
                ? firstHindrance(asked.view().sites().near(List.copyOf(members)))
                        .orElse(null)
                : null;
    }

    private @Nullable Excuse excuseByTime(Object outcome, long delayMillis) {
        boolean needsLastResorts = needsLastResorts();
        WorstCase worst = worstCase(needsLastResorts, delayMillis);
        boolean isUnknown = outcome instanceof PutOutcome.Indeterminate
                && !hindrances.forwardedTo().isEmpty();
        int silentOwners = count(owners(), node -> isSilent(node, needsLastResorts));
        int failingOwners = silentOwners + worst.refusing() + (isPastItsHedge() ? withoutFences.size() : 0);
        if (isUnknown && request.mayBeInvalid() && mayTakeOver() && failingOwners > 0) {
            // If the asked node refuses the write after an owner may have taken it, the outcome is only "unknown".
            return Excuse.WRITE_REFUSED;
        }
        int silentCoordinators = count(hindrances.forwardedTo(), node -> isSilent(node, needsLastResorts));
        if (isUnknown && ownRefusal != null && mayTakeOver() && silentCoordinators + withoutFences.size() > 0) {
            // The same holds if a fallback is silent, to which an owner that has just started leaves its puts.
            return ownRefusal;
        }
        int timeout = request.options().timeoutMillis();
        boolean hasTime = request.isPut()
                ? worst.putEndsWithin(
                        timeout,
                        !hindrances.forwardedTo().isEmpty(),
                        silentCoordinators,
                        needsLastResorts,
                        waitUnderLoadMillis(worst, needsLastResorts))
                : worst.getEndsWithin(timeout);
        return hasTime ? null : Excuse.DEADLINE_TOO_SHORT;
    }

    /** Only then can a node refuse the attempt as late. */
    private boolean isPastItsHedge() {
        return request.options().attempt() instanceof AttemptTimes attempt
                && cluster.node(asked.node()).now().wallMillis() >= attempt.hedgeMillis();
    }

    /** Returns how late the put could turn to its last node, if its coordinator had a reason to wait longer. */
    private long waitUnderLoadMillis(WorstCase worst, boolean needsLastResorts) {
        long timeoutNanos = worst.replicaTimeout() * Timeline.MILLI;
        long longestNanos = 0;
        for (NodeId node : members) {
            long nanos = laterAttempts.longestWaitNanos(node, to -> isSilent(to, needsLastResorts), timeoutNanos);
            if (nanos > longestNanos && hadSlowReplicas(node)) {
                longestNanos = nanos;
            }
        }
        return longestNanos / Timeline.MILLI;
    }

    /** A backlog at a hindered node is no reason to pass over the others. */
    private boolean hadSlowReplicas(NodeId coordinator) {
        long far = cluster.sites().roundTripMillis();
        long nowNanos = cluster.timeline().nowNanos();
        return members.stream()
                .anyMatch(node -> slowReplicas.hasAnsweredLate(coordinator, node, far, beganNanos, nowNanos)
                        || (counts(node) && slowReplicas.hadBacklog(coordinator, node, beganNanos, nowNanos)));
    }

    /** Whether the asked node may coordinate a put itself after it has forwarded it in vain. */
    private boolean mayTakeOver() {
        if (owners().contains(asked.node()) || needsLastResorts()) {
            return true;
        }
        long nowNanos = cluster.timeline().nowNanos();
        return !request.options().strict()
                && owners().stream()
                        .filter(this::isTrusted)
                        .allMatch(owner -> backlogs.hadBacklog(asked.node(), owner, beganNanos, nowNanos));
    }

    private WorstCase worstCase(boolean needsLastResorts, long delayMillis) {
        Predicate<NodeId> isSilent = node -> isSilent(node, needsLastResorts);
        Collection<NodeId> tried = needsLastResorts && !request.options().strict() ? members : owners();
        int silentOwners =
                count(owners(), node -> isSilent.test(node) && !(needsLastResorts && laterAttempts.includes(node)));
        long far = cluster.sites().roundTripMillis();
        return new WorstCase(
                2 * hopMillis + (request.isLocal() && !cluster.scenario().has(Fault.CHANGE_ZONE) ? 0 : far),
                far,
                delayMillis,
                silentOwners,
                count(tried, isSilent) - silentOwners,
                count(tried, node -> !hindrances.of(node).isEmpty() && !hindrances.mayBeSilent(node)));
    }

    /** Whether the request has waited for a hindered node that it had no reason to avoid. */
    private boolean isSilent(NodeId node, boolean needsLastResorts) {
        if (!(contacted.contains(node) || node.equals(asked.node()))
                || !(hindrances.mayBeSilent(node) || (request.isPut() && crowded.contains(node)))
                || mustBeAvoided(node)) {
            return false;
        }
        boolean asksSuspects = needsLastResorts && count(members, other -> counts(other) && !isTrusted(other)) > 0;
        return views.stream().anyMatch(view -> asksSuspects ? view.mayAnswer(node) : isPreferred(node, view));
    }

    /** Whether the node is unhindered, and no possible coordinator has suspected it. */
    private boolean isTrusted(NodeId node) {
        return hindrances.of(node).isEmpty() && views.stream().allMatch(view -> isPreferred(node, view));
    }

    private boolean isPreferred(NodeId node, ClusterView view) {
        return view.isReadable(node) || (request.isPut() && view.isWritable(node));
    }

    /** Whether the failure detector has had its time, so that waiting for the node excuses nothing. */
    private boolean mustBeAvoided(NodeId node) {
        return isCalm() && hindrances.isOutOfReach(node);
    }

    private boolean isCalm() {
        return beganCalm && cluster.undisturbedSinceNanos() < beganNanos && recoveries.isCalmFor(asked.node());
    }

    private Set<NodeId> owners() {
        Set<NodeId> owners = new TreeSet<>();
        needs.forEach(need -> owners.addAll(need.owners()));
        return owners;
    }

    private Optional<Excuse> firstHindrance(Collection<NodeId> nodes) {
        return nodes.stream().flatMap(node -> hindrances.of(node).stream()).min(Comparator.naturalOrder());
    }

    private static int count(Collection<NodeId> nodes, Predicate<NodeId> test) {
        return (int) nodes.stream().filter(test).count();
    }

    @Override
    public String toString() {
        return request + " reached " + asked.node() + " at " + History.seconds(beganNanos) + " and needed " + needs
                + (request.options().strict() ? "" : " or fallbacks") + "; able "
                + members.stream().filter(this::counts).toList()
                + ", hindered " + hindrances + ", suspected or taken for down "
                + members.stream()
                        .filter(node -> views.stream().anyMatch(view -> !isPreferred(node, view)))
                        .toList()
                + ", rings "
                + views.stream()
                        .map(view -> view.topology().settled().version() + "/"
                                + view.topology().phase())
                        .distinct()
                        .sorted()
                        .toList()
                + ", last fault at " + History.seconds(cluster.undisturbedSinceNanos());
    }
}
