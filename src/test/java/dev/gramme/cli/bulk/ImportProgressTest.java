package dev.gramme.cli.bulk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An import that was interrupted resumes with the right numbers, skipped entries included. */
class ImportProgressTest {
    @TempDir
    private Path directory;

    private ImportProgress progress() throws IOException {
        ImportProgress progress = new ImportProgress("abc", List.of());
        progress.useFirstWritable(List.of(directory.resolve("progress")), false);
        return progress;
    }

    @Test
    void a_skipped_entry_that_a_resumed_import_meets_again_counts_once() throws IOException {
        ImportProgress first = progress();
        first.acknowledged(1, false);
        first.skipped(3);
        first.save();

        ImportProgress second = progress();
        assertEquals(1, second.acknowledged());
        second.acknowledged(2, false);
        second.skipped(3);
        assertEquals(2, second.acknowledged());
        assertEquals(3, second.done());
    }

    @Test
    void the_rate_of_a_resumed_import_is_not_negative() throws IOException {
        ImportProgress first = progress();
        first.skipped(1);
        first.acknowledged(2, false);
        first.save();

        String bar = progress().bar(10L);
        assertTrue(bar.contains(" 0/s"), bar);
    }

    @Test
    void an_entry_that_is_left_out_counts_as_finished() throws IOException {
        ImportProgress progress = progress();
        progress.acknowledged(1, false);
        progress.skipped(2);
        assertTrue(progress.bar(2L).contains("100%  2 of 2"), progress.bar(2L));
    }
}
