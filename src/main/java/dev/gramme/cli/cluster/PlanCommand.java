package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import picocli.CommandLine.Command;

/** {@code gramme cluster plan}: shows the ring that a commit would lead to (see {@link ClusterGroup}). */
@Command(
        name = "plan",
        description = "Show the effect of the staged changes and of the nodes that are waiting to join.")
final class PlanCommand extends ClientCommand {
    static final String PATH = "/v1/cluster/plan";

    @Override
    public Integer call() {
        Plan plan = restClient.get(PATH, Plan.class);
        output.print(plan, PlanTable.of(plan));
        return ExitStatus.OK;
    }
}
