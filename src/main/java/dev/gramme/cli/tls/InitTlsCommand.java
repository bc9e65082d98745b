package dev.gramme.cli.tls;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme tls init}: creates a {@link CertificateDirectory} with a new CA and the first node certificates. */
@Command(
        name = "init",
        description = {
            "Create a CA, a cluster key, and a certificate for each host.",
            "Copy each host's directory to its machine, but do not copy ca.key to any of them."
        })
final class InitTlsCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", description = "Directory to create them in.")
    private Path directory = Path.of("");

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            descriptionKey = "GRAMME_CLUSTER",
            defaultValue = "gramme",
            description = "Name of the cluster, as configured on the nodes (default: ${DEFAULT-VALUE}).")
    private String cluster = "";

    @Mixin
    private HostFlags hosts = new HostFlags();

    @Override
    public Integer call() throws IOException {
        List<List<String>> names = hosts.names();
        CertificateDirectory made = new CertificateDirectory(directory);
        made.create(cluster);
        hosts.issue(made, names);
        System.out.println("for commands: --url https://HOST:PORT --ca " + directory.resolve("ca.crt"));
        return ExitStatus.OK;
    }
}
