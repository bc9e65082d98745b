package dev.gramme.sim.changes;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Connects the publishers and readers of a process to its planes and to the network. */
public record StreamsOfProcess(SimNode node, NodeProcess process, BiConsumer<NodeId, Message> sender)
        implements ChangeStreams.Node, LocalClient {
    public ChangeStreams start(long bootId) {
        return new ChangeStreams(
                node.id(),
                this,
                node.cluster().tampering().changes(this),
                Long.toString(bootId),
                ByteBudget.BASE_HEAP_BYTES);
    }

    @Override
    public Knobs knobs() {
        return node.cluster().limits().knobs();
    }

    @Override
    public ClusterView view() {
        return process.view();
    }

    @Override
    public Catalogue buckets() {
        return Catalogue.of(node.buckets());
    }

    @Override
    public void compareBuckets(Consumer<Boolean> then) {
        SimCluster cluster = node.cluster();
        Collection<NodeId> members = cluster.rings().settled().memberIds();
        long same = members.stream()
                .map(cluster::node)
                .filter(member -> member.isUp() && member.buckets().equals(node.buckets()))
                .count();
        then.accept(2 * same > members.size());
    }

    @Override
    public Now now() {
        return node.now();
    }

    @Override
    public void send(NodeId to, Message message) {
        sender.accept(to, message);
    }

    private <T> Consumer<T> answer(BiConsumer<T, Now> then) {
        return outcome -> node.run(process, () -> then.accept(outcome, now()));
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        process.get(command, answer(then));
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        process.put(command, answer(then));
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        process.list(command, answer(then));
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        node.cluster().timeline().after(millis * Timeline.MILLI, () -> node.run(process, () -> then.accept(now())));
    }
}
