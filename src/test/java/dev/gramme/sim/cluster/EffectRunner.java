package dev.gramme.sim.cluster;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.hints.Hints.Hint;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.history.Removals;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the effects of a node's planes on the simulated disk and network. In production {@code runtime} does
 * this.
 */
final class EffectRunner {
    private final NodeProcess process;
    private final SimNode node;
    private final SimCluster cluster;
    private final ClientRequests requests;
    private final IncompletePartitions incompletePartitions;
    private final ForwardedWrites forwardedWrites;
    private ClusterView view;
    private boolean hasFetchedCatalogue;
    /** The addresses of the nodes that this one keeps connections to; null until the control plane publishes them. */
    private @Nullable SortedMap<NodeId, String> peers;

    EffectRunner(
            NodeProcess process,
            SimNode node,
            ClientRequests requests,
            IncompletePartitions incompletePartitions,
            ClusterView view) {
        this.process = process;
        this.node = node;
        this.cluster = node.cluster();
        this.requests = requests;
        this.incompletePartitions = incompletePartitions;
        this.forwardedWrites = new ForwardedWrites(cluster);
        this.view = view;
    }

    ForwardedWrites forwardedWrites() {
        return forwardedWrites;
    }

    ClusterView view() {
        return view;
    }

    void run(int loop, Effect effect) {
        cluster.effectBegins(node.id(), effect);
        if (effect instanceof ControlEffect ofControl) {
            runControl(ofControl);
        } else {
            runData(loop, (DataEffect) effect);
        }
    }

    private void runControl(ControlEffect effect) {
        switch (effect) {
            case ControlEffect.Send send -> send(send.to(), send.message(), send.deadlineNanos());
            case ControlEffect.Observed observed -> cluster.count(observed.metricEvent(), observed.amount());
            case ControlEffect.PublishView publish -> {
                cluster.network().setClusterVersion(node.id(), publish.view().version());
                publish(publish.view());
            }
            case ControlEffect.PublishBuckets publish -> {
                node.catalogueFile()
                        .save(
                                publish.buckets(),
                                isSaved -> process.post(new ControlEvent.BucketsSaved(publish.version(), isSaved)));
                process.note("publishes " + publish.changed());
                cluster.upgrade().published(node.id(), publish.changed());
                process.postToDataPlanes(new DataEvent.BucketsChanged(publish.buckets()));
            }
            case ControlEffect.BucketSet set ->
                node.catalogueFile().afterWrites(() -> node.run(process, () -> process.answer(set)));
            case ControlEffect.PublishAccessKeys publish -> process.note(publish);
            case ControlEffect.AccessKeysCompared compared -> process.answer(compared);
            case ControlEffect.Contact contact ->
                cluster.network().contact(node.id(), contact.address(), contact.message());
            case ControlEffect.PublishPeers publish -> peers = publish.bridges();
            case ControlEffect.PersistTopology keep -> {
                if (keep.incompleteBefore() > 0) {
                    process.note(keep);
                    boolean holdsData = IntStream.range(0, cluster.partitions())
                            .anyMatch(p -> !node.disk().visible().partition(p).isEmpty());
                    node.disk().incompletePartitions().rejoins(holdsData);
                    incompletePartitions.markAllIncomplete(keep.incompleteBefore());
                }
                node.topologyFile().replace(keep.topology(), error -> {
                    cluster.upgrade().saved(node, node.topologyFile().version());
                    process.post(new ControlEvent.TopologyPersisted(keep.sequence(), error));
                });
            }
            case ControlEffect.SaveEpochs write -> saveMarks(write);
            case ControlEffect.SaveAttempt write -> node.disk().saveAttempt(write.attempt());
            case ControlEffect.SettleActor settle -> node.dots().settle(settle.actorReuse());
            case ControlEffect.Administered done -> requests.answer(done);
            case ControlEffect.Followed followed ->
                cluster.statefulSet().orElseThrow().decided(node, process, followed.decision());
            case ControlEffect.ChangeRing change -> process.administer(change.command(), process::note);
            case ControlEffect.Stop stop -> stop(stop);
        }
    }

    private void saveMarks(ControlEffect.SaveEpochs write) {
        boolean isRolledBack = write.witness() != null;
        if (isRolledBack) {
            process.note(write);
            cluster.rollbacks().noticed(node.id());
            boolean isRingChanging =
                    cluster.serving().stream().anyMatch(any -> any.topology().target() != null);
            cluster.history()
                    .losses()
                    .rollbacks()
                    .noticed(
                            node.id(),
                            cluster.rings().settled().version(),
                            isRingChanging,
                            cluster.timeline().nowNanos());
            node.dots().renewActor();
            node.dots().renewHintActor();
            incompletePartitions.markAllIncomplete(0);
        }
        if (write.isWiped()) {
            incompletePartitions.markAllIncomplete(0);
            IntStream.range(0, cluster.partitions()).forEach(node.disk().incompletePartitions()::markDamaged);
        }
        node.disk()
                .saveMarks(
                        write.epochs(),
                        isSaved ->
                                process.post(new ControlEvent.EpochsSaved(isRolledBack || write.isWiped(), isSaved)));
    }

    private void runData(int loop, DataEffect effect) {
        switch (effect) {
            case DataEffect.Send send -> send(send.to(), send.message(), send.deadlineNanos());
            case DataEffect.Observed observed -> cluster.count(observed.metricEvent(), observed.amount());
            case DataEffect.Persist persist -> persist(loop, persist);
            case DataEffect.Read read -> process.read(loop, read.read());
            case DataEffect.Resume resume -> process.post(loop, new DataEvent.Resumed(resume.id()));
            case DataEffect.Answer answer -> requests.answer(answer);
            case DataEffect.CaughtUp report -> {
                cluster.ringChangeRules()
                        .caughtUp(node.id(), loop, report.epoch(), requests.hasOlderThan(loop, report.epoch()));
                process.post(new ControlEvent.LoopCaughtUp(loop, report.epoch()));
            }
            case DataEffect.TellControl told -> {
                if (told.event() instanceof ControlEvent.PartitionReceived received) {
                    cluster.ringChangeRules().received(node.id(), received);
                    noteLoss(received.partition(), process.topologyOf(loop));
                }
                process.post(told.event());
            }
            case DataEffect.Overdue overdue -> process.transactions().settle(overdue.key(), overdue.lock());
            case DataEffect.ExchangeEnded report -> process.note(report);
            case DataEffect.VersionAltered altered -> process.note(altered);
            case DataEffect.PurgeRoundEnded report -> process.note(report);
        }
    }

    private void noteLoss(int partition, Topology topology) {
        if (topology.settled().owners(partition).stream().noneMatch(topology::serves)) {
            cluster.ringChangeRules().receivedWithoutSource(node, partition);
            cluster.reached(RareCase.ALL_OWNERS_REMOVED);
        }
    }

    boolean hasFetchedCatalogue() {
        return hasFetchedCatalogue;
    }

    private void publish(ClusterView next) {
        ClusterView before = view;
        view = next;
        forwardedWrites.viewReplaced(before);
        // The only member of a ring is current without having compared its catalogue.
        hasFetchedCatalogue |=
                !before.isCurrent() && next.isCurrent() && next.ring().members().size() > 1;
        if (next.isDiskChecked()) {
            cluster.history()
                    .losses()
                    .rollbacks()
                    .trusted(node.id(), cluster.timeline().nowNanos());
        }
        Topology now = next.topology();
        if (!now.equals(before.topology())) {
            process.note(now);
            recordRemovals(now);
            cluster.rings().published(node, before.topology(), now);
            cluster.ringChangeRules().published(node.id(), now);
            if (now.serves(node.id())) {
                cluster.readability().readsFrom(node.id(), before.ring(), next);
                cluster.localWrites().readsFrom(before.ring(), next.ring());
            }
        }
        process.note(next.liveness());
        process.postToDataPlanes(new DataEvent.ViewChanged(next));
        process.releaseHeldMessages();
        cluster.reachableQuorums().observe();
    }

    private void recordRemovals(Topology topology) {
        Removals removals = cluster.history().losses().removals();
        long nowNanos = cluster.timeline().nowNanos();
        if (!topology.serves(node.id())) {
            removals.stoppedServing(node.id(), nowNanos);
        }
        if (topology.phase() != Phase.READY || !(topology.proposal() instanceof Proposal proposal)) {
            return;
        }
        for (NodeId member : proposal.excluded()) {
            if (!member.equals(topology.evicted())) {
                boolean trustsOldRing = cluster.node(member).process() instanceof NodeProcess running
                        && running.topology().serves(member)
                        && (running.view().isCurrent() || running.view().isCurrentInSite());
                removals.tookEffect(member, trustsOldRing, nowNanos);
                boolean hasHeard = cluster.node(member).process() instanceof NodeProcess informed
                        && !informed.topology().serves(member);
                if (!hasHeard && excludesMostOfSite(proposal, topology.settled(), member)) {
                    removals.tookMostOfSite(member, nowNanos);
                }
            }
        }
    }

    private boolean excludesMostOfSite(Proposal proposal, Ring ring, NodeId member) {
        if (!cluster.sites().areApart() || !ring.members().containsKey(member)) {
            return false;
        }
        List<NodeId> site = ring.memberIds().stream()
                .filter(other -> ring.zoneOf(other).equals(ring.zoneOf(member)))
                .toList();
        return 2 * site.stream().filter(proposal.excluded()::contains).count() > site.size();
    }

    /** Stops a node that is no longer a member, as the control plane asks. It must never stop a member. */
    private void stop(ControlEffect.Stop stop) {
        process.note(stop);
        if (cluster.rings().settled().members().containsKey(node.id())) {
            throw new IllegalStateException(node.id() + " is a member and stops: " + stop);
        }
        cluster.timeline().after(0, () -> node.run(process, node::stopCleanly));
    }

    private void send(NodeId to, Message message, long localDeadlineNanos) {
        if (message instanceof Message.Sync sync && sync.buckets() != null) {
            cluster.catalogue().sent(sync.buckets());
        }
        if (to.equals(node.id())) {
            boolean isOfStreams = message instanceof ShardMessage
                    || ((message instanceof Message.ReplicaPutReply || message instanceof Message.Progress)
                            && Catalogue.of(node.buckets()).hasAny(Catalogue.Kind.STREAMED));
            if (!(message instanceof IndexRequest || message instanceof IndexReply || isOfStreams)) {
                throw new IllegalStateException(node.id() + " sends to itself: " + message);
            }
            process.receive(node.id(), message);
            return;
        }
        partsOf(message).forEach(part -> record(to, part));
        String known = addressOf(to);
        if (known == null) {
            process.undeliverable(to, message);
        } else {
            long deadlineNanos = localDeadlineNanos == Effects.NO_DEADLINE
                    ? Effects.NO_DEADLINE
                    : cluster.timeline().nowNanos()
                            + localDeadlineNanos
                            - node.now().nanos();
            cluster.network().send(node.id(), to, known, message, deadlineNanos);
        }
    }

    /** Returns where this process believes the node to be; null if it keeps no connection to it. */
    @Nullable
    String addressOf(NodeId peer) {
        return peers == null ? SimNode.address(peer, 0) : peers.get(peer);
    }

    /** Returns the messages of a bundle, or else the message itself. */
    static List<? extends Message> partsOf(Message message) {
        if (message instanceof Message.Requests requests) {
            return requests.all();
        }
        return message instanceof Message.Replies replies ? replies.all() : List.of(message);
    }

    private void record(NodeId to, Message message) {
        if (message instanceof Message.ReplicaPutReply reply) {
            cluster.acknowledgements().replied(node.id(), to, reply);
        }
        forwardedWrites.sent(to, message);
        cluster.votes().sent(node.id(), to, message);
        cluster.rollbacks().sent(node.id(), to, message);
        cluster.ringChangeRules().sent(node.id(), to, message);
        cluster.transferProgress().sent(node.id(), to, message);
    }

    /** Whether this node was removed by force, and others have purged the partition without its promise. */
    private boolean missedPurgeWhileRemoved(int partition) {
        return cluster.history().losses().removed().contains(node.id()) && missedPurge(partition);
    }

    private boolean missedPurge(int partition) {
        return missedPurgeOf(partition, cluster.nodes().stream());
    }

    private boolean missedPurgeOf(int partition, Stream<SimNode> others) {
        PurgeFence promised = node.disk().visible().promisedFence(partition);
        return others.anyMatch(
                other -> other.disk().visible().purgedFence(partition).isNewerThan(promised));
    }

    /**
     * A node that has missed a purge drops its hints of the partition, even if it has no replica to quarantine.
     */
    private void recordDiscardedHints(List<Mutation> logEntry) {
        Losses losses = cluster.history().losses();
        if (!losses.hasLostData(node.id())) {
            return;
        }
        List<Mutation> afterMissedPurge = logEntry.stream()
                .filter(mutation -> mutation instanceof Mutation.DropHint || mutation instanceof Mutation.SetHint)
                .filter(mutation -> missedPurge(mutation.partition()))
                .toList();
        if (!afterMissedPurge.isEmpty()
                && node.disk().visible().hintsDiscardedBy(afterMissedPurge, this::isDelivered)
                        instanceof Holdings discarded) {
            losses.recordDiscarded(node.id(), discarded, cluster.timeline().nowNanos());
        }
    }

    private boolean isDelivered(Hint hint) {
        return cluster.node(hint.owner())
                .disk()
                .visible()
                .mergedState(hint.key())
                .context()
                .covers(hint.state().context());
    }

    private void recordDiscardedOutsideRing(List<Mutation> logEntry, Ring settled) {
        for (Mutation mutation : logEntry) {
            if (mutation instanceof Mutation.PromiseFence promise
                    && !settled.members().containsKey(node.id())
                    && missedPurgeOf(
                            promise.partition(),
                            settled.owners(promise.partition()).stream().map(cluster::node))) {
                Holdings held = node.disk().holdings(partition -> partition == promise.partition());
                cluster.history()
                        .losses()
                        .recordDiscardedOutsideRing(held, cluster.timeline().nowNanos());
            }
        }
    }

    private void persist(int loop, DataEffect.Persist persist) {
        for (Mutation mutation : persist.mutations()) {
            cluster.acknowledgements().written(mutation);
            if (mutation instanceof Mutation.PromiseFence promise && missedPurgeWhileRemoved(promise.partition())) {
                cluster.history()
                        .losses()
                        .recordMissedPurge(
                                node.id(),
                                key -> cluster.partitionOf(key) == promise.partition(),
                                cluster.timeline().nowNanos());
            }
        }
        cluster.ringChangeRules()
                .checkDroppedHints(node, process.topologyOf(loop), persist.mutations(), this::missedPurge);
        for (Mutation mutation : persist.mutations()) {
            if (mutation instanceof Mutation.QuarantinePartition) {
                Holdings held = node.disk().holdings(partition -> partition == mutation.partition());
                cluster.history()
                        .losses()
                        .recordQuarantine(node.id(), held, cluster.timeline().nowNanos());
            }
        }
        recordDiscardedHints(persist.mutations());
        recordDiscardedOutsideRing(persist.mutations(), process.topologyOf(loop).settled());
        HintExpiries.in(persist.mutations(), node, process.topologyOf(loop))
                .forEach(cluster.history().losses()::recordExpiredHint);
        node.disk()
                .append(
                        persist.mutations(),
                        () -> process.post(loop, new DataEvent.Persisted(persist.writeId())),
                        () -> cluster.timeline()
                                .after(NodeProcess.QUEUEING_NANOS * 2, () -> node.run(process, node::crash)));
        if (node.disk().isFull()) {
            process.selfChanged();
        }
    }
}
