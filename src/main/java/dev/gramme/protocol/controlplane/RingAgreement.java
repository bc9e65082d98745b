package dev.gramme.protocol.controlplane;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.admin.ClaimRequest;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.KnownStorage;
import dev.gramme.protocol.controlplane.admin.RingOperations;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.controlplane.transition.RingAdoption;
import dev.gramme.protocol.controlplane.transition.RingAdoption.Decision;
import dev.gramme.protocol.controlplane.transition.RingBootstrap;
import dev.gramme.protocol.controlplane.transition.RingGossip;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.controlplane.transition.RingTransition;
import dev.gramme.protocol.controlplane.transition.StagedChanges;
import dev.gramme.protocol.controlplane.transition.TopologyWriteTracker;
import dev.gramme.protocol.controlplane.transition.TransitionRules;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in agreeing on the ring. The {@link ControlPlane} passes it the ring tables and descriptors that
 * gossip brings, the reports of the data planes, and operators' commands. After each event it asks for the
 * {@link #topology} to use, the {@link #progress} to publish, and the {@link #effects}.
 *
 * <p>There is no leader. Operators stage changes and commit them at any member, and gossip spreads the result in a
 * <em>ring table</em>. Each member then goes through phases, each once all have reached the one before: it writes to
 * the new owners too, copies the partitions that it gains, becomes LOCKED, and reads from the new owners.
 *
 * <p>{@link RingAdoption} decides whether another member's settled ring replaces this node's. {@link RingTransition}
 * takes a proposed ring through its phases. This class connects the two with each other and with the disk.
 *
 * <p>The data planes use a proposal, or its withdrawal, only when it is on this node's disk, and only then do others
 * hear of it. This node publishes the proposal that it uses, not the highest that it has heard of. So a node with an
 * empty disk learns from a LOCKED member the proposal that can still succeed.
 *
 * <p>Version 0 of the settled ring means that there is none yet. A <em>withdrawal</em> cancels a proposal; of two
 * proposals, the higher wins. A member in phase LOCKED keeps its proposal unless another member has left it.
 */
public final class RingAgreement {
    private final ControlSettings settings;
    private final RingTransition transition;
    private final StagedChanges staged;
    private final TopologyWriteTracker persister;
    private final RingBootstrap ringBootstrap;
    private final RingAdoption adoption;
    private final RingOperations operations;

    private ClusterIdentity identity;
    private boolean areWritesHeld;
    private SortedMap<NodeId, MemberDescriptor> descriptors = new TreeMap<>();
    /** The addresses of the other members, which are stored with the ring so that a restarted node finds them. */
    private SortedMap<NodeId, String> bridges;

    /**
     * The topology in use. It lags behind {@code transition.topology()} until a new ring or proposal is on the disk.
     */
    private Topology topology;
    /** The highest competing proposal that this node could not switch to. Each {@link #advance} tries it again. */
    private @Nullable Proposal rival;

    /** The latest change that this node has proposed without an operator; null if there is none. */
    private Proposal.@Nullable Id automatic;

    /** The metrics since the last call of {@link #effects}. {@link #hasLostItsRing} reads them too. */
    private final List<ControlEffect> observed = new ArrayList<>();

    public RingAgreement(ControlSettings settings, @Nullable PersistedTopology persisted, Supplier<Catalogue> buckets) {
        this(settings, persisted, buckets, TransitionRules.UNANIMITY);
    }

    public RingAgreement(
            ControlSettings settings,
            @Nullable PersistedTopology persisted,
            Supplier<Catalogue> buckets,
            TransitionRules rules) {
        this.settings = settings;
        Ring noRing = Ring.empty(settings.partitions(), settings.replicas());
        this.transition = new RingTransition(settings.self(), settings.loops(), noRing, rules);
        this.bridges = persisted == null ? settings.bridges() : persisted.bridges();
        this.staged = persisted == null
                ? new StagedChanges(/* base= */ 0, List.of())
                : new StagedChanges(
                        persisted.table().settled().version(), persisted.table().staged());
        if (persisted != null) {
            Optional<Rejection> rejection =
                    RingGossip.shapeRejection(persisted.table().settled(), noRing);
            if (rejection.isPresent()) {
                throw new IllegalArgumentException("the ring on this node's disk "
                        + rejection.get().reason() + ": start it with its previous settings");
            }
            transition.resume(persisted);
        }

        this.ringBootstrap = new RingBootstrap(settings.self(), persisted == null ? settings.initial() : null, staged);
        long lineage = persisted == null ? 0 : RingGossip.lineage(persisted);
        this.adoption = new RingAdoption(settings.self(), transition, ringBootstrap, lineage);
        this.operations = new RingOperations(settings, transition, staged, buckets);
        this.topology = transition.topology();
        this.identity =
                persisted == null ? ClusterIdentity.NONE : persisted.identity().withRing(transition.settled());
        this.persister = new TopologyWriteTracker(currentState());
        adoptFirst(ringBootstrap.ringOfOne());
    }

    /** The topology that this node uses now. Its settled ring and its proposal are on the disk. */
    public Topology topology() {
        return topology;
    }

    private void publishIfDurable() {
        if (RingGossip.matches(persister.durable().table(), transition)) {
            Invariants.check(
                    transition.topology().epoch() >= topology.epoch(),
                    "data planes never get an older topology after a newer one");
            topology = transition.topology();
        }
    }

    /** The ring table to send to others: what is on the disk. */
    public RingSnapshot table() {
        return persister.durable().table();
    }

    /** The digest of {@link #table}. Two nodes with different digests sync their tables. */
    long tableHash() {
        return RingGossip.hash(table());
    }

    /** Whether the table with this digest is the one that this node is writing to its disk. */
    boolean isBeingPersisted(long hash) {
        return RingGossip.hash(currentState().table()) == hash;
    }

    /**
     * Whether a member whose table has this digest uses the same ring as this node. It may also have changes that this
     * node can't write to its full disk: they can't take effect without this node, unless they remove it by force.
     * Without this exception, a node that restarts with a full disk while a change is staged would never match any
     * member's digest, and would refuse strict requests.
     */
    boolean isConfirmedBy(long hash) {
        if (topology.settled().version() == 0) {
            return false;
        }
        return hash == tableHash()
                || (isBeingPersisted(hash)
                        && transition.settled().equals(topology.settled())
                        && transition.topology().serves(settings.self()));
    }

    /**
     * Returns the progress to publish in this node's descriptor, which is only what is on the disk. Must be called
     * after each event, because it also drives the timers.
     */
    public TransitionProgress progress(Now now) {
        operations.transferProgress().tick(now);
        persister.tick(now);
        return ownProgress();
    }

    private TransitionProgress ownProgress() {
        return RingGossip.progressOf(persister.durable(), transition.gained(), operations.transferProgress());
    }

    /** Another member has answered, and sent nothing newer than a first ring. */
    public void memberAnswered() {
        adoptFirst(ringBootstrap.memberAnswered(descriptors));
    }

    /** Does nothing if this node has a ring already. */
    void adoptFirst(@Nullable Ring initial) {
        if (initial != null && transition.settled().version() == 0) {
            settle(initial);
            adoption.founded(initial);
            if (descriptors.values().stream().noneMatch(MemberDescriptor::runsPreviousRelease)) {
                identity = identity.withVersion(settings.version().ofNewCluster());
            }
            // A restart would derive the same ring from the configuration, so it may be used before it is stored.
            if (Objects.equals(initial, settings.initial())) {
                persister.assumeDurable(currentState());
            }
            publishIfDurable();
        }
    }

    /** The lineage of the ring that this node uses; 0 if it is not known. */
    public long lineage() {
        return adoption.lineage();
    }

    /** The cluster's identity, which may not be on the disk yet. */
    public ClusterIdentity identity() {
        return identity;
    }

    public void setIdentity(ClusterIdentity next) {
        identity = next;
    }

    /** The cluster version in force: what is on the disk, unless this node has just given up that cluster. */
    public ClusterVersion clusterVersion() {
        return persister.durable().identity().version().min(identity.version());
    }

    /** Why the newest state is not on the disk; empty if it is, or will be soon. */
    public String saveError() {
        return persister.error();
    }

    /** Whether this node has a cluster's first ring, and knows of no proposal, not even a withdrawn one. */
    public boolean isFirstRingUnchanged() {
        return transition.settled().version() == 1 && transition.proposal() == null;
    }

    /** The cluster id on the disk; 0 if there is none. */
    public long storedClusterId() {
        return persister.durable().identity().id();
    }

    /** The topology that this node will use once it is on the disk. */
    public Topology newestTopology() {
        return transition.topology();
    }

    /**
     * Merges a ring table that a member has sent.
     *
     * @param theirLineage 0 if it is not known
     * @return why it can't be merged, for operators; empty if it was
     */
    public Optional<Rejection> merge(RingSnapshot other, long theirLineage, NodeId from) {
        Ring theirs = other.settled();
        Proposal proposal = other.proposal();
        switch (adoption.judge(other, theirLineage, from, descriptors)) {
            case Decision.Ignore ignore -> {
                return Optional.empty();
            }
            case Decision.Refuse refuse -> {
                return Rejection.of(refuse.reason());
            }
            case Decision.AdoptWithoutMemory adopt -> adoptWithoutMemory(theirs, proposal, adopt.isForgotten());
            case Decision.AdoptLater adopt -> {
                settle(theirs);
                // This node was removed by force, and may hold the only copy of some writes. Incomplete partitions are
                // handed to their owners before they are dropped.
                if (adopt.isLeftOut()) {
                    markAllIncomplete();
                }
            }
            case Decision.KeepOwn keep -> {}
        }
        if (theirs.version() == transition.settled().version()) {
            staged.merge(other.staged());
            if (proposal != null) {
                offer(proposal);
            }
        }
        advance();
        return Optional.empty();
    }

    /**
     * Adopts the ring of a cluster without any memory of it. If this node has forgotten the ring, it marks all its
     * partitions incomplete, because they lack what it had acknowledged.
     */
    private void adoptWithoutMemory(Ring theirs, @Nullable Proposal inProgress, boolean isForgotten) {
        if (transition.settled().version() == 0) {
            ringBootstrap.adopted(theirs);
        }
        settle(theirs);
        if (inProgress != null) {
            transition.adoptWithoutMemory(theirs, inProgress);
        }
        if (isForgotten) {
            count(MetricEvent.RING_FORGOTTEN);
            markAllIncomplete();
        }
    }

    /** Has the next write of the topology mark all data that this node has held so far as incomplete. */
    private void markAllIncomplete() {
        persister.incompleteBefore(transition.topology().epoch());
    }

    private void settle(Ring ring) {
        Topology before = transition.topology();
        transition.settle(ring);
        ringSettled(before);
    }

    private void ringSettled(Topology before) {
        Ring ring = transition.settled();
        // A new ring ends all staged changes. But if no operator has committed it, theirs are still wanted.
        List<StagedChange> kept = isAutomatic(before, ring) ? staged.carriedOverTo(ring) : List.of();
        count(MetricEvent.RING_SETTLED);
        identity = identity.withRing(ring);
        automatic = null;
        transition.holdBack(null);
        rival = null;
        operations.transitionChanged();
        ringBootstrap.settled(ring);
        staged.merge(kept);
    }

    /**
     * Whether the next ring came about without an operator. Every member can tell that of an eviction or a rejoin. Only
     * the proposer knows it of a step of automatic scaling, and the others get the staged changes from it by gossip.
     */
    private boolean isAutomatic(Topology before, Ring next) {
        return Eviction.isAutomaticStep(before.settled(), next)
                || (before.proposal() instanceof Proposal proposal
                        && proposal.id().equals(automatic)
                        && Objects.equals(next, proposal.target()));
    }

    /** Notes that this node has made a proposal without an operator. It can't be locked before {@link #allowLock}. */
    public void markAutomatic(long base, Proposal.Id proposal) {
        // The proposal may be one that an earlier boot has saved, for a ring that has been replaced since.
        if (base == transition.settled().version()) {
            automatic = proposal;
            transition.holdBack(proposal);
        }
    }

    public void allowLock() {
        transition.holdBack(null);
        advance();
    }

    /**
     * Switches to a proposal if the rules allow that. Otherwise remembers it as the {@link #rival}, if it is the
     * highest.
     */
    private void offer(Proposal proposal) {
        Proposal before = transition.proposal();
        if (transition.offer(proposal, progressOf(descriptors))) {
            rival = null;
            if (before == null || !before.isSameChange(proposal)) {
                operations.transitionChanged();
                if (proposal.isWithdrawal()) {
                    count(MetricEvent.PROPOSAL_WITHDRAWN);
                } else if (before != null && !before.isWithdrawal()) {
                    count(MetricEvent.PROPOSAL_SUPERSEDED);
                }
            }
        } else if (before != null
                && proposal.base() == before.base()
                && proposal.supersedes(before)
                && (rival == null || proposal.compareTo(rival) > 0)) {
            rival = proposal;
        }
    }

    /** Takes all steps of the transition that are possible now. */
    private void advance() {
        ringBootstrap.noteOwnStagedChange();
        Proposal waiting = rival;
        if (waiting != null) {
            offer(waiting);
        }
        Topology before = transition.topology();
        transition.advance(progressOf(descriptors));
        if (!transition.settled().equals(before.settled())) {
            ringSettled(before);
        }
        publishIfDurable();
    }

    private SortedMap<NodeId, TransitionProgress> progressOf(SortedMap<NodeId, MemberDescriptor> known) {
        SortedMap<NodeId, TransitionProgress> progress = new TreeMap<>();
        known.forEach((id, descriptor) -> progress.put(id, descriptor.progress()));
        progress.put(settings.self(), ownProgress());
        return progress;
    }

    /** Must be called whenever a member's descriptor changes; this node's own is among them. */
    public void membersChanged(SortedMap<NodeId, MemberDescriptor> known) {
        descriptors = Collections.unmodifiableSortedMap(new TreeMap<>(known));
        adoptFirst(ringBootstrap.membersChanged(descriptors));
        bridges = RingGossip.bridges(transition.topology().membersAndEvicted(), settings.self(), descriptors, bridges);
        advance();
    }

    /** Handles the events that concern the ring and ignores all others. */
    public void handle(ControlEvent event, Now now) {
        switch (event) {
            case ControlEvent.TopologyPersisted persisted -> persister.persisted(persisted, now);
            case ControlEvent.LoopCaughtUp caughtUp -> transition.caughtUp(caughtUp.loop(), caughtUp.epoch());
            case ControlEvent.PartitionReceived received -> {
                transition.received(received.proposal(), received.partition());
                operations.received(received);
            }
            case ControlEvent.TransferProgressed progressed -> operations.progressed(progressed);
            case ControlEvent.TransferRefused refused -> operations.refused(refused);
            default -> {}
        }
        advance();
    }

    /** While writes are held, the ring on the disk stays as it is. */
    void holdWrites(boolean areHeld) {
        areWritesHeld = areHeld;
    }

    void diskHasRoom() {
        persister.retryNow();
    }

    /** Carries out any command but {@link ClusterCommand.Join}. */
    public ClusterCommandOutcome administer(
            ClusterCommand command,
            SortedMap<NodeId, MemberDescriptor> known,
            SortedMap<NodeId, Liveness> liveness,
            KnownStorage storage) {
        ClusterCommandOutcome answer =
                operations.clusterAdmin(rival, known, liveness, storage).administer(command, this::offer);
        advance();
        return answer;
    }

    /**
     * The claim that this command would compute, so that another thread can do that in advance; null if none is needed.
     */
    @Nullable
    ClaimRequest claimRequest(
            ClusterCommand command, SortedMap<NodeId, MemberDescriptor> known, SortedMap<NodeId, Liveness> liveness) {
        return operations
                .clusterAdmin(rival, known, liveness, KnownStorage.NONE)
                .claimRequest(command);
    }

    void cacheClaim(ClaimRequest claimRequest, Ring answer) {
        operations.cacheClaim(claimRequest, answer);
    }

    /**
     * Forgets the ring, so that this node, which is empty, can take that of another cluster. Should a client have
     * written something in the last moment, it is handed to its new owners before it is dropped.
     */
    public void giveUpRing() {
        settle(Ring.empty(settings.partitions(), settings.replicas()));
        markAllIncomplete();
        adoption.forgetLineage();
        identity = ClusterIdentity.NONE;
        ringBootstrap.reset();
    }

    public RingStatus status(SortedMap<NodeId, MemberDescriptor> known, SortedMap<NodeId, Liveness> liveness, Now now) {
        return operations.status(
                rival, persister.error(), progressOf(known), liveness, ringBootstrap.waitingFor(known));
    }

    /** Returns the effects since the last call. */
    public List<ControlEffect> effects() {
        List<ControlEffect> due = new ArrayList<>(observed);
        observed.clear();
        ControlEffect write = areWritesHeld ? null : persister.nextWrite(currentState());
        if (write != null) {
            due.add(write);
        }
        return due;
    }

    /**
     * Whether the present event has shown that this node lost its disk as a member, and took the others' ring.
     *
     * <p>Valid only until {@link #effects} is called.
     */
    boolean hasLostItsRing() {
        return observed.contains(new ControlEffect.Observed(MetricEvent.RING_FORGOTTEN, 1));
    }

    private void count(MetricEvent metricEvent) {
        observed.add(new ControlEffect.Observed(metricEvent, 1));
    }

    private PersistedTopology currentState() {
        boolean changing = transition.topology().proposal() != null;
        return new PersistedTopology(
                new RingSnapshot(transition.settled(), transition.proposal(), staged.all()),
                changing ? transition.phase() : null,
                changing ? transition.received() : new BitSet(),
                bridges,
                adoption.lineage(),
                changing && transition.isLockAssumed(),
                transition.settled().version() == 0 ? ClusterIdentity.NONE : identity);
    }
}
