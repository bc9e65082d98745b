package dev.gramme.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.KeptValue;
import dev.gramme.protocol.backup.restore.PartitionChoice;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.checks.RollbacksAreNoticed.Witnesses;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.mutants.RollbackMutants;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients go on writing after a loss, and the backup is restored only then. */
@Tag("slow")
class LateRestoreSimulationTest {
    private final List<Key> keys =
            IntStream.range(0, 12).mapToObj(i -> Key.of("orders", "k" + i)).toList();
    private SimCluster cluster;
    private DrivenCluster client;
    private int writes;

    private void start(SimCluster unstarted, Randomness dice) {
        cluster = unstarted;
        client = new DrivenCluster(cluster, dice, millis -> client.advance(millis));
        client.advance(4_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_context_from_before_a_rollback_of_all_disks_covers_no_new_write(boolean restartsAgain) {
        Randomness dice = new Randomness(1);
        start(SimCluster.forCosts(dice, Tampering.NONE, new Trace(null)), dice);
        write(keys, value(0));
        whileStopped(SimNode::snapshotDisk);
        IntStream.rangeClosed(1, 4).forEach(number -> write(keys, value(number)));
        List<Message.KeyState> seen = client.backUp();
        cluster.nodes().forEach(node -> node.rollBackDisk(Witnesses.UNCERTAIN));
        // With one member down, the others learn of each other's runs, but can't settle their actors.
        List<SimNode> early = restartsAgain ? cluster.nodes().subList(0, 3) : List.of();
        early.forEach(SimNode::start);
        for (SimNode node : early) {
            client.advance(4_000);
            node.stopCleanly();
            node.start();
        }
        cluster.nodes().forEach(SimNode::start);
        client.advance(4_000);
        write(keys, value(50));

        assertThat(seen.stream().filter(each -> keys.contains(each.key())).anyMatch(this::coversCurrentState))
                .isFalse();
    }

    private boolean coversCurrentState(Message.KeyState old) {
        return old.state().context().covers(cluster.mergedState(old.key()).context());
    }

    @ParameterizedTest
    @CsvSource({"1, SIBLINGS", "2, LAST_WRITE_WINS", "3, MERGE"})
    void writes_for_which_an_older_version_reused_dots_are_kept_and_reported(long seed, ConflictPolicy policy) {
        Randomness dice = new Randomness(seed);
        start(SimCluster.forCosts(dice, new RollbackMutants.TrustsRestartedWitnesses(), new Trace(null)), dice);
        client.set(BucketProperties.builder("orders").policy(policy).build());
        write(keys, value(0));
        whileStopped(SimNode::snapshotDisk);
        IntStream.rangeClosed(1, 4).forEach(number -> write(keys, value(number)));
        List<Message.KeyState> backup = client.backUp();
        whileStopped(node -> node.rollBackDisk(Witnesses.UNCERTAIN));
        write(keys.subList(0, 6), value(50));
        write(keys.subList(6, 8), Content.delete());
        List<Key> covered = backup.stream()
                .filter(each -> keys.subList(0, 8).contains(each.key()))
                .filter(this::coversCurrentState)
                .map(Message.KeyState::key)
                .toList();
        assertThat(covered).as("the keys with reused dots").isNotEmpty();

        assertThat(restore(backup)).map(KeptValue::key).containsAll(covered).isSubsetOf(keys.subList(0, 8));

        assertThat(keys.subList(0, 6)).map(client::read).containsOnly("{\"n\":50}");
        assertThat(keys.subList(6, 8))
                .filteredOn(covered::contains)
                .map(client::read)
                .allMatch(String::isEmpty);
        assertThat(keys.subList(8, 12)).map(client::read).containsOnly("{\"n\":4}");
    }

    @ParameterizedTest
    @CsvSource({"SIBLINGS, REVIVED", "MERGE, REVIVED", "LAST_WRITE_WINS, DELETED"})
    void a_delete_that_never_saw_the_backups_version_is_reported(ConflictPolicy policy, KeptValue.Reason reason) {
        Randomness dice = new Randomness(5);
        start(SimCluster.forCosts(dice, Tampering.NONE, new Trace(null)), dice);
        client.set(BucketProperties.builder("orders").policy(policy).build());
        Key changed = keys.get(0);
        Key unchanged = keys.get(1);
        write(keys, value(0));
        whileStopped(SimNode::snapshotDisk);
        write(List.of(changed, keys.get(2)), value(1));
        List<Message.KeyState> backup = client.backUp();
        whileStopped(node -> node.rollBackDisk(Witnesses.UNCERTAIN));
        write(List.of(changed, unchanged), Content.delete());

        assertThat(restore(backup))
                .containsExactlyInAnyOrder(
                        new KeptValue(changed, reason), new KeptValue(unchanged, KeptValue.Reason.DELETED));
        assertThat(client.read(changed)).isEqualTo(reason == KeptValue.Reason.REVIVED ? "{\"n\":1}" : "");
    }

    @Test
    void a_lost_partition_is_restored_after_the_others_have_purged_their_deletes() {
        Randomness dice = new Randomness(4);
        start(SimCluster.forVolumes(dice, 4, 3, Tampering.NONE), dice);
        write(keys, value(1));
        List<Message.KeyState> backup = client.backUp();
        int lost = cluster.partitionOf(keys.getFirst());
        cluster.rings()
                .settled()
                .owners(lost)
                .forEach(owner -> cluster.node(owner).quarantineCorruptPartition(lost, RareCase.CORRUPT_RECORD_READ));
        List<Key> deleted =
                keys.stream().filter(key -> cluster.partitionOf(key) != lost).toList();
        write(deleted, Content.delete());
        client.advance(15_000);
        List<Integer> outdated = IntStream.range(0, cluster.partitions())
                .filter(partition -> !cluster.nodes()
                        .getFirst()
                        .disk()
                        .visible()
                        .restoreFence(partition)
                        .isNone())
                .boxed()
                .toList();
        assertThat(outdated).isNotEmpty();

        PartitionChoice choice = PartitionChoice.of(outdated, List.of(lost), false);
        restore(backup.stream()
                .filter(each -> choice.includes(cluster.partitionOf(each.key())))
                .toList());

        assertThat(client.read(keys.getFirst())).isEqualTo("{\"n\":1}");
        assertThat(deleted).map(client::read).containsOnly("");
    }

    private static Content value(int number) {
        return Content.value(Bytes.utf8("{\"n\":" + number + "}"), "application/json");
    }

    private void write(List<Key> written, Content content) {
        for (Key key : written) {
            VersionSet seen = cluster.mergedState(key);
            Content named = content.withIdempotencyKey(Bytes.utf8("w" + ++writes));
            assertThat(client.put(
                            new PutCommand(key, seen.context(), seen.latestTime(), named, RequestOptions.DEFAULT)))
                    .isInstanceOf(PutOutcome.Written.class);
        }
    }

    private void whileStopped(Consumer<SimNode> operator) {
        client.settle();
        cluster.nodes().forEach(SimNode::stopCleanly);
        cluster.nodes().forEach(operator);
        client.advance(1_000);
        cluster.nodes().forEach(SimNode::start);
        client.advance(5_000);
    }

    /** Returns the keys that are reported as kept. */
    private List<KeptValue> restore(List<Message.KeyState> backup) {
        List<KeptValue> kept = new ArrayList<>();
        for (boolean isCheck : List.of(false, true)) {
            for (Message.KeyState state : backup) {
                RestoreOutcome outcome = client.restore(new RestoreOptions(PurgeFence.NONE, false, isCheck), state);
                assertThat(outcome.isRestored()).as(outcome.detail()).isTrue();
                kept.addAll(outcome.kept());
            }
            client.settle();
        }
        return kept;
    }
}
