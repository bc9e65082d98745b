package dev.gramme.protocol.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.SecretText;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.controlplane.AdminRequest.State;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RemovedAccessKeysTest {
    private static final AccessKey FIRST = AccessKey.ofDisk(Grant.everything("first"), secret("first"), 0);
    private static final AccessKeyTable CONFIGURED = AccessKeyTable.OPEN.with(FIRST);
    private static final long LIMIT_MILLIS = 20_000;
    private static final int SEEDS = Integer.getInteger("simulation.keys.seeds", 10);
    private static final int FIRST_SEED = Integer.getInteger("simulation.first", 0);

    /** Two administrators, who give each other a new key and remove the one that they used. */
    private static final class Rivals {
        private final ControlCluster cluster;
        private final SplittableRandom random;
        private final int size;
        private final List<AdminRequest> attempts = new ArrayList<>();
        private final List<Bytes> removed = new ArrayList<>();
        private Bytes valid = secret("first");
        private String name = "first";
        private int turn;

        Rivals(int size, int seed) {
            this.size = size;
            this.cluster = new ControlCluster(size, seed);
            this.random = new SplittableRandom(seed);
        }

        void run() {
            for (int i = 1; i <= size; i++) {
                cluster.startEmpty(i, CONFIGURED);
            }
            cluster.run(2_000);
            for (int i = 0; i < 12; i++) {
                String next = "k" + ++turn;
                request(valid, new AccessKeyChange.Add(Grant.everything(next), secret(next), ""));
                request(secret(next), new AccessKeyChange.Remove(name));
                removed.add(valid);
                valid = secret(next);
                name = next;
            }
            assertFalse(removed.isEmpty());
        }

        /** Repeats a change at any nodes until most members know of it. */
        private void request(Bytes secret, AccessKeyChange change) {
            for (long waited = 0; waited < LIMIT_MILLIS; ) {
                AdminRequest request = new AdminRequest(anyNode(), secret, change);
                State state = State.CHECKING;
                for (int i = 0; i < 100 && (state == State.CHECKING || state == State.CHANGED); i++) {
                    step();
                    waited += 50;
                    state = request.advance(cluster.now().wallMillis());
                }
                if (state == State.DONE) {
                    return;
                }
            }
            throw new AssertionError("nobody could make the change " + change + " in " + LIMIT_MILLIS + " ms");
        }

        private Process anyNode() {
            return cluster.at(1 + random.nextInt(size));
        }

        /** Lets some time pass, disturbs the cluster, and tries a removed key. */
        private void step() {
            disturb();
            if (!removed.isEmpty()) {
                Bytes secret = removed.get(random.nextInt(removed.size()));
                Grant grant = Grant.everything("taken-back");
                attempts.add(
                        new AdminRequest(anyNode(), secret, new AccessKeyChange.Add(grant, secret("taken back"), "")));
            }
            for (int i = 0; i < 5; i++) {
                cluster.run(10);
                attempts.removeIf(attempt -> {
                    State state = attempt.advance(cluster.now().wallMillis());
                    assertTrue(state == State.CHECKING || state == State.REFUSED, "a removed key made a new one");
                    return state == State.REFUSED;
                });
            }
        }

        /** Wipes a disk, unless half of the others have lost theirs a moment ago. Nobody can remember for them. */
        private void wipe(int node) {
            long others = cluster.running().stream()
                    .filter(process -> !process.id.equals(ControlCluster.node(node)) && !process.plane.mayLackKeys())
                    .count();
            if (others > 0 && 2 * others >= size) {
                cluster.startEmpty(node, CONFIGURED);
            }
        }

        private void disturb() {
            int node = 1 + random.nextInt(size);
            switch (random.nextInt(60)) {
                case 0, 1 -> cluster.restart(node);
                case 2 -> wipe(node);
                case 3 -> cluster.isolate(node);
                case 4 -> cluster.at(node).paused = true;
                case 5, 6, 7, 8, 9, 10 -> {
                    cluster.healLinks();
                    cluster.running().forEach(process -> process.paused = false);
                }
                default -> {}
            }
        }
    }

    private static Bytes secret(String text) {
        return SecretText.hash(text);
    }

    /** Sends a request of an administrator, and returns how it ends. */
    private static State ask(ControlCluster cluster, Process node, String secret, AccessKeyChange change) {
        AdminRequest request = new AdminRequest(node, secret(secret), change);
        State state = State.CHECKING;
        for (int i = 0; i < 500 && (state == State.CHECKING || state == State.CHANGED); i++) {
            cluster.run(10);
            state = request.advance(cluster.now().wallMillis());
        }
        return state;
    }

    private static AccessKeyChange add(String name) {
        return new AccessKeyChange.Add(Grant.everything(name), secret(name), "");
    }

    /** A cluster whose members have the first key in their configuration, and in which it was removed. */
    private static ControlCluster withoutFirstKey(int size) {
        ControlCluster cluster = new ControlCluster(size, size);
        for (int i = 1; i <= size; i++) {
            cluster.startEmpty(i, CONFIGURED);
        }
        cluster.run(2_000);
        assertEquals(State.DONE, ask(cluster, cluster.at(1), "first", add("boss")));
        assertEquals(State.DONE, ask(cluster, cluster.at(1), "boss", new AccessKeyChange.Remove("first")));
        return cluster;
    }

    @Test
    void a_node_that_lost_its_disk_takes_no_change_from_the_removed_key_of_its_configuration() {
        for (int size = 2; size <= 5; size++) {
            ControlCluster cluster = withoutFirstKey(size);
            Process wiped = cluster.startEmpty(size, CONFIGURED);
            assertEquals(State.REFUSED, ask(cluster, wiped, "first", add("taken-back")));
            assertEquals(State.DONE, ask(cluster, wiped, "boss", add("more")));
        }
    }

    @Test
    void a_wiped_founder_discards_a_key_that_the_removed_key_added_while_it_seemed_to_be_alone() {
        ControlCluster cluster = withoutFirstKey(1);
        Process founder = cluster.at(1);
        Process member = cluster.startToJoin(2, CONFIGURED);
        cluster.run(3_000);
        founder.handle(
                new ControlEvent.Administer(1, new ClusterCommand.Stage(StagedChange.Kind.JOIN, member.id, 100, null)));
        founder.handle(new ControlEvent.Administer(2, new ClusterCommand.Plan()));
        RingPlan plan =
                Objects.requireNonNull(Objects.requireNonNull(founder.answer()).plan());
        founder.handle(new ControlEvent.Administer(3, new ClusterCommand.Commit(plan.id())));
        cluster.run(1_000);
        JoinAndLeaveTest.receivesAll(member);
        cluster.run(3_000);
        cluster.isolate(2);
        Process wiped = cluster.startEmpty(1, CONFIGURED);
        cluster.run(2_000);
        assertEquals(State.DONE, ask(cluster, wiped, "first", add("taken-back")));

        cluster.healLinks();
        cluster.run(10_000);

        assertEquals(State.REFUSED, ask(cluster, member, "taken-back", add("more")));
        assertEquals(State.DONE, ask(cluster, wiped, "boss", add("more")));
    }

    @Test
    void a_node_that_waits_to_join_takes_no_change_from_the_removed_key_of_its_configuration() {
        ControlCluster cluster = withoutFirstKey(3);
        Process joining = cluster.startToJoin(4, CONFIGURED);
        assertEquals(State.REFUSED, ask(cluster, joining, "first", add("taken-back")));
        assertEquals(State.DONE, ask(cluster, joining, "boss", add("more")));
    }

    @Test
    void a_wiped_node_without_keys_is_no_witness_for_another() {
        ControlCluster cluster = withoutFirstKey(5);
        assertEquals(State.DONE, ask(cluster, cluster.at(1), "boss", add("leaked")));
        cluster.isolate(3);
        cluster.isolate(4);
        assertEquals(State.DONE, ask(cluster, cluster.at(1), "boss", new AccessKeyChange.Remove("leaked")));
        // Only n5 still knows of the removal. The two wiped nodes meet, and find that their empty tables are equal.
        cluster.kill(5);
        cluster.startEmpty(1, AccessKeyTable.OPEN);
        cluster.startEmpty(2, AccessKeyTable.OPEN);
        cluster.run(1_000);
        cluster.kill(2);
        cluster.healLinks();
        cluster.run(10_000);

        assertEquals(1, cluster.at(1).accessKeys.named("leaked").size());
        assertEquals(State.REFUSED, ask(cluster, cluster.at(1), "leaked", add("taken-back")));
    }

    @Test
    void only_members_that_were_away_are_named_as_unaware_of_the_first_key() {
        ControlCluster cluster = new ControlCluster(3, 1);
        cluster.startEmpty(1, AccessKeyTable.OPEN);
        cluster.startEmpty(2, AccessKeyTable.OPEN);
        cluster.run(2_000);
        Process node = cluster.at(1);
        node.handle(new ControlEvent.ChangeAccessKeys(1, new AccessKeyChange.Install(FIRST, false)));
        node.handle(new ControlEvent.CompareAccessKeys(2, true));
        cluster.run(3_000);
        assertEquals(
                List.of(List.of(ControlCluster.node(3))),
                node.effects.stream()
                        .filter(ControlEffect.AccessKeysCompared.class::isInstance)
                        .map(effect -> ((ControlEffect.AccessKeysCompared) effect)
                                .result()
                                .others())
                        .toList());
    }

    @Test
    void a_member_alone_takes_no_change_until_an_operator_says_that_the_others_are_lost() {
        ControlCluster cluster = withoutFirstKey(3);
        cluster.kill(2);
        cluster.kill(3);
        Process left = cluster.restart(1);
        assertEquals(State.REFUSED, ask(cluster, left, "boss", add("more")));
        AccessKey rescue = AccessKey.ofDisk(Grant.everything("rescue"), secret("rescue"), 1);
        left.handle(new ControlEvent.ChangeAccessKeys(1, new AccessKeyChange.Install(rescue, true)));
        cluster.run(100);
        assertEquals(State.REFUSED, ask(cluster, left, "boss", add("more")), "it may have been removed");
        assertEquals(State.DONE, ask(cluster, left, "rescue", add("more")));
    }

    @Test
    void no_removed_key_changes_anything_while_nodes_restart_and_disks_are_wiped() {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try {
                new Rivals(1 + seed % 5, seed).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }
}
