package dev.gramme.it.torture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives a process a wrong time of day, with Debian's package faketime. */
public final class WrongClock {
    private WrongClock() {}

    public static boolean isPossible() {
        return library().isPresent();
    }

    /** Returns the words to put before a command. */
    public static List<String> prefix(Duration ahead) {
        return ahead.isZero()
                ? List.of()
                : List.of(
                        "env",
                        "LD_PRELOAD=" + library().orElseThrow(),
                        String.format("FAKETIME=%+ds", ahead.toSeconds()),
                        // Else timed waits would end at once.
                        "DONT_FAKE_MONOTONIC=1",
                        "FAKETIME_FORCE_MONOTONIC_FIX=0");
    }

    /** The same for a clock that follows a file with an offset such as {@code +2d}, within a second. */
    public static List<String> prefix(Path offsetFile) {
        return List.of(
                "env",
                "LD_PRELOAD=" + library().orElseThrow(),
                "FAKETIME_TIMESTAMP_FILE=" + offsetFile,
                "FAKETIME_CACHE_DURATION=1",
                "DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1");
    }

    private static Optional<Path> library() {
        try (Stream<Path> folders = Files.exists(Path.of("/usr/lib")) ? Files.list(Path.of("/usr/lib")) : Stream.of()) {
            return folders.map(folder -> folder.resolve("faketime/libfaketimeMT.so.1"))
                    .filter(Files::exists)
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
