package dev.gramme.protocol.node.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.StagedChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command about the ring, from an operator, at any node. {@link dev.gramme.protocol.node.Effect.Administered}
 * answers.
 */
public sealed interface ClusterCommand {
    /**
     * This node is to join the cluster that it finds at these addresses (host:port of bridges). It must not hold any
     * data.
     */
    record Join(List<String> seeds) implements ClusterCommand {}

    /** Stage a change. It takes effect with the next commit. */
    record Stage(
            StagedChange.Kind kind,
            NodeId node,
            int weight,
            @Nullable NodeId successor) implements ClusterCommand {}

    /** Show what the staged changes would do. */
    record Plan() implements ClusterCommand {}

    /**
     * Start the staged changes.
     *
     * @param plan the {@link RingPlan#id} that was shown; the commit is refused if the plan would be another one now
     */
    record Commit(String plan) implements ClusterCommand {}

    /** Forget the staged changes, and withdraw the transition in progress if that is still possible. */
    record Cancel() implements ClusterCommand {}
}
