package dev.gramme.cli.tls;

import dev.gramme.api.access.Certificates;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Output;
import dev.gramme.cli.Subcommand;
import dev.gramme.cli.TextTable;
import dev.gramme.tls.CertificateSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme tls show}: lists certificate files. Its exit status lets a script watch for their expiry. */
@Command(
        name = "show",
        description = "Show what certificates are for, who signed them, and when they expire.",
        exitCodeList = {"0:all are valid", "1:a certificate is not valid, or expires within --within"})
final class ShowTlsCommand extends Subcommand {
    private static final int DEPTH = 3;

    @Parameters(paramLabel = "PATH", description = "Directory with certificates, or a file.")
    private Path path = Path.of("");

    @Option(
            names = "--within",
            paramLabel = "DAYS",
            defaultValue = "0",
            description = "Exit with 1 if a certificate expires within this many days (default: ${DEFAULT-VALUE}).")
    private int within;

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() throws IOException {
        Instant now = Instant.now();
        TextTable table = new TextTable().row("FILE", "FOR", "SIGNED BY", "EXPIRES", "DAYS LEFT");
        List<Certificates.Certificate> all = new ArrayList<>();
        boolean valid = true;
        for (Path file : files()) {
            for (CertificateSummary one : CertificateSummary.ofFile(file)) {
                table.row(
                        file,
                        one.hosts().isEmpty() ? one.subject() : String.join(", ", one.hosts()),
                        one.signedBy(),
                        one.ends().truncatedTo(ChronoUnit.SECONDS),
                        Duration.between(now, one.ends()).toDays());
                all.add(new Certificates.Certificate(
                        file.toString(),
                        one.subject(),
                        one.hosts(),
                        one.signedBy(),
                        one.begins().toString(),
                        one.ends().toString()));
                valid &= now.isAfter(one.begins())
                        && now.plus(within, ChronoUnit.DAYS).isBefore(one.ends());
            }
        }
        output.print(new Certificates(all), table.toString());
        return valid ? ExitStatus.OK : ExitStatus.PROBLEM_FOUND;
    }

    private List<Path> files() throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        try (Stream<Path> all =
                Files.find(path, DEPTH, (file, type) -> file.toString().endsWith(".crt"))) {
            return all.sorted().toList();
        }
    }
}
