package dev.gramme.runtime.vitals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts the inodes of a file system with the program {@code stat}, because Java 21 can't call {@code statvfs}. */
public final class Inodes {
    public static final String REMEDY =
            "Without inodes it can't create files, however many bytes are free. Check `df -i`, and delete other"
                    + " programs' files from its disk, or enlarge the file system.";

    private static final Pattern COUNTS = Pattern.compile("(\\d{1,18}) (\\d{1,18})");

    private Inodes() {}

    /** Blocks while the file system hangs. Unknown without GNU's or BusyBox's {@code stat}, or without a limit. */
    public static Sensors.Use of(Path directory) {
        ProcessBuilder command = new ProcessBuilder(
                        "stat", "-f", "-c", "%c %d", directory.toAbsolutePath().toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        command.environment().clear();
        try (InputStream output = command.start().getInputStream()) {
            Matcher counts = COUNTS.matcher(new String(output.readAllBytes(), StandardCharsets.US_ASCII).strip());
            long all = counts.matches() ? Long.parseLong(counts.group(1)) : 0;
            long free = all == 0 ? 0 : Long.parseLong(counts.group(2));
            return new Sensors.Use(Math.max(0, all - free), all);
        } catch (IOException noSuchProgram) {
            return Sensors.Use.UNKNOWN;
        }
    }
}
