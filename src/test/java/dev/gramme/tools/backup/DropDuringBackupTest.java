package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of a backup may hold any part of a bucket that is dropped while they are written. */
@Tag("slow")
class DropDuringBackupTest {
    private final String dropped = ",\"dropped\":\"" + Instant.now() + "\"";

    @TempDir
    private Path directory;

    private String bucket(String state) {
        return "{\"bucket\":\"b\",\"conflictPolicy\":\"siblings\",\"n\":1,\"r\":1,\"w\":1,\"ttlSeconds\":0"
                + (state.equals("never") ? "" : dropped) + (state.equals("dropping") ? ",\"dropping\":true}" : "}");
    }

    /** Version 0.9 knows no drops, so it must refuse the backups of a cluster that allows them. */
    @ParameterizedTest
    @CsvSource({"6, 4", "7, 5"})
    void the_format_of_a_backup_rises_with_that_of_the_nodes(int ofPages, int ofManifest) throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(1, 10)) {
            node.put("a");
            node.more = ",\"format\":" + ofPages;
            Archives.backUp(node, Archives.in(directory));

            assertThat(Archives.last(Archives.in(directory))
                            .manifest()
                            .content()
                            .format())
                    .isEqualTo(ofManifest);
        }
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

    @ParameterizedTest
    @CsvSource({"true, dropping", "false, dropping", "true, done"})
    void a_bucket_whose_drop_has_begun_during_the_last_read_is_not_restored(boolean hasProperties, String atEnd)
            throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(1, 10);
                FakeBackupNode other = new FakeBackupNode(1, 10)) {
            node.put("a");
            node.buckets = hasProperties ? bucket("never") : "";
            node.override = asked -> {
                if (asked.uri().contains("states")) {
                    node.buckets = bucket(atEnd);
                }
                return null;
            };
            Archives.backUp(node, Archives.in(directory));
            other.clusterId = "2";

            assertThat(restore(other).err()).contains("bucket b is left out, because it was being dropped during");
            assertThat(restore(node, "--bucket", "b", "--as", "copy").err()).contains("bucket b can't be restored");
        }
    }

    @Test
    void a_backup_says_so_if_it_cannot_ask_for_drops_in_the_end() throws Exception {
        try (FakeBackupNode node = new FakeBackupNode(1, 10)) {
            node.put("a");
            node.override = asked -> asked.uri().equals("/v1/backup") && node.statesSent.sum() > 0
                    ? Reply.problem(403, "forbidden", "failed")
                    : null;

            assertThat(Archives.backUp(node, Archives.in(directory))
                            .manifest()
                            .content()
                            .warnings())
                    .singleElement()
                    .asString()
                    .contains("If a bucket was dropped during the backup");
        }
    }

    private Run restore(FakeBackupNode node, String... flags) {
        return Terminal.run(Stream.concat(
                        Stream.of("restore", "--from", directory.toString(), "--url", node.url()), Stream.of(flags))
                .toArray(String[]::new));
    }
}
