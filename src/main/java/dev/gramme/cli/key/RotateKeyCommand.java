package dev.gramme.cli.key;

import dev.gramme.api.access.AccessKeyRequest;
import dev.gramme.api.access.NewKeySecret;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme key rotate}: asks a node for another secret of an access key, and hands it to the user. */
@Command(
        name = "rotate",
        description = "Create a new secret for a key and print it once. The old secret stays valid for a grace period.",
        exitCodeList = {"0:done", "4:failed: the secret is unchanged, or the new one was lost; see the last message"})
final class RotateKeyCommand extends Subcommand {
    @Mixin
    private ConnectionFlags connectionFlags = new ConnectionFlags();

    private final RestClient restClient = connectionFlags.newClient();

    @Parameters(index = "0", paramLabel = "NAME", description = "The key's name.")
    private String name = "";

    @Option(
            names = "--keep",
            paramLabel = "SECONDS",
            defaultValue = "86400",
            description = "How long the old secret stays valid (default: ${DEFAULT-VALUE}, a day). 0 revokes it now.")
    private long keepSeconds;

    @Mixin
    private NewSecret newSecret = new NewSecret();

    @Override
    public Integer call() throws IOException {
        newSecret.checkOutFile();
        NewKeySecret made = restClient.post(
                KeyGroup.PATH + "/" + RestPaths.encode(name) + "/rotate",
                new AccessKeyRequest.Rotate(keepSeconds),
                NewKeySecret.class);
        newSecret.handOver(
                made,
                name,
                "the key " + name + " has a new secret"
                        + (keepSeconds == 0 ? "" : ", and the old one expires in " + keepSeconds + " s"));
        return ExitStatus.OK;
    }
}
