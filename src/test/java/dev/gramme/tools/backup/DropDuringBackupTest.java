package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup asks the members for their buckets again when it repeats a read, and keeps what it has copied so far. */
@Tag("slow")
class DropDuringBackupTest {
    private final String dropped = ",\"dropped\":\"" + Instant.now() + "\"";

    @TempDir
    private Path directory;

    private String bucket(String state) {
        return "{\"bucket\":\"b\",\"conflictPolicy\":\"siblings\",\"n\":1,\"r\":1,\"w\":1,\"ttlSeconds\":0"
                + (state.equals("never") ? "" : dropped) + (state.equals("dropping") ? ",\"dropping\":true}" : "}");
    }

    @ParameterizedTest
    @CsvSource({"never, true", "dropping, true", "done, false"})
    void a_bucket_whose_drop_has_ended_during_the_backup_is_not_restored(String atFirst, boolean isLeftOut)
            throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(1, 10)) {
            node.put("a");
            node.buckets = bucket(atFirst);
            node.isIncomplete = true;
            node.atRefusal = () -> {
                node.buckets = bucket("done");
                node.isIncomplete = false;
            };
            Archives.backUp(node, Archives.in(directory));

            Run run = Terminal.run("restore", "--from", directory.toString(), "--url", node.url());

            assertThat(run.err().contains("bucket b is left out")).as(run.err()).isEqualTo(isLeftOut);
        }
    }
}
