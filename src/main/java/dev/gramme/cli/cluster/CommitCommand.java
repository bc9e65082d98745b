package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.OwnExecutable;
import dev.gramme.tools.rest.ErrorStatusException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme cluster commit}: starts the staged changes of the ring. The request names the plan that was shown, so
 * nobody starts a change without having seen it.
 */
@Command(
        name = "commit",
        description = {
            "Start the planned change.",
            "Without the name of a plan, show the current plan and ask for confirmation."
        },
        exitCodeList = {
            "0:the change has started, or with --watch: it is complete",
            "1:the plan was not confirmed, or with --watch: the change was withdrawn",
            "4:refused, or no node answered"
        })
final class CommitCommand extends ClientCommand {
    /** A minute, in which a node that has just been started finds the cluster. */
    private static final int POLLS_FOR_JOIN = 120;

    @Parameters(
            paramLabel = "PLAN",
            arity = "0..1",
            description = "Name of the plan, as 'gramme cluster plan' shows it.")
    private @Nullable String name;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(
            names = {"-w", "--watch"},
            description = "Show the progress until the change is complete. If nothing is staged, first wait up to a"
                    + " minute for a node that asks to join.")
    private boolean watch;

    @Override
    public Integer call() throws IOException, InterruptedException {
        String plan = name;
        if (plan == null) {
            Plan shown = currentPlan();
            output.remarks().print(PlanTable.of(shown));
            plan = shown.plan();
            if (!yes && !output.confirms("Commit this plan?")) {
                output.remarks().println("not committed");
                return ExitStatus.NOT_COMPLETED;
            }
        }
        Plan started = restClient.post("/v1/cluster/commit", new RingRequest.Commit(plan), Plan.class);
        if (name != null) {
            // A member may have gone down since the plan was reviewed.
            started.warnings().forEach(warning -> output.remarks().println("WARNING: " + warning));
        }
        long target = started.to().version();
        output.remarks().println("committed: the cluster is moving to ring " + target);
        if (!watch) {
            output.print(started, "to watch the progress: " + OwnExecutable.launcher() + " cluster status --watch\n");
            return ExitStatus.OK;
        }
        return new ChangeWatch(restClient, output, target).untilDone();
    }

    private Plan currentPlan() throws InterruptedException {
        try {
            return restClient.get(PlanCommand.PATH, Plan.class);
        } catch (ErrorStatusException refusal) {
            if (!watch || !isNothingStaged(refusal)) {
                throw refusal;
            }
            output.remarks().println("nothing is staged; waiting for a node that asks to join");
            output.remarks().flush();
            // Somebody else may be staging the first of several changes meanwhile, which --yes must not commit.
            return awaitPlan()
                    .filter(plan -> plan.changes().stream()
                            .allMatch(each -> each.change().equals("join")))
                    .orElseThrow(() -> refusal);
        }
    }

    private Optional<Plan> awaitPlan() throws InterruptedException {
        for (int i = 0; i < POLLS_FOR_JOIN; i++) {
            try {
                return Optional.of(restClient.poll(PlanCommand.PATH, Plan.class));
            } catch (ErrorStatusException refusal) {
                if (!isNothingStaged(refusal)) {
                    throw refusal;
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isNothingStaged(ErrorStatusException refusal) {
        return String.valueOf(refusal.getMessage()).contains("nothing is staged");
    }
}
