package dev.gramme.cli.input;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The source of the records.
 *
 * @param name the name for messages; its extension may tell the format
 * @param path null for standard input
 * @param isStream whether it can be read only once: standard input or a pipe
 */
public record Input(String name, @Nullable Path path, boolean isStream) {
    private static final Set<String> STANDARD_INPUT = Set.of("-", "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0");

    /** @throws IOException if the argument is a directory */
    public static Input of(String argument) throws IOException {
        if (STANDARD_INPUT.contains(argument)) {
            return new Input("standard input", null, true);
        }
        Path path = Path.of(argument);
        if (Files.isDirectory(path)) {
            throw new FileNotFoundException(path + " is a directory, not a file");
        }
        return new Input(argument, path, Files.exists(path) && !Files.isRegularFile(path));
    }

    InputStream open() throws IOException {
        return path == null ? System.in : Files.newInputStream(path);
    }
}
