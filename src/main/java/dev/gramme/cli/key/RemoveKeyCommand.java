package dev.gramme.cli.key;

import dev.gramme.api.access.RemovedKey;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.tools.rest.RestPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gramme key remove}: revokes an access key, and names the members that have not heard of that yet. */
@Command(
        name = "remove",
        description = "Revoke a key. All nodes reject it within seconds, or as soon as they are reachable again.",
        exitCodeList = {"0:removed", "4:failed: the key is still valid"})
final class RemoveKeyCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The key's name.")
    private String name = "";

    @Override
    public Integer call() {
        RemovedKey removed = restClient.delete(KeyGroup.PATH + "/" + RestPaths.encode(name), RemovedKey.class);
        output.print(removed, "removed the key " + name + "\n");
        if (removed.unaware() != null && !removed.unaware().isEmpty()) {
            System.err.println(removed.unaware()
                    + " did not receive the change. They may accept the key for reads and writes until they"
                    + " reach the other members.");
        }
        return ExitStatus.OK;
    }
}
