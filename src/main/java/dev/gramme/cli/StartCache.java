package dev.gramme.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the JVM's class archives (an AOT cache or CDS archives) for the child processes that {@link OwnExecutable}
 * starts. A node starts in half the time with its archive.
 *
 * <p>{@code src/main/packages/start-cache.sh} puts the archives next to the jar: one for nodes and one for client
 * commands. They fit only the JVM that made them, whose {@code release} file is saved as {@code gramme.jvm}. The
 * launcher script makes the same choice as this class.
 */
public final class StartCache {
    private StartCache() {}

    /**
     * Returns the flags with which a node's JVM uses its cache; none if there is no cache for it.
     *
     * @param program the directory of {@code quarkus-run.jar}
     * @param given the user's own flags; the JVM refuses another cache option combined with them
     */
    public static List<String> flags(Path program, Path javaHome, @Nullable String given) throws IOException {
        boolean chosen = given != null && given.matches("(?s).*(-Xshare|-XX:AOT|-XX:SharedArchive).*");
        if (chosen || !isMadeByJvm(program, javaHome)) {
            return List.of();
        }
        // A JVM whose other flags do not fit the cache starts without it. It need not warn about that.
        Path cache = program.resolve("gramme.aot").toAbsolutePath();
        return Files.exists(cache)
                ? List.of("-XX:AOTCache=" + cache, "-Xlog:aot*=off", "-XX:+UseCompactObjectHeaders")
                : List.of("-XX:SharedArchiveFile=" + cache.resolveSibling("gramme.jsa"), "-Xlog:cds*=off");
    }

    /** As {@link #flags}, for a client command. */
    static List<String> ofClient(Path program, Path javaHome) throws IOException {
        Path cache = program.resolve("client.jsa").toAbsolutePath();
        return isMadeByJvm(program, javaHome) && Files.exists(cache)
                ? List.of("-XX:SharedArchiveFile=" + cache, "-Xlog:cds*=off")
                : List.of();
    }

    private static boolean isMadeByJvm(Path program, Path javaHome) throws IOException {
        Path release = javaHome.resolve("release");
        Path madeBy = program.resolve("gramme.jvm");
        return Files.exists(release) && Files.exists(madeBy) && Files.mismatch(release, madeBy) < 0;
    }
}
