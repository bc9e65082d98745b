package dev.gramme.cli.tls;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Subcommand;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.CertificateSummary;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gramme tls renew}: issues all certificates of a {@link CertificateDirectory} again, with the same CA. */
@Command(
        name = "renew",
        description = {
            "Replace the certificates of all hosts and clients with new ones for the same names.",
            "Copy the directories to the machines again. Running nodes load the new files automatically. Under systemd"
                    + " and Compose, restart the nodes one at a time."
        })
final class RenewTlsCommand extends Subcommand {
    @Parameters(paramLabel = "DIR", description = "Directory created by 'gramme tls init'.")
    private Path directory = Path.of("");

    @Mixin
    private DaysFlag days = new DaysFlag();

    @Override
    public Integer call() throws IOException {
        CertificateDirectory renewed = new CertificateDirectory(directory);
        for (Path host : renewed.hosts()) {
            CertificateSummary before = CertificateSummary.ofFile(host.resolve(CertificateFiles.CERTIFICATE))
                    .getFirst();
            renewed.issue(host, before.hosts(), days.life());
            System.out.println("renewed " + host);
        }
        for (Path client : renewed.clients()) {
            renewed.issueForClient(client.getFileName().toString(), days.life());
            System.out.println("renewed " + client);
        }
        return ExitStatus.OK;
    }
}
