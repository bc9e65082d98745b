package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gramme cluster weight}: stages a new weight for a node. */
@Command(
        name = "weight",
        description = {
            "Stage a new weight for a node, its capacity relative to the others.",
            "Prints the resulting plan. Nothing changes until it is committed."
        })
final class WeightCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NODE", description = "Node to change.")
    private String node = "";

    @Parameters(
            index = "1",
            paramLabel = "WEIGHT",
            description = "New weight, from 1 to 1000. Nodes have 100 by default.")
    private int weight;

    @Override
    public Integer call() {
        Plan plan = restClient.post("/v1/cluster/weight", new RingRequest.Weight(node, weight), Plan.class);
        output.print(plan, PlanTable.of(plan));
        return ExitStatus.OK;
    }
}
