package dev.gramme.sim;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.IncompletePartitions;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.node.Effect;
import dev.gramme.protocol.node.Event;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;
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
    private ClusterView view;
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
        this.view = view;
    }

    ClusterView view() {
        return view;
    }

    void run(int loop, Effect effect) {
        switch (effect) {
            case Effect.OfControl ofControl -> runControl(ofControl);
            case Effect.OfData ofData -> runData(loop, ofData);
            case Effect.Send send -> send(send);
            case Effect.Observed observed -> cluster.count(observed.metricEvent(), observed.amount());
        }
    }

    private void runControl(Effect.OfControl effect) {
        switch (effect) {
            case Effect.PublishView publish -> publish(publish.view());
            case Effect.PublishBuckets publish -> {
                node.saveBuckets(publish.buckets());
                process.note("publishes " + publish.changed());
                process.postToDataPlanes(new Event.BucketsChanged(publish.buckets()));
            }
            case Effect.BucketSet set -> process.answer(set);
            case Effect.PublishAccessKeys publish -> process.note(publish);
            case Effect.AccessKeysCompared compared -> process.note(compared);
            case Effect.Contact contact -> cluster.network().contact(node.id(), contact.address(), contact.message());
            case Effect.PublishPeers publish -> peers = publish.bridges();
            case Effect.PersistTopology keep -> {
                if (keep.incompleteBefore() > 0) {
                    process.note(keep);
                    incompletePartitions.markAllIncomplete(keep.incompleteBefore());
                }
                node.topologyFile()
                        .replace(
                                keep.topology(),
                                error -> process.post(new Event.TopologyPersisted(keep.sequence(), error)));
            }
            case Effect.SaveMarks write -> saveMarks(write);
            case Effect.ResumeActor ignored -> node.dots().resume();
            case Effect.Administered done -> requests.answer(done);
            case Effect.Followed followed ->
                cluster.statefulSet().orElseThrow().decided(node, process, followed.decision());
            case Effect.Stop stop -> stop(stop);
        }
    }

    private void saveMarks(Effect.SaveMarks write) {
        boolean isRolledBack = write.witness() != null;
        if (isRolledBack) {
            process.note(write);
            cluster.rollbacks().noticed(node.id());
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
                        write.marks(),
                        isSaved -> process.post(new Event.MarksSaved(isRolledBack || write.isWiped(), isSaved)));
    }

    private void runData(int loop, Effect.OfData effect) {
        switch (effect) {
            case Effect.Persist persist -> persist(loop, persist);
            case Effect.Read read -> process.read(loop, read.read());
            case Effect.Resume resume -> process.post(loop, new Event.Resumed(resume.id()));
            case Effect.PutDone done -> requests.answer(done);
            case Effect.GetDone done -> requests.answer(done);
            case Effect.ListDone done -> requests.answer(done);
            case Effect.ExplainDone done -> requests.answer(done);
            case Effect.SnapshotDone done -> requests.answer(done);
            case Effect.BackedUp done -> requests.answer(done);
            case Effect.RestoreDone done -> requests.answer(done);
            case Effect.CaughtUp report -> {
                cluster.ringChangeRules()
                        .caughtUp(node.id(), loop, report.epoch(), requests.hasOlderThan(loop, report.epoch()));
                process.post(new Event.LoopCaughtUp(loop, report.epoch()));
            }
            case Effect.TellControl told -> {
                if (told.event() instanceof Event.PartitionReceived received) {
                    cluster.ringChangeRules().received(node.id(), received);
                }
                process.post(told.event());
            }
            case Effect.Overdue overdue -> process.transactions().settle(overdue.key(), overdue.lock());
            case Effect.ExchangeEnded report -> process.note(report);
            case Effect.VersionAltered altered -> process.note(altered);
            case Effect.PurgeRoundEnded report -> process.note(report);
        }
    }

    private void publish(ClusterView published) {
        ClusterView before = view;
        ClusterView next = cluster.olderPrograms().seenBy(node.id(), published);
        view = next;
        Topology now = next.topology();
        if (!now.equals(before.topology())) {
            process.note(now);
            cluster.rings().published(node, before.topology(), now);
            cluster.ringChangeRules().published(node.id(), now);
            if (now.serves(node.id())) {
                cluster.readability().readsFrom(node.id(), before.ring(), next.ring());
                cluster.localWrites().readsFrom(before.ring(), next.ring());
            }
        }
        process.note(next.liveness());
        process.postToDataPlanes(new Event.ViewChanged(next));
        process.releaseHeldMessages();
    }

    /** Stops a node that is no longer a member, as the control plane asks. It must never stop a member. */
    private void stop(Effect.Stop stop) {
        process.note(stop);
        if (cluster.rings().settled().members().containsKey(node.id())) {
            throw new IllegalStateException(node.id() + " is a member and stops: " + stop);
        }
        cluster.timeline().after(0, () -> node.run(process, node::stopCleanly));
    }

    private void send(Effect.Send send) {
        if (send.message() instanceof Message.Exchange exchange && exchange.buckets() != null) {
            cluster.catalogue().sent(exchange.buckets());
        }
        if (send.to().equals(node.id())) {
            boolean isOfStreams = send.message() instanceof ShardMessage
                    || ((send.message() instanceof Message.ReplicaPutReply
                                    || send.message() instanceof Message.Progress)
                            && Catalogue.of(node.buckets()).hasAny(Catalogue.Kind.STREAMED));
            if (!(send.message() instanceof IndexRequest || send.message() instanceof IndexReply || isOfStreams)) {
                throw new IllegalStateException(node.id() + " sends to itself: " + send.message());
            }
            process.receive(node.id(), send.message());
            return;
        }
        partsOf(send.message()).forEach(part -> record(send.to(), part));
        String known = peers == null ? SimNode.address(send.to(), 0) : peers.get(send.to());
        Message understood = cluster.olderPrograms().translate(node.id(), send.to(), send.message());
        if (known == null || understood == null) {
            process.undeliverable(send.to(), send.message());
        } else {
            long deadlineNanos = send.deadlineNanos() == Effects.NO_DEADLINE
                    ? Effects.NO_DEADLINE
                    : cluster.timeline().nowNanos()
                            + send.deadlineNanos()
                            - node.now().nanos();
            cluster.network().send(node.id(), send.to(), known, understood, deadlineNanos);
        }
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
        if (message instanceof Message.CoordinatePut put) {
            requests.recordForwarded(put);
        }
        cluster.votes().sent(node.id(), to, message);
        cluster.rollbacks().sent(node.id(), to, message);
        cluster.ringChangeRules().sent(node.id(), to, message);
    }

    private void persist(int loop, Effect.Persist persist) {
        cluster.ringChangeRules().checkDroppedHints(node, process.topologyOf(loop), persist.mutations());
        boolean accepted = node.disk()
                .append(persist.mutations(), () -> process.post(loop, new Event.Persisted(persist.writeId())), () -> {
                    process.post(loop, new Event.PersistFailed(persist.writeId(), false));
                    cluster.timeline().after(NodeProcess.QUEUEING_NANOS * 2, () -> node.run(process, node::crash));
                });
        if (!accepted) {
            process.post(loop, new Event.PersistFailed(persist.writeId(), true));
            process.selfChanged();
        }
    }
}
