package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** A process of {@code gramme server --dev}, on a free port. */
final class DevelopmentProcess implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("Gramme is ready at (http://127\\.0\\.0\\.1:\\d+)\n");

    private final Path temporaryFiles;
    private final Path log;
    private final Process process;

    DevelopmentProcess(Path directory, String... flags) throws IOException {
        temporaryFiles = Files.createTempDirectory(directory, "tmp");
        log = Files.createTempFile(directory, "node", ".log");
        List<String> command =
                new ArrayList<>(Program.command("server", "--dev", "--http=127.0.0.1:0", "--stop-on-eof"));
        command.add(1, "-Djava.io.tmpdir=" + temporaryFiles);
        command.addAll(List.of(flags));
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Waits until the node has printed its URL. */
    String url() throws IOException {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(2))
                .until(() -> !process.isAlive() || READY.matcher(log()).find());
        Matcher ready = READY.matcher(log());
        assertThat(ready.find()).as(log()).isTrue();
        return ready.group(1);
    }

    Path temporaryFiles() {
        return temporaryFiles;
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    void terminate() throws InterruptedException {
        process.toHandle().destroy(); // Process.destroy would close the input too.
        awaitExit();
    }

    /** Returns the exit status. */
    int closeInput() throws IOException, InterruptedException {
        process.getOutputStream().close();
        return awaitExit();
    }

    private int awaitExit() throws InterruptedException {
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
