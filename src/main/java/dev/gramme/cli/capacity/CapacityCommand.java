package dev.gramme.cli.capacity;

import dev.gramme.api.CapacityReport;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Output;
import dev.gramme.cli.Subcommand;
import dev.gramme.cli.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gramme capacity}: runs the {@link Measurements} on throwaway nodes, and prints them as a table. */
@Command(
        name = "capacity",
        sortOptions = false,
        description = {
            "Measure the memory, disk space and time that a node needs for a given number of keys on this machine.",
            "The command starts nodes with a 512 MiB heap and loads them with keys. It measures memory, disk space,"
                    + " bytes written, random gets, and the duration of a restart, a scrub, backups, deletes and a"
                    + " rebuild. Meanwhile it sends requests at a steady rate to measure client latency. Afterwards it"
                    + " removes the nodes and their data.",
            "To change the heap, set the variable GRAMME_NODE_JAVA_OPTS=-Xmx2g."
        })
public final class CapacityCommand extends Subcommand {
    private static final int MAX_KEYS = 100_000_000;
    private static final int MAX_VALUE_BYTES = 10_000;
    private static final int MAX_RATE = 10_000;

    @Option(
            names = "--keys",
            paramLabel = "NUMBER",
            defaultValue = "200000",
            description = "Number of keys (default: ${DEFAULT-VALUE}).")
    private int keys;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "100",
            description = "Size of each value in bytes (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(
            names = "--rate",
            paramLabel = "NUMBER",
            defaultValue = "100",
            description = "Client requests per second, half of them writes (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Directory on the disk to measure (default: the temporary directory).")
    private @Nullable Path data;

    @Option(
            names = "--only",
            paramLabel = "PART",
            split = " *, *",
            splitSynopsisLabel = ",",
            description = "Measure only these parts after the load: idle (memory after two minutes), reads, restart,"
                    + " scrub, backup, deletes, rebuild, busy-rebuild (under client load); or 'load' for none of them."
                    + " The rebuilds take as long as all the rest.")
    private Set<Part> parts = EnumSet.allOf(Part.class);

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(keys >= 1_000 && keys <= MAX_KEYS, "--keys must be from 1000 to " + MAX_KEYS + ", not " + keys);
        require(size >= 0 && size <= MAX_VALUE_BYTES, "--size must be from 0 to " + MAX_VALUE_BYTES + ", not " + size);
        require(rate >= 1 && rate <= MAX_RATE, "--rate must be from 1 to " + MAX_RATE + ", not " + rate);
        Path directory = data == null
                ? Files.createTempDirectory("gramme-capacity-")
                : Files.createTempDirectory(Files.createDirectories(data).toRealPath(), "gramme-capacity-");
        try (Measurements measurements = new Measurements(directory, keys, size, rate)) {
            Thread stop = new Thread(measurements::close, "gramme-capacity-stop");
            Runtime.getRuntime().addShutdownHook(stop);
            if (!parts.stream().allMatch(Part::isOfThreeNodes)) {
                measurements.ofOneNode(parts);
            }
            if (parts.stream().anyMatch(Part::isOfThreeNodes)) {
                measurements.ofThreeNodes(parts);
            }
            CapacityReport report = measurements.report();
            output.print(report, text(report));
            Runtime.getRuntime().removeShutdownHook(stop);
        }
        return ExitStatus.OK;
    }

    static String text(CapacityReport report) {
        TextTable table = new TextTable().row("MEASURED", "RESULT", "", "SECONDS", "CLIENTS' P99 MS");
        for (CapacityReport.Row row : report.results()) {
            table.row(
                    row.name(),
                    String.format(Locale.ROOT, row.amount() < 10 ? "%.1f" : "%.0f", row.amount()),
                    row.unit(),
                    String.format(Locale.ROOT, "%.1f", row.seconds()),
                    row.p99Micros() == null ? "-" : String.format(Locale.ROOT, "%.1f", row.p99Micros() / 1_000.0));
        }
        return table.toString();
    }
}
