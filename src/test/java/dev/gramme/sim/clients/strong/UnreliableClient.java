package dev.gramme.sim.clients.strong;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.transaction.Sweep;
import dev.gramme.protocol.transaction.Transactions;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Carries the commands of transactions from a process to itself. Now and then it holds one back, and loses the
 * node's heartbeats until the owners have given up on it, or sends a late duplicate. Faults do that too, but too
 * rarely.
 */
public final class UnreliableClient implements LocalClient, Transactions.Node {
    private static final double STALLED_SHARE = 0.003;
    private static final double COPIED_SHARE = 0.003;

    private final SimNode node;
    private final NodeProcess process;
    private final Randomness random;
    private final BiConsumer<NodeId, Message> sender;
    private int stalled;

    public UnreliableClient(SimNode node, NodeProcess process, long bootId, BiConsumer<NodeId, Message> sender) {
        this.sender = sender;
        this.node = node;
        this.process = process;
        this.random = node.cluster().random().fork("commands of " + node.id() + " in run " + bootId);
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        sendOrStall(now -> process.put(command, outcome -> after(0, at -> then.accept(outcome, at))));
        if (!node.cluster().measuresLatencies()
                && random.chance(command.action() instanceof Action.Release ? 10 * COPIED_SHARE : COPIED_SHARE)) {
            after(random.below(500), now -> process.put(command, ignored -> {}));
        }
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        node.cluster()
                .timeline()
                .after(millis * Timeline.MILLI, () -> node.run(process, () -> then.accept(node.now())));
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        sendOrStall(now -> process.get(command, outcome -> after(0, at -> then.accept(outcome, at))));
    }

    private void sendOrStall(Consumer<Now> send) {
        if (!node.cluster().measuresLatencies() && random.chance(STALLED_SHARE)) {
            stalled++;
            after(Sweep.TIMEOUT_MILLIS + random.below(900), send.andThen(now -> stalled--));
        } else {
            send.accept(node.now());
        }
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Knobs knobs() {
        return node.cluster().limits().knobs();
    }

    @Override
    public Catalogue buckets() {
        return Catalogue.of(node.buckets());
    }

    @Override
    public ClusterView view() {
        return process.view();
    }

    @Override
    public Now now() {
        return node.now();
    }

    @Override
    public void send(NodeId to, TransactionMessage message) {
        if ((stalled == 0 && node.cluster().tampering().sendsHeartbeats())
                || message instanceof TransactionMessage.Overdue) {
            sender.accept(to, message);
        }
    }

    @Override
    public void count(MetricEvent event) {
        node.cluster().count(event, 1);
    }
}
