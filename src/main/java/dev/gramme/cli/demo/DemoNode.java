package dev.gramme.cli.demo;

import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node of a demo, or of {@code gramme capacity}. Its directory holds its data, its log, its process id and the
 * script that starts it, so that the user can restart a killed node with one command.
 */
public final class DemoNode {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(800);
    private static final int MAX_PORT = 65_535;

    private final String id;
    private final int httpPort;
    private final int bridgePort;
    private final Path directory;
    private String zone = "";
    private @Nullable Process started;

    public DemoNode(String id, int httpPort, int bridgePort, Path directory) {
        this.id = id;
        this.httpPort = httpPort;
        this.bridgePort = bridgePort;
        this.directory = directory;
    }

    /** Puts the node into a zone; an empty name means none. */
    DemoNode in(String name) {
        zone = name;
        return this;
    }

    String zone() {
        return zone;
    }

    String id() {
        return id;
    }

    public String url() {
        return "http://127.0.0.1:" + httpPort;
    }

    String bridge() {
        return "127.0.0.1:" + bridgePort;
    }

    public String member() {
        return id + "=" + bridge() + (zone.isEmpty() ? "" : "/" + zone);
    }

    Path script() {
        return directory.resolve("start");
    }

    public Path log() {
        return directory.resolve("log");
    }

    /** Returns the first free port from {@code wanted} on. */
    public static int freePort(int wanted, List<Integer> taken) {
        int last = Math.min(wanted + 999, MAX_PORT);
        for (int port = wanted; port <= last; port++) {
            if (!taken.contains(port) && isFree(port)) {
                return port;
            }
        }
        throw new UncheckedIOException(new IOException("there is no free port between " + wanted + " and " + last));
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether an earlier demo used this directory. */
    boolean hasData() {
        return Files.isDirectory(data());
    }

    public Path data() {
        return directory.resolve("data");
    }

    private Path pidFile() {
        return directory.resolve("pid");
    }

    /**
     * Writes the start script, which records its process id and then becomes the node.
     *
     * @param program the words that start a node
     * @param replicas N
     * @param more arguments of {@code gramme server}, with {@code --members} or {@code --seeds}
     * @throws IOException also if the node of an earlier demo still runs in this directory
     */
    public void prepare(List<String> program, String cluster, int replicas, List<String> more) throws IOException {
        if (process().isPresent()) {
            throw new IOException("node " + id + " of an earlier demo in " + directory
                    + " is still running. Stop that demo, or use another --data");
        }
        Files.createDirectories(directory);
        Files.deleteIfExists(pidFile());
        List<String> words = new ArrayList<>(program);
        // The directory comes early, because process() searches the command line for it and some systems truncate that.
        words.addAll(List.of("server", "--data", data().toString(), "--node-id", id, "--cluster", cluster));
        words.addAll(List.of("--http", "127.0.0.1:" + httpPort, "--bridge", bridge()));
        words.addAll(List.of("--replicas", Integer.toString(replicas)));
        if (!zone.isEmpty()) {
            words.addAll(List.of("--zone", zone));
        }
        words.addAll(more);
        StringBuilder line = new StringBuilder();
        words.forEach(word -> line.append(' ').append(quoted(word)));
        // A second process would fail, but only after replacing the process id by which the demo stops the first.
        String template = """
                #!/bin/sh
                # Starts node %1$s of the demo, which stops it at its end.
                cd %2$s || exit 1
                if [ -s pid ] && ps -ww -o args= -p "$(cat pid)" 2> /dev/null | grep -qF -e %3$s; then
                  echo "%1$s is already running" >&2
                  exit 1
                fi
                echo $$ > pid
                %5$sexec%4$s >> log 2>&1 < /dev/null
                """;
        Files.writeString(
                script(),
                String.format(
                        Locale.ROOT,
                        template,
                        id,
                        quoted(directory.toString()),
                        quoted(data().toString()),
                        line,
                        exports(System.getenv())));
        Files.setPosixFilePermissions(script(), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** The user may run the script in another shell, and the node must get the same settings there. */
    static String exports(Map<String, String> environment) {
        return Stream.concat(Stream.of("GRAMME_CONFIG"), Settings.all().stream().map(Setting::variable))
                .filter(environment::containsKey)
                .map(name -> "export " + name + "=" + quoted(environment.getOrDefault(name, "")) + "\n")
                .collect(Collectors.joining());
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    public void start() throws IOException {
        started = new ProcessBuilder(script().toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Returns the node's process if it runs, even if the user started it. */
    public Optional<ProcessHandle> process() {
        if (started != null && started.isAlive()) {
            return Optional.of(started.toHandle());
        }
        try {
            long pid = Long.parseLong(Files.readString(pidFile()).strip());
            return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(this::isThisNode);
        } catch (IOException | NumberFormatException e) {
            // The script has not written its process id (yet).
            return Optional.empty();
        }
    }

    /** Checks that the process id was not reused for another program, which must not be stopped. */
    private boolean isThisNode(ProcessHandle process) {
        return process.info()
                .commandLine()
                .map(line -> line.contains(directory + "/"))
                .orElse(true);
    }

    public List<String> lastLogLines(int lines) throws IOException {
        if (!Files.exists(log())) {
            return List.of();
        }
        try (Stream<String> all = Files.lines(log(), StandardCharsets.ISO_8859_1)) {
            List<String> log = all.toList();
            return log.subList(Math.max(0, log.size() - lines), log.size());
        }
    }

    /** Returns "ready", "not ready", "no answer" (the node is starting or stuck) or "stopped". */
    public String state(HttpClient client) {
        if (process().isEmpty()) {
            return "stopped";
        }
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url() + "/q/health/ready"))
                    .timeout(PROBE_TIMEOUT)
                    .build();
            int status =
                    client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            return status == 200 ? "ready" : "not ready";
        } catch (IOException e) {
            return "no answer";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "no answer";
        }
    }
}
