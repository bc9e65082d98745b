package dev.gramme.cli.tls;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gramme tls client}: issues client certificates with the CA of a {@link CertificateDirectory}. */
@Command(
        name = "client",
        description = {
            "Issue client certificates for mutual TLS.",
            "Nodes accept them with --client-ca DIR/ca.crt. 'gramme key add --certificate NAME' grants a client its"
                    + " permissions."
        })
final class ClientTlsCommand extends Subcommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory created by 'gramme tls init'.")
    private Path directory = Path.of("");

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "Names of the clients.")
    private List<String> names = List.of();

    @Mixin
    private DaysFlag days = new DaysFlag();

    @Override
    public Integer call() throws IOException {
        CertificateDirectory made = new CertificateDirectory(directory);
        for (String name : names) {
            System.out.println(name + ": for its commands: --cert " + made.issueForClient(name, days.life()));
        }
        return ExitStatus.OK;
    }
}
