package dev.gramme.it.torture.soak;

import dev.gramme.it.harness.TestNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures the nodes through the file system and Linux's {@code /proc}, so a node need not answer. */
final class Sampler {
    private final List<TestNode> nodes;
    private final SoakClient client;
    private final Map<Long, Duration> cpuByProcess = new HashMap<>();
    private long lastServed;
    private double lastSeconds;

    Sampler(List<TestNode> nodes, SoakClient client) {
        this.nodes = nodes;
        this.client = client;
        this.lastServed = client.served();
        cpuMillisSinceLastSample(ProcessHandle.current());
        nodes.forEach(node -> cpuMillisSinceLastSample(node.handle()));
    }

    Sample take(double seconds) {
        long requests = client.served() - lastServed;
        double rate = requests / (seconds - lastSeconds);
        lastServed += requests;
        lastSeconds = seconds;
        long divisor = Math.max(1, requests);
        return new Sample(
                seconds,
                rate,
                cpuMillisSinceLastSample(ProcessHandle.current()) / divisor,
                nodes.stream().map(node -> usage(node, divisor)).toList());
    }

    private Sample.Usage usage(TestNode node, long requests) {
        ProcessHandle process = node.handle();
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        String[] descriptors = process.isAlive() ? proc.resolve("fd").toFile().list() : null;
        return new Sample.Usage(
                megabytes(node.data().toFile()),
                megabytes(node.data().resolve("partitions").toFile()),
                megabytes(node.data().resolve("log").toFile()),
                descriptors == null ? 0 : residentMegabytes(proc),
                descriptors == null ? 0 : descriptors.length,
                cpuMillisSinceLastSample(process) / requests);
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static double megabytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length() / 1e6
                : Arrays.stream(children).mapToDouble(Sampler::megabytes).sum();
    }

    private static double residentMegabytes(Path proc) {
        try {
            return Files.readAllLines(proc.resolve("status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1_024 / 1e6)
                    .sum();
        } catch (IOException processEnded) {
            return 0;
        }
    }

    private double cpuMillisSinceLastSample(ProcessHandle process) {
        Duration before = cpuByProcess.getOrDefault(process.pid(), Duration.ZERO);
        Duration now = process.info().totalCpuDuration().orElse(before);
        cpuByProcess.put(process.pid(), now);
        return now.minus(before).toNanos() / 1e6;
    }
}
