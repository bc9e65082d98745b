package dev.gramme.cli.key;

import dev.gramme.api.access.AccessKeyRequest;
import dev.gramme.api.access.NewKeySecret;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.RestClient;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme key rotate}: gives a key another secret. */
@Command(
        name = "rotate",
        mixinStandardHelpOptions = true,
        description = "Give a key a new secret, and show it once. The former one stays valid for a while.",
        exitCodeList = {
            "0:done",
            "4:failed: the secret is the same as before, or the new one was lost, as the last message says"
        })
final class RotateKeyCommand implements Callable<Integer> {
    @Mixin
    private RestClient restClient = new RestClient();

    @Parameters(index = "0", paramLabel = "NAME", description = "The key's name.")
    private String name = "";

    @Option(
            names = "--keep",
            paramLabel = "SECONDS",
            defaultValue = "86400",
            description =
                    "How long the former secret stays valid (default: ${DEFAULT-VALUE}, a day). With 0 it ends now.")
    private long keepSeconds;

    @Mixin
    private NewSecret newSecret = new NewSecret();

    @Override
    public Integer call() throws IOException {
        newSecret.check();
        NewKeySecret made = restClient.post(
                KeyGroup.PATH + "/" + KeyArguments.encode(name) + "/rotate",
                new AccessKeyRequest.Rotate(keepSeconds),
                NewKeySecret.class);
        newSecret.hand(
                made,
                name,
                "the key " + name + " has a new secret"
                        + (keepSeconds == 0 ? "" : ", and the former one ends in " + keepSeconds + " s"));
        return ExitStatus.OK;
    }
}
