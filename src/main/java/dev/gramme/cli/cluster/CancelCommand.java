package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Output;
import dev.gramme.cli.RestClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gramme cluster cancel}: discards the staged changes and withdraws a change under way. */
@Command(
        name = "cancel",
        mixinStandardHelpOptions = true,
        description = {
            "Discard the staged changes, and withdraw the change under way.",
            "A change that is about to complete can't be withdrawn any more."
        })
final class CancelCommand implements Callable<Integer> {
    @Mixin
    private RestClient restClient = new RestClient();

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() {
        ClusterStatus status = restClient.post("/v1/cluster/cancel", new RingRequest.Cancel(), ClusterStatus.class);
        output.print(status, "cancelled\n" + StatusText.of(status));
        return ExitStatus.OK;
    }
}
