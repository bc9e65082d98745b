package dev.gramme.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs Helm, or scripts that call it, with a home and a kubeconfig of their own, so that they reach no real cluster.
 */
public final class KubernetesTools {
    public static final String CHART = "deploy/helm/gramme";

    private static final int LIMIT_MINUTES = 6;

    private final Path home;

    /** Skips the test if one of the programs is missing, except in CI. */
    public KubernetesTools(Path home, String... programs) {
        this.home = home;
        Prerequisites.requirePrograms(programs);
    }

    private ProcessBuilder process(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("KUBECONFIG", home.resolve("kubeconfig").toString());
        return builder;
    }

    /**
     * Returns the output of a command.
     *
     * @param command words, separated by spaces
     * @throws IOException with its messages, if it fails
     */
    public String run(String command) throws IOException, InterruptedException {
        Path out = Files.createTempFile(home, "out", ".txt");
        Path err = Files.createTempFile(home, "err", ".txt");
        Process process = process(List.of(command.split(" ")))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IOException(Files.readString(err) + Files.readString(out));
            }
            return Files.readString(out);
        } finally {
            process.destroyForcibly();
        }
    }
}
