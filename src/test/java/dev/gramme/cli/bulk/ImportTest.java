package dev.gramme.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.LocationFlags;
import dev.gramme.tools.input.ImportEntry;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.input.InputFormat;
import dev.gramme.tools.input.InputLayout;
import dev.gramme.tools.input.Omissions;
import dev.gramme.tools.input.Quotes;
import dev.gramme.tools.input.Text;
import dev.gramme.tools.location.Address;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportTest {
    @Test
    void an_import_that_runs_out_of_memory_has_failed(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("words"), "one\ntwo\n");
        InputLayout.Options options = new InputLayout.Options(
                InputFormat.LINES, null, Quotes.AUTO, null, false, null, null, List.of(), false);
        try (Text text = Text.open(Input.of(new Address(file.toString()), new LocationFlags()), null)) {
            ValidEntries entries = new ValidEntries(
                    InputLayout.of(text, "words", options).read(text, options, new Omissions()), false, 0);
            OperationBatches batches =
                    new OperationBatches(new ConnectionFlags().newClient(), "", Duration.ofSeconds(1));
            Import run = new Import(
                    entries, batches, ImportTest::fail, Duration.ZERO, 1, new ImportProgress("words", List.of()));

            assertThat(run.run(() -> {})).contains("OutOfMemoryError");
        }
    }

    private static EntryWrite fail(ImportEntry input) {
        throw new OutOfMemoryError("no room for record " + input.number());
    }
}
