package dev.gramme.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.gramme.runtime.settings.LogStyle;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StartWarningTest {
    @Test
    void a_warning_does_not_wait_for_a_full_pipe_and_is_written_later() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        CompletableFuture<String> written = new CompletableFuture<>();
        PrintStream original = System.err;
        System.setErr(new PrintStream(OutputStream.nullOutputStream()) {
            @Override
            public void print(String line) {
                if (line.contains("a misspelt variable")) {
                    resumed.join();
                    written.complete(line);
                }
            }
        });
        try {
            assertTimeoutPreemptively(
                    Duration.ofMinutes(1), () -> new StartMessages(LogStyle.TEXT).warn("a misspelt variable"));
        } finally {
            System.setErr(original);
            resumed.complete(null);
        }
        assertThat(written).succeedsWithin(Duration.ofMinutes(1));
    }
}
