package dev.gramme.it.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Prints the results of a measurement, and keeps them beside the test reports. */
public final class Figures {
    private static final Path DIRECTORY = Path.of("target", "figures");

    private Figures() {}

    public static void show(String name, String markdown) {
        System.out.println("--- " + name + " ---\n" + markdown);
        write(name + ".md", markdown);
    }

    public static void write(String file, String text) {
        try {
            Files.writeString(Files.createDirectories(DIRECTORY).resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Keeps a file that would be deleted with the test's directory. */
    public static void keep(Path file, String name) throws IOException {
        Files.copy(file, Files.createDirectories(DIRECTORY).resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
}
