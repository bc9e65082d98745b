package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Json;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.protocol.codec.BackupPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class IncompleteBackupTest {
    private static final String EMPTY_MEMBER =
            "{\"cluster\":\"demo\",\"node\":\"n2\",\"partitions\":8,\"replicas\":1,\"hints\":0,\"owns\":[]}";
    private static final String MEMBER_WITH_A_HINT = "{\"cluster\":\"demo\",\"node\":\"n2\",\"partitions\":1,"
            + "\"replicas\":1,\"ringVersion\":1,\"hints\":1,\"owns\":[],\"buckets\":[],\"stamps\":{}}";

    @Test
    void a_member_that_is_back_before_the_end_is_still_named(@TempDir Path directory) throws IOException {
        try (FakeBackupNode node = new FakeBackupNode(8, 10);
                FakeNode restarting = new FakeNode()) {
            for (int i = 0; i < 100; i++) {
                node.put("key-" + i);
            }
            restarting.answering(Reply.problem(503, "starting", ""));
            node.others = member("n2", restarting.url());
            node.atRefusal = () -> restarting.answering(Reply.json(EMPTY_MEMBER));

            Run run = Terminal.run("backup", "--to", directory.toString(), "--url", node.url());

            assertThat(run.status()).as(run.err()).isZero();
            assertThat(run.err()).contains("no answer from n2");
            Manifest manifest = Manifest.read(
                    Archives.in(directory),
                    Manifest.names(Archives.in(directory)).getLast());
            assertThat(manifest.content().unanswered()).containsExactly("n2");
            assertThat(manifest.keyCount()).isEqualTo(100);
        }
    }

    /** An owner is being rebuilt, so the partition is read twice. Only the second read gets the hints of a member. */
    @Test
    void a_backup_says_that_it_lacks_hints_which_only_a_worse_read_got(@TempDir Path directory) throws IOException {
        try (FakeBackupNode owner = new FakeBackupNode(1, 100);
                FakeBackupNode rebuilding = new FakeBackupNode(1, 100);
                FakeNode holder = new FakeNode()) {
            owner.put("a");
            rebuilding.isIncomplete = true;
            AtomicInteger reads = new AtomicInteger();
            holder.answering(asked -> {
                if (!asked.uri().contains("part=hints")) {
                    return Reply.json(MEMBER_WITH_A_HINT);
                }
                return reads.incrementAndGet() == 1
                        ? Reply.problem(409, "storage-broken", "")
                        : Reply.bytes(new BackupPage(true, List.of(), true).encode());
            });
            owner.others = member("n2", holder.url()) + member("n3", rebuilding.url());

            Run run = Terminal.run("backup", "--to", directory.toString(), "--url", owner.url());

            assertThat(reads).hasValue(2);
            assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
            assertThat(run.err()).contains("can't read the hints of n2");
        }
    }

    private static String member(String id, String url) {
        return ",{\"id\":\"" + id + "\",\"http\":\"" + url.substring("http://".length())
                + "\",\"inRing\":true,\"liveness\":\"up\"}";
    }

    @Test
    void a_restore_names_the_last_backup_that_has_what_this_one_lacks(@TempDir Path directory) throws IOException {
        try (FakeBackupNode node = new FakeBackupNode(8, 10)) {
            node.put("key");
            Run run = Terminal.run("backup", "--to", directory.toString(), "--url", node.url());
            assertThat(run.status()).as(run.err()).isZero();
        }
        String whole = Manifest.names(Archives.in(directory)).getLast();
        ObjectNode content = (ObjectNode)
                Json.tree(Manifest.read(Archives.in(directory), whole).content());
        content.putArray("missing").add(3);
        content.putArray("unanswered").add("n2");
        Manifest.write(Archives.in(directory), "20990101T000000Z", content);

        Run run = Terminal.run(
                "restore", "--from", directory.toString(), "--verify-only", "--backup", "20990101T000000Z");
        assertThat(run.status()).isEqualTo(ExitStatus.FAILED);
        assertThat(run.err()).contains("does not contain partitions [3]", "--backup " + whole, "n2 did not answer");
        assertThat(Terminal.run("restore", "--from", directory.toString(), "--verify-only")
                        .err())
                .contains("using backup " + whole)
                .doesNotContain("does not contain");
    }
}
