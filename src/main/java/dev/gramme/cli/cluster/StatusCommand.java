package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gramme status} and {@code gramme cluster status}: show the ring, the change in progress and the members. */
@Command(
        name = "status",
        description = {
            "Show the ring, its members, and the changes that are staged or in progress.",
            "The output is the view of the node at --url. 'gramme status' and 'gramme cluster status' print the same,"
                    + " but only the exit status of 'gramme status' reports whether all members are up."
        },
        exitCodeList = {
            "0:gramme status: every member is up and accepts writes. With --watch: the change is complete",
            "1:gramme status: a member is not up, or its disk is full. With --watch: the change was withdrawn",
            "4:no node answered"
        })
public final class StatusCommand extends ClientCommand {
    static final String PATH = "/v1/cluster/status";

    @Option(
            names = {"-w", "--watch"},
            description = "Follow the current ring change until it is complete.")
    private boolean watch;

    @Override
    public Integer call() throws InterruptedException {
        ClusterStatus status = restClient.get(PATH, ClusterStatus.class);
        if (watch && status.change() != null) {
            RingHead next = status.change().to();
            return new ChangeWatch(restClient, output, next == null ? 0 : next.version()).untilDone();
        }
        output.print(status, StatusText.of(status));
        // Scripts that change a cluster ask for its state while a member is down, and must not stop there.
        if (Objects.requireNonNull(spec).parent().userObject() instanceof ClusterGroup) {
            return ExitStatus.OK;
        }
        boolean healthy = status.members().stream()
                .allMatch(member -> !member.inRing() || member.liveness().equals("up") && member.writable());
        return healthy ? ExitStatus.OK : ExitStatus.PROBLEM_FOUND;
    }
}
