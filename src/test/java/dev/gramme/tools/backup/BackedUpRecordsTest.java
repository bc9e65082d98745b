package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.FakeNode.Asked;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sorted records come out of a backup again, by an export or by a restore. */
class BackedUpRecordsTest {
    @TempDir
    private Path directory;

    private static String bucket(boolean records) {
        return "{\"bucket\":\"b\",\"conflictPolicy\":\"siblings\",\"n\":1,\"r\":1,\"w\":1,\"ttlSeconds\":0,\"records\":"
                + records + "}";
    }

    private void backUp(String buckets) throws IOException {
        try (FakeBackupNode node = new FakeBackupNode(2, 10)) {
            node.buckets = buckets;
            node.putRecord("ann", "1", "tea");
            node.putRecord("ann", "2", "milk");
            Run run = Terminal.run("backup", "--to", directory.toString(), "--url", node.url());
            assertThat(run.status()).as(run.err()).isZero();
        }
    }

    /** Returns the changes of properties that a restore sends to a cluster with these buckets. */
    private List<String> changesOfRestore(String buckets) throws IOException {
        try (FakeBackupNode node = new FakeBackupNode(2, 10)) {
            node.buckets = buckets;
            Run run = Terminal.run("restore", "--from", directory.toString(), "--url", node.url());
            assertThat(run.status()).as(run.err()).isZero();
            return node.asked().stream()
                    .filter(asked -> asked.uri().equals("/v1/buckets/b"))
                    .map(Asked::body)
                    .toList();
        }
    }

    @Test
    void an_export_has_the_sort_keys() throws IOException {
        backUp(bucket(true));
        assertThat(Terminal.run("export", "b", "--from", directory.toString(), "--prefix", "ann")
                        .out())
                .hasLineCount(2)
                .contains("\"key\":\"ann\",\"sort\":\"1\",", "\"key\":\"ann\",\"sort\":\"2\",");
    }

    @Test
    void a_restore_allows_records_and_leaves_the_other_properties_of_a_bucket() throws IOException {
        backUp(bucket(true));
        assertThat(changesOfRestore(bucket(false))).containsExactly("{\"records\":true}");
        assertThat(changesOfRestore(bucket(true))).isEmpty();
        assertThat(changesOfRestore("")).singleElement().asString().contains("conflictPolicy", "\"records\":true");
    }

    @Test
    void a_restore_sends_only_the_properties_that_an_empty_bucket_lacks() throws IOException {
        backUp(bucket(true).replace("siblings", "last-write-wins"));

        assertThat(changesOfRestore(bucket(true))).containsExactly("{\"conflictPolicy\":\"last-write-wins\"}");
    }

    @Test
    void a_restore_allows_records_in_a_bucket_that_got_them_during_the_backup() throws IOException {
        backUp("");
        assertThat(changesOfRestore("")).containsExactly("{\"records\":true}");
    }
}
