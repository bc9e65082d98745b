package dev.gramme.storage.background;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.background.BackgroundBudget;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilePauseTest {
    private record OpenBudget(boolean yieldsToClients) implements BackgroundBudget {
        @Override
        public boolean isOpen(long nowNanos) {
            return true;
        }

        @Override
        public int sliceBytes(int mostBytes) {
            return mostBytes;
        }

        @Override
        public void used(long bytes, long nowNanos) {}
    }

    @ParameterizedTest
    @CsvSource({"256, true, true, 50", "256, false, true, 0", "256, true, false, 0", "65536, true, true, 0"})
    void files_are_spread_over_time_only_while_there_are_clients_and_no_hurry(
            int files, boolean hasClients, boolean mayRest, int millis) {
        AtomicInteger slept = new AtomicInteger();
        FilePause pause = new FilePause(files, slept::addAndGet);
        pause.setBudget(new OpenBudget(hasClients));
        pause.afterFile(1, () -> mayRest);
        assertThat(slept).hasValue(millis);
    }
}
