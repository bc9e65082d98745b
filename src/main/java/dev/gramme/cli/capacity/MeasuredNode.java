package dev.gramme.cli.capacity;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.OwnExecutable;
import dev.gramme.cli.demo.DemoNode;
import dev.gramme.storage.directory.Ballast;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;

/**
 * A node that {@link Measurements} has started in a child process. It adds to {@link DemoNode} what a measurement
 * needs: restarting and wiping the node, running commands against it, and reading its memory, disk space and metrics.
 * Closing it deletes its data.
 */
final class MeasuredNode implements AutoCloseable {
    private static final long READY_SECONDS = 300;
    private static final long STOP_SECONDS = 120;
    private static final int POLL_MILLIS = 100;
    /** A size that stays the same for this long counts as final. */
    private static final int SETTLED_SECONDS = 20;

    private static final int MAX_SETTLING_SECONDS = 3_600;

    private final DemoNode node;
    private final HttpClient probe = HttpClient.newHttpClient();
    /** New after each start, because the old one keeps connections that are closed. */
    private RestClient client;

    MeasuredNode(DemoNode node) {
        this.node = node;
        this.client = new ConnectionFlags().newClient().to(node.url());
    }

    RestClient client() {
        return client;
    }

    String url() {
        return node.url();
    }

    /** Starts the node, and waits until it is ready. */
    void start() throws IOException, InterruptedException {
        node.start();
        client = new ConnectionFlags().newClient().to(node.url());
        awaitReady();
    }

    void awaitReady() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
        while (!node.state(probe).equals("ready")) {
            if (System.nanoTime() - deadline > 0 || node.state(probe).equals("stopped")) {
                throw new IOException("a node did not become ready. The last lines of its log, " + node.log() + ":\n"
                        + String.join("\n", node.lastLogLines(12)));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Runs another command of this program for this node, and returns what it prints. {@code bench} fails if a single
     * request does, but its report counts all the same.
     */
    String run(String command, String... arguments) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(OwnExecutable.clientCommand(command));
        words.addAll(List.of("--url", node.url()));
        words.addAll(List.of(arguments));
        Path printed = node.log().resolveSibling(command + ".out");
        Path errors = node.log().resolveSibling(command + ".err");
        Process process = new ProcessBuilder(words)
                .redirectOutput(printed.toFile())
                .redirectError(errors.toFile())
                .start();
        int status = process.waitFor();
        String result = Files.readString(printed);
        boolean isReport = command.equals("bench") && status == ExitStatus.FAILED && !result.isBlank();
        if (status != ExitStatus.OK && !isReport) {
            throw new IOException(
                    "gramme " + command + " ended with status " + status + ":\n" + Files.readString(errors) + result);
        }
        return result;
    }

    /** Stops the node gracefully, and waits for it to exit. */
    void stop() {
        node.process().ifPresent(process -> {
            process.destroy();
            try {
                process.onExit().orTimeout(STOP_SECONDS, TimeUnit.SECONDS).join();
            } catch (RuntimeException stuck) {
                process.destroyForcibly();
                process.onExit().orTimeout(STOP_SECONDS, TimeUnit.SECONDS).join();
            }
        });
    }

    /** Deletes the stopped node's data. */
    void wipe() throws IOException {
        delete(node.data());
    }

    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> all = Files.walk(directory)) {
                for (Path each : all.toList().reversed()) {
                    Files.delete(each);
                }
            }
        }
    }

    /** The resident memory of the process in MiB; 0 on systems without /proc. */
    double memoryMebibytes() throws IOException {
        Path status = Path.of(
                "/proc", node.process().map(ProcessHandle::pid).orElse(0L).toString(), "status");
        if (!Files.exists(status)) {
            return 0;
        }
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")) / 1024)
                .sum();
    }

    /** The size of the data directory, without the reserved space. */
    long diskBytes() throws IOException {
        AtomicLong bytes = new AtomicLong();
        Files.walkFileTree(node.data(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                bytes.addAndGet(file.endsWith(Ballast.NAME) ? 0 : attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                return FileVisitResult.CONTINUE;
            }
        });
        return bytes.get();
    }

    /** Waits until the data directory's size stays the same, and returns it. */
    long settledDiskBytes() throws IOException, InterruptedException {
        long size = diskBytes();
        int same = 0;
        for (int i = 0; i < MAX_SETTLING_SECONDS && same < SETTLED_SECONDS; i++) {
            TimeUnit.SECONDS.sleep(1);
            long now = diskBytes();
            same = now == size ? same + 1 : 0;
            size = now;
        }
        return size;
    }

    /** The value of a metric without labels; 0 if there is none. */
    double metric(String name) {
        byte[] all = client.send("/q/metrics", Duration.ofSeconds(30), HttpRequest.Builder::GET)
                .body();
        return new String(all, StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    void awaitMetric(String name, DoublePredicate wanted) throws InterruptedException {
        while (!wanted.test(metric(name))) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        stop();
        try {
            wipe();
        } catch (IOException failure) {
            throw new UncheckedIOException("the data of a measured node could not be deleted", failure);
        }
    }
}
