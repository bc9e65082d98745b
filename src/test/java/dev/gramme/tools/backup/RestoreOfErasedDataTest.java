package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.model.ring.Key;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreOfErasedDataTest {
    @TempDir
    private Path directory;

    private FakeBackupNode node;
    private Manifest manifest;

    @BeforeEach
    void a_backup() throws Exception {
        node = new FakeBackupNode(1, 10);
        node.put("a");
        manifest = Archives.backUp(node, Archives.in(directory)).manifest();
    }

    @AfterEach
    void close() {
        node.close();
    }

    private Run restore(String flags) {
        return Terminal.run(("restore --from " + directory + " --url " + node.url() + " " + flags).split(" "));
    }

    @ParameterizedTest
    @CsvSource({"1, '', false", "2, '', true", "1, --return-deleted, true", "1, --bucket b --as copy, true"})
    void a_restore_that_no_purge_holds_back_warns(String clusterId, String flags, boolean warns) {
        node.clusterId = clusterId;

        Run run = restore(flags);

        String warning = "can bring back data that was erased after "
                + Instant.parse(manifest.content().began()).truncatedTo(ChronoUnit.SECONDS);
        assertThat(run.err().contains(warning)).as(run.err()).isEqualTo(warns);
    }

    @Test
    void a_copy_does_not_continue_one_of_the_same_name_that_was_dropped() {
        restore("--bucket b --as copy");
        assertThat(markers()).hasSize(1);

        node.buckets = "{\"bucket\":\"copy\",\"conflictPolicy\":\"siblings\",\"n\":1,\"r\":1,\"w\":1,\"dropped\":\""
                + Instant.now() + "\"}";
        restore("--bucket b --as copy");

        assertThat(markers()).hasSize(2);
    }

    private List<Key> markers() {
        return node.states.keySet().stream()
                .filter(key -> key.bucket().equals(FirstRestoreMarker.BUCKET))
                .filter(key -> !key.name().text().endsWith("complete"))
                .toList();
    }
}
