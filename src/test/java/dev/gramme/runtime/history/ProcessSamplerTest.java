package dev.gramme.runtime.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessSamplerTest {
    @TempDir
    private Path process;

    @Test
    void a_starved_process_uses_little_cpu_time_and_waits_for_more() throws IOException {
        count(1_000, 90, 1);
        ProcessSampler sampler = new ProcessSampler(process, () -> 0.25);
        count(1_025, 91, 9);

        assertThat(sampler.sample(10))
                .isEqualTo(
                        Map.of(Measure.CPU, 5.0, Measure.CPU_WAIT, 80.0, Measure.MEMORY, 2048.0, Measure.PAUSED, 25.0));
    }

    private void count(int ticks, long... waitSeconds) throws IOException {
        Files.writeString(
                process.resolve("stat"),
                "7 (a) b) S 1 7 7 0 -1 4194304 81 0 0 0 %1$d %1$d 3 3 20 0\n".formatted(ticks));
        Files.writeString(process.resolve("status"), "VmHWM:\t 9 kB\nVmRSS:\t 2 kB\n");
        for (int i = 0; i < waitSeconds.length; i++) {
            Path thread = Files.createDirectories(process.resolve("task/" + i));
            Files.writeString(thread.resolve("schedstat"), "55 " + waitSeconds[i] * 1_000_000_000 + " 4\n");
        }
    }
}
