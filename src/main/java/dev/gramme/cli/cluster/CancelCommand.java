package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import picocli.CommandLine.Command;

/** {@code gramme cluster cancel}: abandons a change of the ring (see {@link ClusterGroup}). */
@Command(
        name = "cancel",
        description = {
            "Discard the staged changes, and withdraw the change in progress.",
            "A change that is about to complete can't be withdrawn any more."
        })
final class CancelCommand extends ClientCommand {
    @Override
    public Integer call() {
        ClusterStatus status = restClient.post("/v1/cluster/cancel", new RingRequest.Cancel(), ClusterStatus.class);
        output.print(status, "cancelled\n" + StatusText.of(status));
        return ExitStatus.OK;
    }
}
