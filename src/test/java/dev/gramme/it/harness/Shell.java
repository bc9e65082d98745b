package dev.gramme.it.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs the system's programs. */
public final class Shell {
    private Shell() {}

    /**
     * Returns the output of a command.
     *
     * @throws IOException if it can't be started, or fails
     */
    public static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + ": " + output);
        }
        return output;
    }
}
