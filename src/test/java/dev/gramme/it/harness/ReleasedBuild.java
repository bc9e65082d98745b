package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.project.released.Release;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The programs of released versions. The first use of one builds it from its commit, which may take minutes, and
 * needs Git's history. The results are in a cache that all checkouts share, so tests must not change them.
 */
public final class ReleasedBuild {
    private static final String SCRIPT = "src/test/resources/released/build.sh";
    private static final int NO_HISTORY = 77;

    private ReleasedBuild() {}

    /** A released version runs on the JVM even if this build is a native binary. */
    public static Program.Build program(Release release) {
        return new Program.Build(
                server(release).resolve("quarkus-run.jar"), Program.own().javaFlags());
    }

    /** Returns the release's {@code target/quarkus-app}. */
    public static Path server(Release release) {
        return build(release, "server");
    }

    /** Returns the unpacked npm package. */
    public static Path typeScriptClient(Release release) {
        return build(release, "typescript");
    }

    /** Returns a directory for {@code PYTHONPATH}. */
    public static Path pythonClient(Release release) {
        return build(release, "python");
    }

    private static Path build(Release release, String part) {
        try {
            Path log = Files.createTempFile("released-build", ".log");
            try {
                return run(new ProcessBuilder(SCRIPT, release.minorVersion(), part), log);
            } finally {
                Files.delete(log);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path run(ProcessBuilder script, Path log) throws IOException {
        script.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process =
                script.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        if (process.onExit()
                .completeOnTimeout(process, 30, TimeUnit.MINUTES)
                .join()
                .isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        List<String> lines = Files.readAllLines(log);
        String output = String.join("\n", lines);
        Prerequisites.require(process.exitValue() != NO_HISTORY, output);
        assertThat(process.exitValue())
                .withFailMessage("%s failed or timed out:%n%s", script.command(), output)
                .isZero();
        return Path.of(lines.getLast());
    }
}
