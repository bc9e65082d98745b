package dev.gramme.spring;

import java.io.IOException;
import java.io.UncheckedIOException;

/** One {@code gramme server --dev} for all tests. It stops with this JVM, which holds its input. */
final class DevelopmentNode {
    private static final String READY = "Gramme is ready at ";
    private static final Process PROCESS = start();
    static final String URL = PROCESS.inputReader()
            .lines()
            .filter(line -> line.startsWith(READY))
            .findFirst()
            .orElseThrow()
            .substring(READY.length());

    private DevelopmentNode() {}

    private static Process start() {
        try {
            return new ProcessBuilder("gramme", "server", "--dev", "--stop-on-eof", "--http=127.0.0.1:0")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
