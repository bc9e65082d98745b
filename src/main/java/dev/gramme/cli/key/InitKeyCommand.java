package dev.gramme.cli.key;

import dev.gramme.api.access.NewKeySecret;
import dev.gramme.cli.ExitStatus;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.SecretText;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.security.NewKeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code gramme key init}: makes a key with all rights, for an operator who may write to a node's disk. */
@Command(
        name = "init",
        mixinStandardHelpOptions = true,
        description = {
            "Make the first key of a cluster, or another one if all are lost.",
            "The key has all rights. From then on, all nodes of the cluster ask every client for a key.",
            "Run this on the machine of any one node, running or not, as a user who may write to its data directory."
        },
        exitCodeList = {"0:made", "4:failed"})
final class InitKeyCommand implements Callable<Integer> {
    /** A running node asks the other members before it answers. */
    private static final long PATIENCE_MILLIS = 8_000;

    private static final long POLL_MILLIS = 100;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            descriptionKey = "GRAMME_DATA",
            defaultValue = "data",
            description = "The node's data directory (default: ${DEFAULT-VALUE}).")
    private Path data = Path.of("data");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            defaultValue = "admin",
            description = "The key's name (default: ${DEFAULT-VALUE}).")
    private String name = "admin";

    @Option(
            names = "--members-lost",
            description =
                    "Most members are gone for good. The node then takes changes without them. This key replaces all"
                            + " others with the right admin, because nobody can tell which of those were removed.")
    private boolean areMembersLost;

    @Mixin
    private NewSecret newSecret = new NewSecret();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Grant grant = Grant.everything(name);
        if (!grant.objection().isEmpty()) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), grant.objection());
        }
        if (!Files.isDirectory(data)) {
            throw new IOException(data + " is not a directory. Name the data directory of a node with --data");
        }
        newSecret.check();
        NewKeyFile file = new NewKeyFile(data);
        byte[] random = new byte[SecretText.RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        String secret = SecretText.of(random);
        // First of all: a key whose secret nobody has would close the cluster to everybody.
        newSecret.hand(new NewKeySecret(secret, null, null), name, "the key " + name + " has all rights");
        file.write(NewKeyFile.key(grant, secret, System.currentTimeMillis()), areMembersLost);
        System.err.println(isTakenUp(file) ? takenUp(file) : "It is valid as soon as a node starts with " + data + ".");
        return ExitStatus.OK;
    }

    private String takenUp(NewKeyFile file) throws IOException {
        List<NodeId> unaware = file.takeUnawareMembers();
        if (unaware.isEmpty()) {
            return "The node has taken it up, and all members know it.";
        }
        return "The node has taken it up. These members have not heard of it: " + unaware
                + ". If one of them starts without the others, and knows no key yet, it serves everybody. To prevent"
                + " that, start it with --first-key-file and a file with this secret.";
    }

    /** A running node looks for the file every second, and deletes it when it has the key. */
    private boolean isTakenUp(NewKeyFile file) throws InterruptedException {
        boolean neverStarted = !Files.exists(data.resolve("lock"));
        for (long waited = neverStarted ? PATIENCE_MILLIS : 0;
                waited < PATIENCE_MILLIS && file.exists();
                waited += POLL_MILLIS) {
            Thread.sleep(POLL_MILLIS);
        }
        return !file.exists();
    }
}
