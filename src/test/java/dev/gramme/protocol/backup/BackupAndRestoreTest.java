package dev.gramme.protocol.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.testing.generators.CausalHistory;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup gets the states of owners and hints, and a restore brings exactly these states to all owners. */
class BackupAndRestoreTest {
    private static final int LONG_ENOUGH_MILLIS = 60_000;

    /** Purges are off: restored tombstones have their original age, and would be purged during the test. */
    private final MiniCluster five = new MiniCluster(
            5,
            5,
            3,
            PlaneSettings.builder().purges(PurgeLimits.DEFAULT.withAge(0)).build());

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void every_owner_gets_exactly_the_restored_states_whatever_the_network_does(long seed) {
        Random random = new Random(seed);
        SortedMap<Key, VersionSet> states = states(seed, 60);
        NodeId absent = five.ids.get(random.nextInt(5));
        five.chaos = random;
        five.down(absent);
        List<List<Message.KeyState>> unsent = pages(states);
        // As in the command, a page whose reads have failed or are late goes to another member.
        for (int attempt = 0; attempt < 20 && !unsent.isEmpty(); attempt++) {
            Map<Long, List<Message.KeyState>> requests = new TreeMap<>();
            for (List<Message.KeyState> page : unsent) {
                random.ints(1 + random.nextInt(2), 0, 5)
                        .forEach(node -> requests.put(five.restore(five.ids.get(node), page), page));
            }
            five.pass(1_000);
            requests.keySet().removeIf(request -> !RestoreOutcome.RESTORED.equals(five.restores.get(request)));
            unsent.removeAll(requests.values());
        }
        assertEquals(List.of(), unsent);
        five.heal();
        five.pass(LONG_ENOUGH_MILLIS);
        assertEquals(0, five.hints());
        states.forEach((key, state) ->
                five.owners(key).forEach(owner -> assertEquals(state, five.held(owner, key), owner + " " + key)));
    }

    @Test
    void a_restore_keeps_writes_made_since_the_backup() {
        Key key = Key.of("b", "k");
        NodeId owner = five.owners(key).getFirst();
        var first = five.put(owner, key, CausalContext.EMPTY, "old");
        VersionSet backup = five.held(owner, key);
        five.put(owner, key, first.context(), "new");
        five.restore(five.nonOwner(key), List.of(record(key, backup)));
        five.pass(LONG_ENOUGH_MILLIS);
        five.owners(key).forEach(each -> assertEquals(List.of("new"), MiniCluster.texts(five.held(each, key))));
    }

    @Test
    void a_node_that_reaches_no_owner_does_not_restore_over_a_write_with_a_reused_dot() {
        Key key = Key.of("b", "k");
        NodeId owner = five.owners(key).getFirst();
        Dot reused = five.put(owner, key, CausalContext.EMPTY, "new").dot();
        Version old = new Version(
                new Dot(reused.actor(), reused.counter() + 5), 1, Content.value(Bytes.utf8("old"), "text/plain"));
        VersionSet backup = VersionSet.EMPTY.put(five.held(owner, key).context(), old);
        five.owners(key).forEach(five::down);
        long request = five.restore(five.nonOwner(key), List.of(record(key, backup)));
        five.pass(1_000);
        five.heal();
        five.pass(LONG_ENOUGH_MILLIS);
        assertEquals(List.of("new"), MiniCluster.texts(five.held(owner, key)));
        assertEquals(Failure.UNAVAILABLE, five.restores.get(request).failure());
    }

    @Test
    void a_background_delete_that_ran_during_the_backup_does_not_go_on() {
        Key key = BackgroundDeletes.STATUSES;
        VersionSet running = states(9, 1).sequencedValues().getFirst();
        long request = five.restore(five.nonOwner(key), List.of(record(key, running)));
        five.pass(LONG_ENOUGH_MILLIS);
        assertEquals(RestoreOutcome.RESTORED, five.restores.get(request));
        five.owners(key).forEach(owner -> assertEquals(VersionSet.EMPTY, five.held(owner, key)));
    }

    @Test
    void a_restore_is_not_acknowledged_by_a_disk_that_takes_no_writes() {
        Key key = Key.of("b", "k");
        List<Message.KeyState> page = pages(states(9, 1)).getFirst();
        NodeId asked = five.owners(key).getFirst();
        five.stuckDisk = node -> node.equals(asked);
        long stuck = five.restore(asked, page);
        five.pass(100);
        assertNull(five.restores.get(stuck));
        five.stuckDisk = node -> false;
        five.disks.get(asked).writable = false;
        long full = five.restore(asked, page);
        assertEquals(Failure.STORAGE_FULL, five.restores.get(full).failure());
        five.disks.get(asked).broken = true;
        five.disks.get(asked).writable = true;
        long broken = five.restore(asked, pages(states(10, 20)).getFirst());
        five.pass(100);
        assertEquals(Failure.STORAGE_BROKEN, five.restores.get(broken).failure());
    }

    @Test
    void an_owner_tells_the_root_that_the_digests_of_its_keys_give() {
        Key key = Key.of("b", "k");
        int partition = five.ring.partitionOf(key);
        five.put(five.owners(key).getFirst(), key, CausalContext.EMPTY, "v");
        for (NodeId owner : five.owners(key)) {
            MerkleTree tree = new MerkleTree();
            five.backUp(owner, partition, BackupSection.DIGESTS, null)
                    .page()
                    .keyStates()
                    .forEach(record -> tree.add(
                            MerkleTree.leafOf(record.key().token(), five.ring.partitions()),
                            MerkleTree.entryHash(record.key().token(), record.digest())));
            assertNotEquals(0, tree.root());
            assertEquals(
                    tree.root(),
                    five.backUp(owner, partition, BackupSection.ROOT, null).root());
        }
        assertEquals(
                ReplicaStatus.NOT_OWNER,
                five.backUp(five.nonOwner(key), partition, BackupSection.ROOT, null)
                        .status());
    }

    /** Hints of owners only point to what these hold themselves, and a backup reads that anyway. */
    @Test
    void a_backup_during_an_outage_misses_no_hints_however_many_keys_were_written() {
        int keys = 4_200;
        MiniCluster three = new MiniCluster(3, 3);
        NodeId writer = three.ids.getFirst();
        NodeId away = three.ids.getLast();
        three.down(away);
        int written = 0;
        for (int i = 0; written < keys; i++) {
            Key key = Key.of("b", "k" + i);
            if (three.ring.partitionOf(key) == 0) {
                three.send(writer, three.command(key, CausalContext.EMPTY, "v"));
                written++;
                three.pass(written % 500 == 0 ? 20 : 0);
            }
        }
        three.pass(100);
        assertEquals(keys, three.hints(away));
        BackupReply hints = three.backUp(writer, 0, BackupSection.HINTS, null);
        assertEquals(List.of(), hints.page().keyStates());
        assertTrue(hints.page().complete());
    }

    @Test
    void the_pages_of_a_fallback_have_each_hinted_key_once() {
        List<Key> keys = IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("b", "k" + i))
                .filter(key -> five.ring.partitionOf(key) == 0)
                .limit(10)
                .toList();
        NodeId fallback = five.nonOwner(keys.getFirst());
        five.ring.owners(0).forEach(five::down);
        keys.forEach(key -> five.send(
                fallback, five.command(key, CausalContext.EMPTY, "v".repeat(HintScan.PAGE_BYTES.usual() / 4))));
        List<Key> found = new ArrayList<>();
        for (int page = 1; page <= 3; page++) {
            BackupPage hints = five.backUp(fallback, 0, BackupSection.HINTS, found.isEmpty() ? null : found.getLast())
                    .page();
            hints.keyStates().forEach(hint -> found.add(hint.key()));
            assertEquals(page == 3, hints.complete());
        }
        assertEquals(keys.stream().sorted(Key::compareEncoded).toList(), found);
    }

    @Test
    void a_joining_node_serves_its_unfinished_replica_only_until_the_change_may_have_ended() {
        MiniCluster cluster = new MiniCluster(2, 1, 2, PlaneSettings.defaults(new NodeId("n"), 1));
        NodeId joining = cluster.ids.getLast();
        Ring both = new MiniCluster(2, 2).ring;
        Ring target = new Ring(2, 2, both.members(), both.owners());
        Proposal join = new Proposal(1, joining, 1, target, new TreeSet<>());
        cluster.disks.get(joining).losses.markIncomplete(0);
        cluster.setTopology(joining, Topologies.of(1, cluster.ring, join, Phase.PREPARED, false, new BitSet()));
        assertEquals(
                ReplicaCondition.RECEIVING,
                cluster.backUp(joining, 0, BackupSection.STATES, null).condition());
        cluster.setTopology(joining, Topologies.of(2, cluster.ring, join, Phase.READY, false, new BitSet()));
        assertEquals(
                ReplicaStatus.INCOMPLETE,
                cluster.backUp(joining, 0, BackupSection.STATES, null).status());
    }

    @Test
    void an_owner_says_that_its_disk_is_unchecked() {
        NodeId owner = five.ring.owners(0).getFirst();
        ClusterView view = five.view();
        assertEquals(
                ReplicaCondition.INTACT,
                five.backUp(owner, 0, BackupSection.ROOT, null).condition());
        five.setView(
                owner,
                new ClusterView(
                        view.topology(),
                        view.liveness(),
                        view.nonMembers(),
                        view.version(),
                        view.bootIds(),
                        false,
                        view.sites(),
                        /* isDiskChecked= */ false));
        assertEquals(
                ReplicaCondition.UNCHECKED,
                five.backUp(owner, 0, BackupSection.ROOT, null).condition());
    }

    @Test
    void a_backup_gets_the_states_of_owners_and_the_hints_for_owners_that_are_down() {
        Key key = Key.of("b", "k");
        int partition = five.ring.partitionOf(key);
        List<NodeId> owners = five.owners(key);
        NodeId fallback = five.nonOwner(key);
        owners.forEach(five::down);
        five.put(fallback, key, CausalContext.EMPTY, "only hinted");
        BackupReply hints = five.backUp(fallback, partition, BackupSection.HINTS, null);
        assertTrue(hints.page().complete());
        assertEquals(key, hints.page().keyStates().getFirst().key());
        assertEquals(
                ReplicaStatus.NOT_OWNER,
                five.backUp(fallback, partition, BackupSection.STATES, null).status());
        five.heal();
        five.pass(LONG_ENOUGH_MILLIS);
        BackupReply owned = five.backUp(owners.getFirst(), partition, BackupSection.STATES, null);
        assertEquals(hints.page().keyStates(), owned.page().keyStates());
        BackupReply digests = five.backUp(owners.getFirst(), partition, BackupSection.DIGESTS, null);
        assertEquals(
                owned.page().keyStates().getFirst().digest(),
                digests.page().keyStates().getFirst().digest());
        assertTrue(digests.page().keyStates().getFirst().state().isEmpty());
        five.disks.get(owners.getFirst()).broken = true;
        assertEquals(
                ReplicaStatus.STORAGE_BROKEN,
                five.backUp(owners.getFirst(), partition, BackupSection.STATES, null)
                        .status());
    }

    @Test
    void a_backup_gets_a_large_partition_in_pages_without_gaps() {
        NodeId owner = five.ring.owners(0).getFirst();
        List<Key> written = new ArrayList<>();
        String large = "x".repeat(40 << 10);
        for (int i = 0; written.size() < 20; i++) {
            Key key = Key.of("b", "large" + i);
            if (five.ring.partitionOf(key) == 0) {
                five.send(owner, five.command(key, CausalContext.EMPTY, large));
                written.add(key);
            }
        }
        five.pass(100);
        List<Key> given = new ArrayList<>();
        BackupReply page = five.backUp(owner, 0, BackupSection.STATES, null);
        assertFalse(page.page().complete());
        page.page().keyStates().forEach(each -> given.add(each.key()));
        while (!page.page().complete()) {
            page = five.backUp(owner, 0, BackupSection.STATES, given.getLast());
            page.page().keyStates().forEach(each -> given.add(each.key()));
        }
        written.sort(null);
        assertEquals(written, given);
    }

    @Test
    void a_backup_gets_single_leaves_in_pages_without_gaps() {
        NodeId owner = five.ring.owners(0).getFirst();
        SortedMap<Key, Integer> leaves = new TreeMap<>();
        String large = "x".repeat(40 << 10);
        for (int i = 0; leaves.size() < 30; i++) {
            Key key = Key.of("b", "large" + i);
            if (five.ring.partitionOf(key) == 0) {
                five.send(owner, five.command(key, CausalContext.EMPTY, large));
                leaves.put(key, MerkleTree.leafOf(key.token(), five.ring.partitions()));
            }
        }
        five.pass(100);
        BackupReply tree = five.backUp(owner, 0, BackupSection.LEAVES, null);
        long[] hashes = tree.leaves().stream().mapToLong(Long::longValue).toArray();
        assertEquals(tree.root(), new MerkleTree(hashes).root());

        List<Key> wanted = new ArrayList<>(leaves.keySet()).subList(5, 25);
        List<Message.LeafRange> ranges = wanted.stream()
                .map(leaves::get)
                .distinct()
                .map(leaf -> new Message.LeafRange(leaf, leaf))
                .toList();
        List<Key> given = new ArrayList<>();
        boolean isComplete = false;
        while (!isComplete) {
            Key after = given.isEmpty() ? null : given.getLast();
            BackupReply page = five.backUp(owner, new BackupRequest(0, BackupSection.STATES, ranges, after));
            page.page().keyStates().forEach(each -> given.add(each.key()));
            isComplete = page.page().complete();
            assertTrue(isComplete || !page.page().keyStates().isEmpty());
        }
        assertEquals(wanted, given);
    }

    /** Random states, with siblings, and some with nothing but tombstones. */
    private static SortedMap<Key, VersionSet> states(long seed, int keys) {
        SortedMap<Key, VersionSet> states = new TreeMap<>();
        for (int i = 0; i < keys; i++) {
            CausalHistory history = new CausalHistory(seed * 1_000 + i, 3, CausalHistory.AfterForgetting.RENEW_ACTOR);
            for (int step = 0; step < 30; step++) {
                history.step();
            }
            history.heal();
            if (!history.state(0).isEmpty()) {
                states.put(Key.of("b", "restored" + seed + "-" + i), history.state(0));
            }
        }
        return states;
    }

    private static List<List<Message.KeyState>> pages(SortedMap<Key, VersionSet> states) {
        List<List<Message.KeyState>> pages = new ArrayList<>();
        states.forEach((key, state) -> {
            if (pages.isEmpty() || pages.getLast().size() == 7) {
                pages.add(new ArrayList<>());
            }
            pages.getLast().add(record(key, state));
        });
        return pages;
    }

    private static Message.KeyState record(Key key, VersionSet state) {
        return new Message.KeyState(key, StateDigest.of(state), state);
    }
}
