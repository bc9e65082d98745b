package dev.gramme.cli.tls;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gramme tls add}: issues node certificates with the CA of an existing {@link CertificateDirectory}. */
@Command(name = "add", description = "Issue certificates for more hosts, or for existing hosts with different names.")
final class AddTlsCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", description = "Directory created by 'gramme tls init'.")
    private Path directory = Path.of("");

    @Mixin
    private HostFlags hosts = new HostFlags();

    @Override
    public Integer call() throws IOException {
        hosts.issue(new CertificateDirectory(directory), hosts.names());
        return ExitStatus.OK;
    }
}
