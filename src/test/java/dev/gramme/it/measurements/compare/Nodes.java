package dev.gramme.it.measurements.compare;

import dev.gramme.it.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The processes of one store. Closing them deletes their data, and keeps their logs. */
final class Nodes implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Store store;
    private final Path directory;
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final Thread killAtExit = new Thread(() -> processes.forEach(Process::destroyForcibly));

    Nodes(Store store, Path directory) {
        this.store = store;
        this.directory = directory.toAbsolutePath();
        Runtime.getRuntime().addShutdownHook(killAtExit);
    }

    /** Starts all nodes at once without data, and returns the time until each has acknowledged a write. */
    Duration start() throws IOException, InterruptedException {
        deleteData();
        long startNanos = System.nanoTime();
        for (int node = 0; node < Store.NODES; node++) {
            Path own = Files.createDirectories(directory.resolve("data/n" + node));
            processes.add(Shell.logged(directory.resolve("n" + node + ".log"), store.command(node, own))
                    .start());
        }
        repeat(startNanos, store::createSchema);
        for (int node = 0; node < Store.NODES; node++) {
            int asked = node;
            repeat(startNanos, () -> {
                try (Store.Client client = store.connect(asked)) {
                    client.put("started", new byte[1]);
                }
            });
        }
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private interface Attempt {
        void run() throws IOException;
    }

    private void repeat(long startNanos, Attempt attempt) throws IOException, InterruptedException {
        while (true) {
            try {
                attempt.run();
                return;
            } catch (IOException e) {
                requireAlive();
                if (System.nanoTime() - startNanos > START_TIMEOUT.toNanos()) {
                    throw new IOException("the nodes take no writes; see their logs in " + directory, e);
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    /** Two nodes would still serve, and with less work. */
    private void requireAlive() throws IOException {
        if (!processes.stream().allMatch(Process::isAlive)) {
            throw new IOException("a node has ended; see the logs in " + directory);
        }
    }

    /** Returns the sum over all nodes. */
    Duration cpuTime() throws IOException {
        requireAlive();
        return processes.stream()
                .map(process -> process.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Returns the resident memory of the largest node. */
    long residentMebibytes() throws IOException {
        requireAlive();
        long kibibytes = 0;
        for (Process process : processes) {
            try (Stream<String> status = Files.lines(Path.of("/proc/" + process.pid() + "/status"))) {
                String line = status.filter(each -> each.startsWith("VmRSS:"))
                        .findFirst()
                        .orElseThrow();
                kibibytes = Math.max(kibibytes, Long.parseLong(line.replaceAll("\\D", "")));
            }
        }
        return kibibytes >> 10;
    }

    private void deleteData() throws IOException, InterruptedException {
        Shell.run("rm", "-rf", directory.resolve("data").toString());
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        Runtime.getRuntime().removeShutdownHook(killAtExit);
        deleteData();
    }
}
