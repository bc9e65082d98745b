package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gramme cluster replace}: stages that a new node takes the place of a dead one. */
@Command(
        name = "replace",
        description = {
            "Stage the replacement of a dead node by a new one.",
            "NEW takes over exactly the partitions of OLD, and copies them from the other replicas. Prints the"
                    + " resulting plan. Nothing changes until it is committed."
        })
final class ReplaceCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "OLD", description = "Node that is down and will not come back.")
    private String old = "";

    @Parameters(index = "1", paramLabel = "NEW", description = "Node that waits to join.")
    private String successor = "";

    @Override
    public Integer call() {
        Plan plan = restClient.post("/v1/cluster/replace", new RingRequest.Replace(old, successor), Plan.class);
        output.print(plan, PlanTable.of(plan));
        return ExitStatus.OK;
    }
}
