package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Output;
import dev.gramme.cli.RestClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gramme cluster plan}: shows what the staged changes would do. */
@Command(
        name = "plan",
        mixinStandardHelpOptions = true,
        description = "Show the effect of the staged changes and of the nodes that wait to join.")
final class PlanCommand implements Callable<Integer> {
    static final String PATH = "/v1/cluster/plan";

    @Mixin
    private RestClient restClient = new RestClient();

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() {
        Plan plan = restClient.get(PATH, Plan.class);
        output.print(plan, PlanTable.of(plan));
        return ExitStatus.OK;
    }
}
