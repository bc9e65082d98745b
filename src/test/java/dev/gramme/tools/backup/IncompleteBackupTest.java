package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Json;
import dev.gramme.api.backup.SnapshotState;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.cli.Terminal;
import dev.gramme.cli.Terminal.Run;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.beans.BucketDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class IncompleteBackupTest {
    private final List<FakeBackupNode> nodes = new ArrayList<>();

    @TempDir
    private Path place;

    @BeforeEach
    void three_owners() throws IOException {
        List<String> ids = List.of("n1", "n2", "n3");
        for (String id : ids) {
            FakeBackupNode node = new FakeBackupNode(1, 10);
            node.id = id;
            node.ringMembers = ids;
            node.put("a");
            nodes.add(node);
        }
        node(1).others = member("n2", node(2).url()) + member("n3", node(3).url());
    }

    @AfterEach
    void stopped() {
        nodes.forEach(FakeBackupNode::close);
    }

    private FakeBackupNode node(int number) {
        return nodes.get(number - 1);
    }

    private Run backUp(int status, String... flags) {
        Run run = Terminal.run(
                Stream.concat(Stream.of("backup", "--to", place.toString(), "--url", node(1).url()), Stream.of(flags))
                        .toArray(String[]::new));
        assertThat(run.status()).as(run.err()).isEqualTo(status);
        return run;
    }

    private Manifest last() throws IOException {
        return Manifest.read(
                Archives.in(place), Manifest.names(Archives.in(place)).getLast());
    }

    @Test
    void a_member_whose_address_nobody_knows_is_only_absent() throws IOException {
        node(1).others = member("n2", node(2).url()) + member("n3", "http://");
        assertThat(backUp(ExitStatus.OK).err()).contains("no answer from n3");
        assertThat(last().content().unanswered()).containsExactly("n3");
    }

    @Test
    void a_backup_of_a_minority_is_marked_and_displaces_no_complete_one() throws IOException {
        backUp(ExitStatus.OK);
        String good = last().name();
        node(2).close();
        node(3).condition = ReplicaCondition.UNCHECKED;
        node(3).put("only here");

        Run run = backUp(ExitStatus.FAILED, "--keep", "1s", "--keep-last", "1");

        assertThat(run.err()).contains("fewer than half of the owners", "n3 does not count");
        assertThat(last().keyCount()).isEqualTo(2);
        assertThat(last().describe(true).isGood()).isFalse();
        assertThat(backUp(ExitStatus.OK, "--list").out()).containsOnlyOnce("incomplete");
        assertThat(Terminal.run("restore", "--from", place.toString(), "--url", node(1).url(), "--give-up", "0")
                        .err())
                .contains("using backup " + good);
    }

    @Test
    void an_older_manifest_keeps_its_decision() throws IOException {
        backUp(ExitStatus.OK);
        ObjectNode content = (ObjectNode) Json.tree(last().content());
        content.putArray("unanswered").add("n2").add("n3");
        Manifest.write(Archives.in(place), "20990101T000000Z", content);
        assertThat(last().isWhole()).isTrue();
    }

    @Test
    void a_foreign_volume_gives_neither_keys_nor_buckets() throws IOException {
        node(2).wipe("2");
        node(2).put("foreign");
        know(node(2), bucket("foreign", 0, 1));
        assertThat(backUp(ExitStatus.OK).err()).contains("does not have the cluster id of n1");
        assertThat(last().keyCount()).isEqualTo(1);
        assertThat(last().content().buckets()).isEmpty();
    }

    private static void hint(FakeBackupNode node, String... names) {
        VersionSet state = node.states.firstEntry().getValue();
        Stream.of(names)
                .forEach(name -> node.hints.add(new Message.KeyState(Key.of("b", name), StateDigest.of(state), state)));
    }

    @Test
    void all_pages_of_hints_are_read() throws IOException {
        hint(node(2), "x", "y", "z");
        backUp(ExitStatus.OK);
        assertThat(last().keyCount()).isEqualTo(4);
        assertThat(last().isOfAllMembers()).isTrue();
    }

    @Test
    void the_hints_of_a_node_that_has_left_the_ring_are_read() throws IOException {
        nodes.forEach(node -> node.ringMembers = List.of("n1", "n2"));
        node(1).others =
                member("n2", node(2).url()) + member("n3", node(3).url()).replace("true", "false");
        hint(node(3), "x");
        assertThat(backUp(ExitStatus.OK).err()).doesNotContain("outside the ring");
        assertThat(last().keyCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"down", "silent", "on another ring"})
    void a_node_outside_the_ring_is_named_if_it_cannot_be_read(String state) throws IOException {
        nodes.forEach(node -> node.ringMembers = List.of("n1", "n2"));
        String outsider = member("n3", node(3).url()).replace("true", "false");
        hint(node(3), "x");
        switch (state) {
            case "down" -> outsider = outsider.replace("up", "down");
            case "silent" -> node(3).close();
            default -> node(3).ringMembers = List.of("n1", "n2", "n3");
        }
        node(1).others = member("n2", node(2).url()) + outsider;

        assertThat(backUp(ExitStatus.OK).err()).containsOnlyOnce("n3 is outside the ring and was not read");
        assertThat(last().content().unanswered()).containsExactly("n3");
    }

    @Test
    void a_member_is_named_until_it_has_handed_its_writes_off() throws IOException {
        Reply ring = FakeRings.ownedBy(List.of("n1", "n2"), List.of("n1", "n2", "n3"));
        nodes.forEach(node -> node.override = asked -> asked.uri().equals("/v1/cluster/ring") ? ring : null);
        node(3).handsOff = List.of(0);
        assertThat(backUp(ExitStatus.OK).err()).contains("records that exist only on n3 may be missing");
        assertThat(last().content().unanswered()).containsExactly("n3");

        node(3).handsOff = List.of();
        backUp(ExitStatus.OK);
        assertThat(last().isOfAllMembers()).isTrue();
    }

    private static BucketProperties bucket(String name, int ttlSeconds, long time) {
        return BucketProperties.builder(name).ttlSeconds(ttlSeconds).time(time).build();
    }

    private static void know(FakeBackupNode node, BucketProperties... buckets) {
        Stream.of(buckets).forEach(bucket -> node.catalogue = node.catalogue.with(bucket));
        Ring ring = new MiniCluster(3, 3).ring;
        node.buckets = node.catalogue.list(Catalogue.Kind.USED).stream()
                .map(bucket ->
                        Json.tree(BucketDescription.forBackup(bucket, ring)).toString())
                .collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_manifest_has_the_merged_catalogues(boolean doesFirstFail) throws IOException {
        BucketProperties table = bucket("dropped", 0, 1).with(new TableDefinition("{}", false));
        know(node(1), table, bucket("sessions", 5, 1), bucket("cut-off", 7, 3));
        know(node(2), table, bucket("sessions", 5, 1));
        know(node(3), table.retired().at(2), bucket("sessions", 9, 2), bucket("orders", 0, 2));
        if (doesFirstFail) {
            node(1).catalogue = null;
        }

        assertThat(backUp(ExitStatus.OK).err().contains("n1 did not tell when")).isEqualTo(doesFirstFail);

        assertThat(last().content().buckets())
                .extracting(each -> each.bucket() + " " + each.ttlSeconds())
                .containsExactly("cut-off 7", "orders 0", "sessions 9");
    }

    private void createStrongBucket() {
        nodes.forEach(node -> know(
                node,
                BucketProperties.builder("bank")
                        .policy(ConflictPolicy.STRONG)
                        .time(1)
                        .build()));
    }

    private void allowSnapshots() {
        Reply taken = Reply.json(Json.tree(new SnapshotState("", 1, 2)).toString());
        nodes.forEach(node -> node.override = asked -> asked.uri().contains("/snapshots/") ? taken : null);
    }

    @Test
    void a_snapshot_is_taken_by_default_if_there_is_a_strong_bucket_also_with_a_member_down() throws IOException {
        allowSnapshots();
        backUp(ExitStatus.OK);
        createStrongBucket();
        backUp(ExitStatus.OK, "--no-snapshot");
        backUp(ExitStatus.OK, "--node");
        assertThat(node(1).asked()).noneMatch(asked -> asked.uri().contains("/snapshots/"));

        node(3).close();

        assertThat(backUp(ExitStatus.OK).out()).contains("; consistent");
        assertThat(last().content().consistent()).isTrue();
    }

    @Test
    void the_snapshot_is_taken_although_the_named_node_has_gone_during_the_first_copy() throws IOException {
        allowSnapshots();
        createStrongBucket();
        node(2).others = member("n3", node(3).url());
        node(2).atRefusal = node(1)::close;
        node(1).isIncomplete = true;

        assertThat(backUp(ExitStatus.OK).out()).contains("; consistent");
    }

    @ParameterizedTest
    @CsvSource({"--full, 0", "--consistent, 4"})
    void during_a_ring_change_a_backup_counts_but_may_not_be_consistent(String flag, int status) throws IOException {
        createStrongBucket();
        Reply refusal = Reply.json(
                Json.tree(new SnapshotState("the ring is changing", 0, 0)).toString());
        Reply changing = FakeRings.changing(List.of("n1", "n2", "n3"), List.of("n1", "n2", "n4"));
        nodes.forEach(node -> node.override = asked -> asked.uri().contains("/snapshots/")
                ? refusal
                : asked.uri().equals("/v1/cluster/ring") ? changing : null);

        Run run = backUp(status, flag);

        assertThat(run.err()).contains("no snapshot could be taken", "the ring is changing");
        assertThat(run.out()).contains("may not be consistent");
        assertThat(last().describe(true).isGood()).isTrue();
        assertThat(last().describe(true).isConsistent()).isFalse();
        assertThat(last().keyCount()).isEqualTo(1);
        assertThat(Terminal.run("restore", "--from", place.toString(), "--verify-only")
                        .err())
                .contains("may not be consistent");
    }

    @Test
    void a_backup_without_strong_buckets_can_displace_the_last_snapshot() throws IOException {
        backUp(ExitStatus.OK);
        assertThat(last().describe(true).isConsistent()).isTrue();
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
