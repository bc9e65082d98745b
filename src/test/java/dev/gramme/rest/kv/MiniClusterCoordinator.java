package dev.gramme.rest.kv;

import dev.gramme.node.MiniCluster;
import dev.gramme.node.admin.Explanation;
import dev.gramme.ring.Key;
import dev.gramme.ring.NodeId;
import dev.gramme.runtime.RequestCoordinator;
import dev.gramme.wire.GetCommand;
import dev.gramme.wire.GetOutcome;
import dev.gramme.wire.ListCommand;
import dev.gramme.wire.ListOutcome;
import dev.gramme.wire.PutCommand;
import dev.gramme.wire.PutOutcome;
import dev.gramme.wire.Renewal;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** Lets the classes of the REST API send their requests to one node of a {@link MiniCluster}. */
final class MiniClusterCoordinator implements RequestCoordinator {
    private final MiniCluster cluster;
    private final NodeId node;
    /** Runs after each get, before the request goes on. */
    Runnable afterReads = () -> {};

    MiniClusterCoordinator(MiniCluster cluster, NodeId node) {
        this.cluster = cluster;
        this.node = node;
    }

    @Override
    public Uni<GetOutcome> get(GetCommand command) {
        GetOutcome outcome = cluster.get(node, command.key(), command.options());
        afterReads.run();
        return Uni.createFrom().item(outcome);
    }

    @Override
    public Uni<PutOutcome> put(PutCommand command) {
        return Uni.createFrom().item(cluster.put(node, command));
    }

    @Override
    public Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Uni<PutOutcome> renew(Renewal renewal) {
        return Uni.createFrom().item(cluster.renew(node, renewal));
    }

    @Override
    public Uni<ListOutcome> list(ListCommand command) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Uni<Explanation> explain(Key key) {
        throw new UnsupportedOperationException();
    }
}
