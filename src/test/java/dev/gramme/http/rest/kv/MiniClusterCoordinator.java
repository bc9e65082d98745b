package dev.gramme.http.rest.kv;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** Lets the classes of the REST API send their requests to one node of a {@link MiniCluster}. */
final class MiniClusterCoordinator implements RequestCoordinator {
    private final MiniCluster cluster;
    private final NodeId node;
    /** Runs after each get, before the request goes on. */
    Runnable afterReads = () -> {};

    Runnable afterWrites = () -> {};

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
        PutOutcome outcome = cluster.put(node, command);
        afterWrites.run();
        return Uni.createFrom().item(outcome);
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
