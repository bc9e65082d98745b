package dev.gramme.protocol.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FilePassTest {
    private static final int PARTITIONS = 8;

    private final CountingFiles files = new CountingFiles();
    private final FilePass pass = new FilePass(files, PARTITIONS);

    private int advance(long spreadSeconds, long nowSeconds) {
        return pass.advance(
                new ErasureTask(1, 1, ErasureStep.FILES, TimeUnit.SECONDS.toMillis(spreadSeconds)),
                TimeUnit.SECONDS.toNanos(nowSeconds));
    }

    @Test
    void checkpoints_that_keep_failing_are_repeated_less_and_less_often() {
        files.canBegin = false;
        for (int second = 0; second < 600; second++) {
            assertEquals(PARTITIONS, advance(0, second));
        }
        assertThat(files.beginnings).isBetween(10, 20);

        files.canBegin = true;
        assertEquals(0, advance(0, 660));
    }

    @Test
    void rewrites_are_spread_over_their_time() {
        assertEquals(7, advance(80, 0));
        assertEquals(3, advance(80, 40));
        assertEquals(0, advance(80, 80));
        assertEquals(1, files.beginnings);
    }

    private static final class CountingFiles implements ErasableFiles {
        boolean canBegin = true;
        int beginnings;

        @Override
        public boolean begin() {
            beginnings++;
            return canBegin;
        }

        @Override
        public boolean erase(int partition) {
            return true;
        }

        @Override
        public Hold.@Nullable Cause stall() {
            return null;
        }

        @Override
        public boolean hasQuarantine() {
            return false;
        }

        @Override
        public long upheavals() {
            return 0;
        }
    }
}
