package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.ExpiryRule;
import dev.gramme.model.document.WritableDocument.Asked;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.tombstone.PurgeLimits;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A document with the field "old" was purged, and an owner that was restored from a snapshot still has it. */
class PurgedDocumentsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(9);
    private static final int SETTLE_MILLIS = 10_000;
    private static final Predicate<MiniCluster.Flight> ANSWERS = flight -> flight.message() instanceof PurgeReply.Keys;

    private final MiniCluster nodes = new MiniCluster(5, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId restored = nodes.owners(KEY).getFirst();
    private final List<NodeId> others = nodes.owners(KEY).subList(1, 3);

    @BeforeEach
    void writeDocument() {
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
        nodes.send(restored, increment("old"));
    }

    @Test
    void a_change_after_the_quarantine_brings_nothing_back() {
        missPurge();
        nodes.pass(SETTLE_MILLIS);

        change();

        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_change_while_the_owner_waits_for_a_witness_brings_nothing_back() {
        missPurge();
        nodes.down(others.getLast());
        nodes.pass(SETTLE_MILLIS);

        change();

        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_renewal_before_the_owner_hears_of_the_purge_brings_nothing_back() {
        GetOutcome.Read read = nodes.get(restored, KEY);
        missPurge();

        nodes.sendRenewal(restored, KEY, read, RequestOptions.DEFAULT.withTtlSeconds(6_000));
        nodes.pass(SETTLE_MILLIS);

        assertOtherOwnersHold();
    }

    @Test
    void a_change_before_the_owner_hears_of_the_purge_brings_nothing_back() {
        missPurge();
        hearNothing();

        long request = nodes.send(restored, increment("new"));
        nodes.pass(50);
        converge();

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_forwarded_change_brings_nothing_back() {
        missPurge();
        hearNothing();

        long request = nodes.send(nodes.nonOwner(KEY), increment("new"));
        converge();

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_change_before_a_starting_node_has_found_the_owners_brings_nothing_back() {
        missPurge();
        nodes.lost = ANSWERS;
        others.forEach(owner -> nodes.publish(owner, Liveness.DOWN));

        long request = nodes.send(restored, increment("new"));
        converge();

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_change_that_has_read_the_old_copy_is_not_acknowledged() {
        GetOutcome.Read read = nodes.get(restored, KEY);
        missPurge();
        hearNothing();

        long request = nodes.send(
                restored, increment("new").withMode(new WriteMode.AfterRead(read.replicaState(), read.fence())));
        converge();

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Indeterminate.class);
        assertOtherOwnersHold();
    }

    @Test
    void another_node_coordinates_while_the_witnesses_are_silent() {
        missPurge();
        nodes.lost = flight -> flight.message() instanceof PurgeReply.PurgeStatus;
        nodes.pass(SETTLE_MILLIS);

        change();

        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void after_an_ordinary_restart_a_change_waits_for_nothing() {
        restartUnanswered();

        assertThat(nodes.puts.get(nodes.send(restored, increment("new")))).isInstanceOf(PutOutcome.Written.class);
        assertOtherOwnersHold("{\"new\":1,\"old\":1}");
    }

    @Test
    void a_node_that_restarts_beside_dead_owners_stays_writable() {
        restartUnanswered();
        others.forEach(nodes::silentlyDown);

        assertThat(nodes.put(restored, MiniCluster.with(increment("new"), MiniCluster.options(0, 2, false, 600))))
                .isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_change_does_not_wait_for_owners_that_are_down() {
        restartUnanswered();
        others.forEach(nodes::down);

        assertThat(nodes.puts.get(nodes.send(restored, increment("new")))).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_change_that_reaches_no_other_owner_brings_nothing_back() {
        missPurge();
        nodes.lost = ANSWERS;
        others.forEach(nodes::down);

        change();

        assertOtherOwnersHold("{\"new\":1}");
    }

    @Test
    void a_change_that_only_the_restored_owner_has_stored_brings_nothing_back() {
        missPurge();
        nodes.lost = flight -> true;

        long request = nodes.send(restored, MiniCluster.with(increment("new"), MiniCluster.options(0, 1, true, 600)));
        converge();

        assertThat(nodes.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
        assertOtherOwnersHold();
    }

    @Test
    void a_document_is_not_purged_before_the_expiry_that_its_tombstone_has_extended() {
        MiniCluster cluster = new MiniCluster(
                3,
                3,
                3,
                PlaneSettings.builder().purges(new PurgeLimits(1_000, 1_000, 1)).build());
        cluster.bucket(KEY.bucket(), ConflictPolicy.MERGE);
        NodeId first = cluster.ids.getFirst();
        long now = cluster.wallMillis();
        VersionSet old = changed(VersionSet.EMPTY, 7, "{\"set\":{\"/old\":1}}", now, now + 5_000);
        VersionSet siblings = changed(old, 8, "{\"set\":{\"/new\":1}}", now, now + 5_000)
                .merge(changed(old, 9, "{\"remove\":[\"\"]}", now, now + 30_000));
        cluster.disks
                .values()
                .forEach(disk -> disk.apply(new Mutation.SetState(cluster.ring.partitionOf(KEY), KEY, siblings)));

        cluster.pass(20_000);
        assertThat(MiniCluster.texts(cluster.get(first, KEY).visible())).containsExactly("{\"new\":1}");
        cluster.pass(20_000);
        assertThat(cluster.held(first, KEY).isEmpty()).isTrue();
    }

    /** Returns the state after a patch that extends the expiry. */
    private static VersionSet changed(VersionSet before, long actor, String json, long wallMillis, long expiresMillis) {
        Dot dot = new Dot(actor, 1);
        Action patch = Change.patch(Bytes.utf8(json))
                .withExpiryRule(ExpiryRule.EXTEND)
                .asPatch(Bytes.EMPTY)
                .withExpiry(expiresMillis);
        long time = HybridLogicalClock.firstOf(wallMillis) + actor;
        DocumentState document = DocumentState.of(before)
                .with(List.of(new Asked(dot, patch)), CausalContext.EMPTY, time, RetryWindow.DEFAULT, wallMillis);
        return before.put(before.context(), new Version(dot, time, document.content()));
    }

    /** All other nodes take part in the purge, and then every node starts. */
    private void missPurge() {
        for (NodeId node : nodes.ids) {
            MemoryDisk disk = nodes.disks.get(node);
            if (!node.equals(restored)) {
                disk.apply(new Mutation.PromiseFence(partition, FENCE));
            }
            if (others.contains(node)) {
                KeyDigest purged = new KeyDigest(KEY, StateDigest.of(nodes.held(node, KEY)));
                disk.apply(new Mutation.Purge(partition, FENCE, List.of(purged)));
            }
            nodes.start(node);
        }
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
    }

    /** Sends a change to the restored owner, and lets the replicas converge. */
    private void change() {
        assertThat(nodes.put(restored, increment("new"))).isInstanceOf(PutOutcome.Written.class);
        converge();
    }

    private void converge() {
        nodes.heal();
        nodes.pass(6 * SETTLE_MILLIS);
    }

    /** The first owner restarts without a purge, and its questions for the fences get no answers. */
    private void restartUnanswered() {
        nodes.start(restored);
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
        hearNothing();
    }

    /** The first owner hears nothing for so long that it seldom repeats its questions. Then only answers are lost. */
    private void hearNothing() {
        nodes.lost = flight -> flight.to().equals(restored);
        nodes.pass(SETTLE_MILLIS);
        nodes.lost = ANSWERS;
    }

    private void assertOtherOwnersHold(String... json) {
        for (NodeId owner : others) {
            assertThat(MiniCluster.texts(DocumentState.resolve(nodes.held(owner, KEY), ConflictPolicy.MERGE)))
                    .containsExactly(json);
        }
    }

    private static PutCommand increment(String field) {
        Change change = Change.patch(Bytes.utf8("{\"increment\":{\"/" + field + "\":1}}"));
        return new PutCommand(KEY, CausalContext.EMPTY, 0, change.asPatch(Bytes.utf8(field)), RequestOptions.DEFAULT);
    }
}
