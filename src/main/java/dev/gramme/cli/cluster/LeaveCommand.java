package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gramme cluster leave}: stages that a node hands over its partitions and leaves. */
@Command(
        name = "leave",
        description = {
            "Stage the departure of a node, which hands over its partitions first.",
            "Prints the resulting plan. Nothing changes until it is committed."
        })
final class LeaveCommand extends ClientCommand {
    @Parameters(paramLabel = "NODE", arity = "0..1", description = "Node that leaves (default: the node at --url).")
    private @Nullable String node;

    @Override
    public Integer call() {
        Plan plan = restClient.post("/v1/cluster/leave", new RingRequest.Leave(node), Plan.class);
        output.print(plan, PlanTable.of(plan));
        return ExitStatus.OK;
    }
}
