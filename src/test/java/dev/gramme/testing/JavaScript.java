package dev.gramme.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs the JavaScript examples and the client with generated types in Node.js. */
public final class JavaScript {
    private static final int LIMIT_SECONDS = 120;

    private JavaScript() {}

    /** The exit status of a program and everything that it printed. */
    public record ProgramResult(int status, String printed) {}

    public static ProgramResult run(Path directory, List<String> command) throws IOException, InterruptedException {
        Path log = Files.createTempFile("javascript", ".log");
        try {
            Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            process.getOutputStream().close();
            boolean ended = process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
            process.destroyForcibly();
            String printed = Files.readString(log, StandardCharsets.UTF_8);
            return new ProgramResult(ended ? process.exitValue() : -1, printed);
        } finally {
            Files.delete(log);
        }
    }
}
