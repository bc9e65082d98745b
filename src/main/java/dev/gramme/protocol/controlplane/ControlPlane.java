package dev.gramme.protocol.controlplane;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.clock.ClockWatch;
import dev.gramme.protocol.clock.ClusterTime;
import dev.gramme.protocol.controlplane.admin.ClaimRequest;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterJoin;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.KeyAgreement;
import dev.gramme.protocol.controlplane.automatic.ChangeSupervisor;
import dev.gramme.protocol.controlplane.automatic.LastAttempt;
import dev.gramme.protocol.controlplane.eviction.EvictionTimings;
import dev.gramme.protocol.controlplane.eviction.Evictor;
import dev.gramme.protocol.controlplane.follow.FollowTimings;
import dev.gramme.protocol.controlplane.follow.KnownCluster;
import dev.gramme.protocol.controlplane.rollback.RollbackCheck;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.membership.StoredAddresses;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state machine for everything that a node knows about its cluster: the members, the ring, the bucket properties
 * and the access keys. The runtime, or the simulator, calls {@link #handle} with one event at a time and carries out
 * the effects that it returns.
 *
 * <p>Each event goes to the component that it concerns: {@link ControlMessageHandler} for gossip, {@link RingAgreement}
 * for the ring, {@link BucketRegistry} and {@link AccessKeyRegistry} for the two other tables. Afterwards, any changes
 * are published to the other members and to this node's data planes.
 *
 * <p>Not thread-safe: it runs on a serial loop of its own. That loop must tick it when a tick is {@linkplain #dueNanos
 * due}, because it takes a late tick for a pause of the process.
 *
 * <p>It is created after recovery, so it announces this node as ready and writable until
 * {@link ControlEvent.SelfChanged} says otherwise.
 */
public final class ControlPlane {
    /**
     * This node's descriptor can change the ring, and the ring can change the descriptor: a few times for one event at
     * most.
     */
    private static final int MAX_ROUNDS = 16;

    private final ControlSettings settings;
    private final BucketRegistry buckets;
    private final AccessKeyRegistry accessKeys;
    /** The value of {@link #mayLackKeys()} at the start. */
    private final boolean mayLackKeys;

    private final RingAgreement ring;
    private final RingConfirmation ringConfirmation;
    private final RollbackCheck rollbackCheck;
    private final LocalMemberDescriptor self;
    private final ClusterJoin clusterJoin;
    private final SizeFollowing sizeFollowing;
    private boolean mayAssumeOpenAccess = true;
    private final ChangeSupervisor supervisor;
    private final ClockWatch clocks;
    private final SortedMap<NodeId, String> persistedBridges;
    private final ViewPublisher publisher;
    private @Nullable ControlMessageHandler controlMessageHandler;
    private Evictor evictor;
    private boolean hasStarted;
    private boolean stopping;
    /** The value of {@link #changes} when the ring was last given the members' descriptors. */
    private long memberChangesSeenByRing = -1;

    private long startedNanos;

    /**
     * @param buckets the bucket properties of the previous boot
     * @param accessKeys the access keys that are on the disk
     * @param stored the topology of the previous boot; null if there was none, or none with a ring
     */
    public ControlPlane(
            ControlSettings settings,
            SortedMap<String, BucketProperties> buckets,
            StoredAccessKeys accessKeys,
            SavedDiskEpochs epochs,
            @Nullable PersistedTopology stored) {
        // This disk may be a copy, whose stored addresses lead to the original cluster. A list of members that has this
        // node at its present address is current, so it overrules them.
        PersistedTopology persisted = stored != null && settings.isListedHere()
                ? stored.withBridges(StoredAddresses.consistentWith(settings.bridges(), stored.bridges()))
                : stored;
        this.settings = settings;
        this.accessKeys = new AccessKeyRegistry(settings.bootId(), accessKeys);
        this.mayLackKeys = accessKeys.mayLack();
        this.buckets = new BucketRegistry(this::replicas, () -> view().version(), buckets);
        this.ring = new RingAgreement(settings, persisted, this.buckets.table()::catalogue);
        this.ringConfirmation = new RingConfirmation(settings.self());
        this.self = new LocalMemberDescriptor(settings);
        this.clusterJoin = new ClusterJoin(settings.self(), ring);
        this.sizeFollowing = new SizeFollowing(settings, ring);
        this.supervisor = new ChangeSupervisor(settings.self(), ring);
        this.evictor = new Evictor(settings.self(), settings.bootId(), EvictionTimings.of(Duration.ZERO));
        this.clocks = new ClockWatch(
                settings.self(),
                settings.bootId(),
                ring.topology().settled().memberIds().equals(Set.of(settings.self())));
        this.persistedBridges = persisted == null ? new TreeMap<>() : new TreeMap<>(persisted.bridges());
        this.rollbackCheck = new RollbackCheck(settings, epochs, persisted == null, ring.topology());
        this.publisher =
                new ViewPublisher(settings, ring.topology(), ringConfirmation, rollbackCheck, ring.clusterVersion());
    }

    /**
     * Makes the ring follow the number of pods in this node's Kubernetes StatefulSet, as {@link
     * ControlEvent.PodObserved} reports it. Call it before the first event.
     *
     * @param wantedReplicas the N to reach; 0 to leave N alone
     */
    public void follow(FollowTimings timings, int wantedReplicas) {
        sizeFollowing.begin(timings, wantedReplicas);
    }

    /** Keeps a node that follows a size from creating the first ring. Call it before the first event. */
    public void forbidFounding() {
        sizeFollowing.forbidFounding();
    }

    /**
     * Keeps a member without access keys from serving until half of the members have told it that there are none. Call
     * it before the first event.
     */
    public void neverAssumeOpenAccess() {
        mayAssumeOpenAccess = false;
    }

    /** Turns automatic evictions on, if the timings say so. Call it before the first event. */
    public void evict(EvictionTimings timings) {
        evictor = new Evictor(settings.self(), settings.bootId(), timings);
    }

    /** Takes up the last automatic change of an earlier boot. Call it before the first event. */
    public void resume(LastAttempt attempt) {
        supervisor.supervise(attempt);
    }

    /**
     * Handles one event. The caller carries out the effects in order before the next event. The first call publishes
     * the first view, the peers, and the bucket properties and keys if there are any. That there are no keys is
     * published when most members have said so.
     *
     * @param machine the machine's clocks, which this plane corrects itself
     */
    public List<ControlEffect> handle(ControlEvent event, Now machine) {
        Now now = time().at(machine);
        List<ControlEffect> effects = new ArrayList<>();
        ControlMessageHandler messages = messages(now);
        if (!hasStarted) {
            hasStarted = true;
            buckets.start(now, effects);
            accessKeys.start(effects);
            publisher.publishPeers(messages, effects);
            effects.add(new ControlEffect.PublishView(publisher.view()));
        }
        messages.beginEvent(now);
        switch (event) {
            case ControlEvent.Tick ignored -> {
                buckets.tick(now, effects);
                // A node without a cluster id may yet find a cluster whose version has not risen.
                if (ring.identity().id() != 0) {
                    buckets.advanceRebuilds(messages.tables()::haveAllHadOurBuckets, now, effects);
                }
                messages.tick();
            }
            case ControlEvent.LogAdvanced ignored -> rollbackCheck.logAdvanced();
            case ControlEvent.EpochsSaved saved -> rollbackCheck.writeEnded(saved, effects);
            case ControlEvent.Received(NodeId from, Message.DiskEpochs epochs) -> {
                if (rollbackCheck.received(from, epochs, messages.swim(), effects)) {
                    // The disk was rolled back, and may have lost the revocation of an access key.
                    messages.keyAgreement().forget();
                }
            }
            case ControlEvent.Received(NodeId from, Message.Clock clock) ->
                clocks.receive(from, clock, machine, messages::send);
            case ControlEvent.StorageObserved own -> {
                KnownCluster cluster = messages.cluster();
                supervisor.observed(own.report(), cluster, now.nanos(), effects);
                evictor.observed(own, cluster, supervisor.storage(now.nanos()), now.nanos(), effects);
            }
            case ControlEvent.Received(NodeId from, Message.StoragePoll poll) ->
                supervisor.received(from, poll, now.nanos(), effects);
            case ControlEvent.Received(NodeId from, Message.EvictionPoll poll) ->
                evictor.received(from, poll, messages.cluster(), supervisor.storage(now.nanos()), now.nanos(), effects);
            case ControlEvent.PodObserved pod ->
                effects.addAll(sizeFollowing.observed(pod.observation(), messages, now));
            case ControlEvent.Received(NodeId from, Message.PodPoll poll) ->
                effects.addAll(sizeFollowing.received(from, poll, messages, now));
            // A member's data plane has noticed by a request of ours that we have missed a table's deletion, and sends
            // it outside any sync. Such a page skips the checks of a sync, so only a member's is merged.
            case ControlEvent.Received(NodeId from, Message.CataloguePage missed)
            when view().serves(from) -> buckets.merge(missed, now, effects);
            case ControlEvent.Received received -> messages.receive(received.from(), received.message());
            case ControlEvent.Undeliverable undelivered ->
                messages.undeliverable(undelivered.to(), undelivered.message());
            case ControlEvent.SelfChanged changed -> {
                self.changed(changed);
                if (changed.writable()) {
                    ring.diskHasRoom();
                }
            }
            case ControlEvent.SetBucket set -> buckets.set(set, now, effects);
            case ControlEvent.DropBucket drop -> buckets.drop(drop, now, effects);
            case ControlEvent.DropFenced fenced -> buckets.fenced(fenced, effects);
            case ControlEvent.DeletedItemsFound found -> buckets.emptyAgain(found.bucket(), effects);
            case ControlEvent.DraftBucket draft -> effects.add(buckets.draft(draft, now));
            case ControlEvent.LearnBuckets agreed -> {
                buckets.merge(new Message.CataloguePage(agreed.buckets()), now, effects);
                effects.add(new ControlEffect.BucketSet(
                        agreed.request(), agreed.buckets().getFirst()));
            }
            case ControlEvent.BucketsSaved write -> buckets.acknowledgements().writeEnded(write, now.nanos(), effects);
            case ControlEvent.IndexBuilt built -> buckets.built(built, effects);
            case ControlEvent.IndexRebuilt rebuilt -> buckets.rebuilt(rebuilt, effects);
            case ControlEvent.CheckIndexes ignored -> buckets.requestIndexChecks(now, effects);
            case ControlEvent.UnknownIndexFound found -> {
                if (messages.tables().haveAllHadOurBuckets()) {
                    buckets.confirmIndexes(found, effects);
                }
            }
            case ControlEvent.ChangeAccessKeys asked -> {
                ClusterCommandOutcome outcome = accessKeys.change(asked.change(), ring.clusterVersion(), now, effects);
                effects.add(new ControlEffect.Administered(asked.request(), outcome));
                if (asked.change() instanceof AccessKeyChange.Install install && install.areMembersLost()) {
                    messages.keyAgreement().membersLost();
                }
            }
            case ControlEvent.CompareAccessKeys asked ->
                messages.keyAgreement().ask(asked.request(), asked.toAll(), now);
            case ControlEvent.AccessKeysSaved saved -> accessKeys.saved(saved.accessKeys());
            case ControlEvent.StoredBytesChanged stored -> {
                self.stored(stored);
                ring.handle(stored, now);
            }
            case ControlEvent.Administer(long request, ClusterCommand.SetVersion set) ->
                messages.versionAgreement().request(request, set.wanted(), effects);
            case ControlEvent.Administer asked
            when needsSurvey(asked.command()) -> supervisor.surveyFor(asked, messages.cluster(), now.nanos(), effects);
            case ControlEvent.Administer asked -> administer(asked, messages, now, effects);
            case ControlEvent.TopologyPersisted persisted -> ring.handle(persisted, now);
            case ControlEvent.LoopCaughtUp caughtUp -> ring.handle(caughtUp, now);
            case ControlEvent.PartitionReceived received -> ring.handle(received, now);
            case ControlEvent.TransferProgressed progressed -> ring.handle(progressed, now);
            case ControlEvent.TransferRefused refused -> ring.handle(refused, now);
            case ControlEvent.SeedsResolved seeds -> messages.discovery().seeds(seeds.addresses(), now.nanos());
        }
        supervisor.surveyed(messages::cluster, now.nanos()).forEach(asked -> administer(asked, messages, now, effects));
        supervisor.advance(messages::cluster, now.nanos(), effects);
        messages.versionAgreement().advance(now.nanos(), effects);
        compareClocks(messages, machine);
        publishChanges(messages, now, effects);
        return effects;
    }

    /** Gives the time that all other parts of the node must use. Each event can change it. */
    public ClusterTime time() {
        return clocks.time();
    }

    private void compareClocks(ControlMessageHandler messages, Now machine) {
        Swim swim = messages.swim();
        clocks.advance(
                ring.topology().settled().memberIds(),
                ring.topology().latest().memberIds(),
                id -> swim.isAlive(id) && swim.isReachable(id),
                machine,
                messages::send);
    }

    /**
     * When the next {@link ControlEvent.Tick} is due. Each event can make it earlier. A tick that comes too early does
     * no harm.
     */
    public long dueNanos(long nowNanos) {
        return controlMessageHandler == null ? nowNanos : controlMessageHandler.dueNanos();
    }

    /** The view that was published last. Before the first event this node is up in it, and all others are down. */
    public ClusterView view() {
        return publisher.view();
    }

    /** A counter that grows with each change of a member's descriptor. */
    public long changes() {
        return controlMessageHandler == null ? 0 : controlMessageHandler.swim().changes();
    }

    /**
     * The members as this node knows them now. Call it on the control loop; other threads may use the immutable result.
     */
    public ClusterSnapshot snapshot(Now now) {
        ControlMessageHandler messages = messages(now);

        KnownCluster cluster = messages.cluster();
        RingStatus status = ring.status(cluster.descriptors(), cluster.liveness(), now)
                .withEviction(evictor.status(cluster, supervisor.storage(now.nanos())));
        return messages.members(status.topology())
                .snapshot(
                        messages.memberWarnings(),
                        status,
                        ClusterIdentity.text(ring.storedClusterId()),
                        messages.versionAgreement().status(),
                        messages.admission().rejectedPeers(),
                        now.nanos());
    }

    /** Created by the first event, because nothing was sent or received before it. */
    private ControlMessageHandler messages(Now now) {
        ControlMessageHandler messages = controlMessageHandler;
        if (messages == null) {
            startedNanos = now.nanos();
            messages = new ControlMessageHandler(
                    settings,
                    persistedBridges,
                    buckets,
                    accessKeys,
                    mayLackKeys,
                    ring,
                    ringConfirmation,
                    clusterJoin,
                    self.initial(ring.progress(now), now),
                    self::storedBytes,
                    now);
            controlMessageHandler = messages;
        }
        return messages;
    }

    private int replicas() {
        return ring.topology().fewestReplicas();
    }

    private SortedMap<NodeId, Liveness> liveness(ControlMessageHandler messages) {
        return messages.members(ring.topology()).livenessOfAll();
    }

    /** Whether the command must wait until the nodes have reported their partitions' sizes and their free space. */
    private static boolean needsSurvey(ClusterCommand command) {
        return command instanceof ClusterCommand.Survey || command instanceof ClusterCommand.Follow;
    }

    private void administer(
            ControlEvent.Administer asked, ControlMessageHandler messages, Now now, List<ControlEffect> effects) {
        // A node that already knows the ring need not look for a cluster. For it, "join" just stages its own join.
        ClusterCommand command =
                asked.command() instanceof ClusterCommand.Join && isOutside() ? stageOwnJoin() : asked.command();
        if (command instanceof ClusterCommand.Join join) {
            clusterJoin.begin(asked.request(), join, self.storedBytes(), messages.discovery(), now);
        } else {
            SortedMap<NodeId, MemberDescriptor> descriptors =
                    new TreeMap<>(messages.swim().descriptors());
            ClusterCommandOutcome answer =
                    ring.administer(command, descriptors, liveness(messages), supervisor.storage(now.nanos()));
            // An automatic change was not refused, so it is proposed now. No operator watches it: the supervisor must.
            if (command instanceof ClusterCommand.Follow && answer.plan() != null) {
                supervisor.proposed(effects);
            }
            evictor.administered(command, answer);
            effects.add(new ControlEffect.Administered(asked.request(), answer));
        }
    }

    /**
     * The claim that {@code command} would have to compute; null if there is none. A caller can compute it on another
     * thread and hand it over with {@link #cacheClaim} before it sends the command, so that this loop does not fall
     * silent during a long computation. Otherwise, or if another change is staged meanwhile, this loop computes it.
     */
    public @Nullable ClaimRequest claimRequest(ClusterCommand command, Now now) {
        boolean plans = command instanceof ClusterCommand.Plan
                || command instanceof ClusterCommand.Commit
                || command instanceof ClusterCommand.Follow;
        ControlMessageHandler messages = messages(now);
        return plans
                ? ring.claimRequest(command, new TreeMap<>(messages.swim().descriptors()), liveness(messages))
                : null;
    }

    /** Hands over the result of a {@link #claimRequest}. */
    public void cacheClaim(ClaimRequest request, Ring answer) {
        ring.cacheClaim(request, answer);
    }

    /** Whether this node knows the ring and is not in it, because its join was cancelled or because it has left. */
    private boolean isOutside() {
        Topology topology = ring.topology();
        return topology.settled().version() > 0 && !topology.members().contains(settings.self());
    }

    private ClusterCommand stageOwnJoin() {
        return new ClusterCommand.Stage(
                StagedChange.Kind.JOIN, settings.self(), /* weight= */ 0, /* successor= */ null);
    }

    /**
     * Updates this node's descriptor, the ring and the published snapshots after an event. The first two depend on each
     * other, so they are updated in turn until no descriptor changes any more.
     */
    private void publishChanges(ControlMessageHandler messages, Now now, List<ControlEffect> effects) {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            Topology topology = ring.topology();
            self.update(messages.swim(), ring.progress(now), topology.serves(settings.self()), now);
            if (messages.swim().changes() == memberChangesSeenByRing) {
                break;
            }
            memberChangesSeenByRing = messages.swim().changes();
            ring.membersChanged(new TreeMap<>(messages.swim().descriptors()));
        }
        publisher.publishPeers(messages, effects);
        // This node is entering another cluster. With that ring and its old catalogue, a restart would spread its
        // drops.
        ring.holdWrites(buckets.isForgettingDrops());
        effects.addAll(ring.effects());
        messages.tables().push(now.nanos());
        effects.addAll(compareAccessKeys(messages, now));
        SortedSet<NodeId> members = ring.topology().settled().memberIds();
        buckets.acknowledgements().advance(settings.self(), members, messages.swim()::ping, now.nanos(), effects);
        effects.addAll(messages.effects());
        // Only now, because a sync may have published a catalogue among those effects, and this one must follow it.
        if (buckets.advanceDrops(settings.self(), ring.topology(), messages.swim()::ping, now.nanos(), effects)) {
            messages.tables().push(now.nanos());
            effects.addAll(messages.effects());
        }
        publishOpenAccess(messages, now, effects);
        effects.addAll(clusterJoin.effects());
        rollbackCheck.advance(ring.topology(), messages.swim(), now.nanos(), effects);
        publisher.publishView(ring.topology(), time(), messages, effects);
        stopIfRefused(messages, effects);
    }

    /**
     * Publishes the access keys of a node that started without a stored table. An empty table admits every client, but
     * the node may have been away when the cluster got its first key, or have lost its disk. So it first waits to hear
     * from a majority. If too few members answer in time, it serves with what it knows, provided that this exposes
     * nothing: it has a configured key, has yet to find a cluster, was declared open, or has heard from half of the
     * members, so that each side of an even split stays writable.
     */
    private void publishOpenAccess(ControlMessageHandler messages, Now now, List<ControlEffect> effects) {
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(settings.timings().joinMillis());
        if (accessKeys.isPublished()) {
            return;
        }
        boolean isOutsider =
                settings.initial() == null && ring.topology().settled().version() == 0;
        boolean mayGiveUp = mayAssumeOpenAccess
                || isOutsider
                || !accessKeys.table().isOpen()
                || messages.tables().areAccessKeysOfHalfKnown();
        if (messages.tables().areAccessKeysKnown() || (mayGiveUp && now.nanos() - startedNanos >= timeoutNanos)) {
            accessKeys.publish(effects);
        }
    }

    /** Whether this node may have forgotten access keys with its disk. */
    boolean mayLackKeys() {
        return controlMessageHandler == null
                ? mayLackKeys
                : controlMessageHandler.keyAgreement().mayLack();
    }

    private List<ControlEffect> compareAccessKeys(ControlMessageHandler messages, Now now) {
        SortedMap<NodeId, MemberDescriptor> descriptors = messages.swim().descriptors();
        Topology topology = ring.topology();
        boolean areKeysSaved = accessKeys.savedHash() == accessKeys.hash();
        return messages.keyAgreement()
                .advance(
                        new KeyAgreement.Situation(
                                topology,
                                messages.swim()::isAlive,
                                ringConfirmation.isCurrent(topology, descriptors.values()) && rollbackCheck.isPassed(),
                                areKeysSaved),
                        now);
    }

    private void stopIfRefused(ControlMessageHandler messages, List<ControlEffect> effects) {
        String reason = messages.reasonToStop();
        if (!reason.isEmpty() && !stopping) {
            stopping = true;
            effects.add(new ControlEffect.Stop(reason));
        }
    }
}
