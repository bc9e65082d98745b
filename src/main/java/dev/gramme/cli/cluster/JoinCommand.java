package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.OwnExecutable;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gramme cluster join}: gives a new node its seeds, and waits until it has learned the cluster's ring. */
@Command(
        name = "join",
        description = {
            "Tell a new node where to find its cluster.",
            "Send this command to the new node, which must not hold any data yet. The node becomes a member when a"
                    + " plan that includes it is committed."
        })
final class JoinCommand extends ClientCommand {
    private static final int POLL_MILLIS = 300;
    private static final long TIMEOUT_SECONDS = 15;

    @Parameters(
            paramLabel = "SEED",
            arity = "1..*",
            description = "Bridge address of a node of the cluster, as host:port.")
    private List<String> seeds = List.of();

    @Override
    public Integer call() throws InterruptedException {
        restClient.post("/v1/cluster/join", new RingRequest.Join(seeds), RingRequest.Join.class);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        ClusterStatus status = status();
        while (!knowsRing(status) && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            status = status();
        }
        if (!knowsRing(status)) {
            System.err.println(
                    "gramme: the node has not found the cluster within " + TIMEOUT_SECONDS + " s; it keeps trying");
            status.problems().forEach(problem -> System.err.println("  " + problem));
            return ExitStatus.FAILED;
        }
        output.print(
                status,
                status.standing() + "\nnext, check the plan with '" + OwnExecutable.launcher()
                        + " cluster plan', and commit it\n");
        return ExitStatus.OK;
    }

    private ClusterStatus status() {
        return restClient.get(StatusCommand.PATH, ClusterStatus.class);
    }

    /** Whether the node has found the cluster. A ring that consists of this node alone does not count. */
    private static boolean knowsRing(ClusterStatus status) {
        return status.ring().version() > 0 && !status.ring().members().equals(List.of(status.seenBy()));
    }
}
