package dev.gramme.it.deployment;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A machine, pod or container that runs shell scripts. They travel as standard input, so no transport splits or expands
 * them.
 *
 * @param command runs its further words there, as {@code ssh n1} does
 * @param prologue precedes each script
 */
record Host(String name, List<String> command, String prologue) {
    /** Only a broken step takes this long. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    static final Host HERE = new Host("here", List.of("env"));

    Host(String name, List<String> command) {
        this(name, command, "");
    }

    /** Returns this host with a further command before each script, such as a cd. */
    Host after(String line) {
        return new Host(name, command, prologue + line + "\n");
    }

    /** Returns what this host reaches with a command such as {@code kubectl exec -i POD --}. */
    Host inside(String innerName, String enter) {
        return new Host(innerName, with(enter.split(" ")));
    }

    /**
     * Returns the output and the error messages of a script.
     *
     * @throws AssertionError with these, if one of its commands fails
     */
    String run(String script) {
        long seconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1_000;
        System.out.println(seconds + " s, " + name + ": "
                + script.strip().lines().findFirst().orElseThrow());
        return start(script).output();
    }

    /** Repeats a command until it succeeds, and returns its last output. */
    String await(String condition) {
        return run("""
                # waiting for: %s
                until said=$({ %s; } 2>&1); do
                  [ $SECONDS -lt %d ] || { echo "$said"; exit 1; }
                  sleep 0.5
                done
                echo "$said"
                """.formatted(condition, condition, TIMEOUT.toSeconds() - 10));
    }

    Running start(String script) {
        // Bash reads the whole group before it runs any of it, so no command can swallow the rest.
        String input = "{\nset -eu\n" + prologue + script + "\n} </dev/null\n";
        try {
            Running running = launch(script, new ProcessBuilder(with("bash", "-s")));
            try (OutputStream out = running.process.getOutputStream()) {
                out.write(input.getBytes(StandardCharsets.UTF_8));
            }
            return running;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void upload(Path file, String target) throws IOException {
        launch("upload " + target, new ProcessBuilder(with("dd", "bs=1M", "of=" + target)).redirectInput(file.toFile()))
                .output();
    }

    private Running launch(String what, ProcessBuilder builder) throws IOException {
        File log = File.createTempFile("gramme-deployment", ".log");
        log.deleteOnExit();
        Process process = builder.redirectErrorStream(true).redirectOutput(log).start();
        return new Running(name + ": " + what, process, log.toPath());
    }

    private List<String> with(String... words) {
        return Stream.concat(command.stream(), Stream.of(words)).toList();
    }

    record Running(String what, Process process, Path log) {
        String outputSoFar() {
            try {
                return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Waits for the script to succeed. */
        String output() {
            try {
                if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
                    throw new AssertionError(what + (process.isAlive() ? "\nhangs:\n" : "\nfailed:\n") + outputSoFar());
                }
                return outputSoFar();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(what + " was interrupted", e);
            } finally {
                kill();
            }
        }

        void kill() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
