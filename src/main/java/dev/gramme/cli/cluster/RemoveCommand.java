package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme cluster remove}: stages the removal of a dead node. The other owners have the copies of its partitions.
 */
@Command(
        name = "remove",
        description = {
            "Stage the removal of a dead node.",
            "The new owners of its partitions copy them from the other replicas. Prints the resulting plan. Nothing"
                    + " changes until it is committed."
        })
final class RemoveCommand extends ClientCommand {
    @Option(
            names = "--force",
            required = true,
            description =
                    "Confirm that data which only this node has will be lost. If the node is alive, use leave instead.")
    private boolean force;

    @Parameters(paramLabel = "NODE", description = "Node that will not come back.")
    private String node = "";

    @Override
    public Integer call() {
        Plan plan = restClient.post("/v1/cluster/remove", new RingRequest.Remove(node, force), Plan.class);
        output.print(plan, PlanTable.of(plan));
        return ExitStatus.OK;
    }
}
