package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.WriteResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.SortedViews;
import dev.gramme.protocol.tombstone.PurgeStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The hints of one partition that a node drops when it finds that its disk is older than a purge. */
class OutdatedHintsTest {
    private static final int P = 3;
    private static final PurgeFence PROMISED = PurgeFence.of(5);

    private final MiniCluster cluster = new MiniCluster(4, 3, 3, PlaneSettings.defaults(new NodeId("n"), 1));
    /** Not in the ring, so its hints hold whole states. */
    private final NodeId self = cluster.ids.get(3);

    private final NodeId owner = cluster.ids.get(1);
    private final MemoryDisk disk = new MemoryDisk(1);
    private final Hints hints = disk.hints();
    private Replica replica = bootId();

    private static Key key(int i) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> Key.of("b", "key" + (100_000 + i) + "-" + n))
                .filter(key -> key.token().partition(8) == P)
                .findFirst()
                .orElseThrow();
    }

    /** A new process over the same disk after a clean stop, with the same actors. */
    private Replica bootId() {
        return new Replica(self, disk, hints, disk, disk.losses, new SortedViews(disk, disk.losses, 0));
    }

    private final Effects out = new PartialEffects() {
        private long last;

        @Override
        public void send(NodeId to, Message message) {}

        @Override
        public WriteId persist(List<Mutation> mutations) {
            mutations.forEach(disk::apply);
            return new WriteId(++last);
        }

        @Override
        public void count(MetricEvent metricEvent) {}

        @Override
        public void versionAltered(Key key) {}

        @Override
        public long nextId(RequestOrigin origin) {
            return ++last;
        }
    };

    /**
     * Writes a version that replaces the present ones.
     *
     * @param hintFor null to write as an owner
     */
    private void mint(Key key, @Nullable NodeId hintFor) {
        CausalContext seen = (hintFor == null ? disk.read(P, key) : hints.read(P, key)).context();
        replica.eventBegins();
        ClusterState clusterState = NoPurges.cluster(cluster.view());
        WriteResult result = replica.write(cluster.command(key, seen, "v"), P, hintFor, List.of(), event(clusterState));
        replica.eventBegins();
        assertThat(result).isInstanceOf(WriteResult.Written.class);
    }

    private EventContext event(ClusterState clusterState) {
        return new EventContext(clusterState, new Now(1, cluster.wallMillis()), out);
    }

    private OutdatedHints outdated() {
        return new OutdatedHints(replica, hints);
    }

    @Test
    void outdated_hints_are_found_without_reading_their_states() {
        IntStream.range(0, 300).forEach(i -> mint(key(i), owner));
        replica = bootId();
        Hints onlyKeys = (Hints) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Hints.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isIn("counts", "keys", "mayReappear");
                    return method.invoke(hints, arguments);
                });

        assertThat(new OutdatedHints(replica, onlyKeys).drops(P, PROMISED).mutations())
                .hasSize(300);
    }

    @Test
    void hints_are_dropped_in_several_log_entries_except_those_that_began_in_this_boot() {
        int many = OutdatedHints.MAX_DROPS + 100;
        IntStream.range(0, many).forEach(i -> mint(key(i), owner));
        replica = bootId();
        mint(key(7), owner);
        mint(key(many), owner);

        PurgeStore.HintDrops first = outdated().drops(P, PROMISED);
        assertFalse(first.complete());
        assertEquals(OutdatedHints.MAX_DROPS, first.mutations().size());
        first.mutations().forEach(disk::apply);
        PurgeStore.HintDrops second = outdated().drops(P, PROMISED);
        second.mutations().forEach(disk::apply);

        assertTrue(second.complete());
        assertThat(hints.keys(owner, P, null, many)).containsExactly(key(many));
    }

    @Test
    void a_new_hint_that_continues_a_pointer_is_as_old_as_the_replica() {
        mint(key(1), null);
        disk.apply(new Mutation.SetHint(P, key(1), owner, VersionSet.EMPTY));
        replica = bootId();

        mint(key(1), owner);

        assertThat(outdated().drops(P, PROMISED).mutations()).containsExactly(new Mutation.DropHint(P, key(1), owner));
    }

    @Test
    void hints_do_not_count_as_gone_while_a_crash_may_bring_some_back() {
        disk.hintsMayComeBack = true;
        PurgeStore.HintDrops drops = outdated().drops(P, PROMISED);
        assertFalse(drops.complete());
        assertEquals(List.of(), drops.mutations());

        disk.hintsMayComeBack = false;
        assertTrue(outdated().drops(P, PROMISED).complete());
    }

    @Test
    void hints_that_cannot_be_read_do_not_count_as_gone() {
        mint(key(1), owner);
        disk.hintsUnreadable = true;
        assertFalse(outdated().drops(P, PROMISED).complete());

        disk.hintsUnreadable = false;
        assertTrue(outdated().drops(P, PROMISED).complete());
    }

    @Test
    void recent_hints_are_kept_and_hints_that_point_to_quarantined_states_are_dropped() {
        mint(key(1), null);
        VersionSet state = disk.owned.get(key(1));
        replica = bootId();
        ClusterState clusterState =
                new ClusterState(cluster.view(), Catalogue.EMPTY, promised(), RetryWindow.DEFAULT, Knobs.USUAL);
        List<Key> kept = new ArrayList<>();
        for (int later = 0; later < 3; later++) {
            PurgeFence fence = PurgeFence.of(PROMISED.value() + later);
            Key key = key((int) fence.value());
            kept.add(key);
            replica.eventBegins();
            replica.keepHint(P, key, owner, state, /* isInReplica= */ false, fence, event(clusterState));
        }
        disk.apply(new Mutation.SetHint(P, key(99), owner, VersionSet.EMPTY));
        replica.eventBegins();

        PurgeStore.HintDrops drops = outdated().drops(P, PurgeFence.of(PROMISED.value() + 1));

        assertEquals(
                Set.of(new Mutation.DropHint(P, kept.getFirst(), owner), new Mutation.DropHint(P, key(99), owner)),
                Set.copyOf(drops.mutations()));
    }

    @Test
    void a_node_that_has_promised_nothing_keeps_the_hints_that_are_newer_than_the_purge() {
        mint(key(1), null);
        VersionSet state = disk.owned.get(key(1));
        replica = bootId();
        EventContext event = event(NoPurges.cluster(cluster.view()));
        for (Key key : List.of(key(2), key(3))) {
            replica.eventBegins();
            replica.keepHint(P, key, owner, state, /* isInReplica= */ false, PROMISED, event);
        }
        replica.eventBegins();
        replica.keepHint(P, key(3), owner, state, /* isInReplica= */ false, PurgeFence.NONE, event);
        replica.eventBegins();

        assertThat(outdated().drops(P, PROMISED).mutations())
                .as("only the hint into which older data was merged")
                .containsExactly(new Mutation.DropHint(P, key(3), owner));
    }

    private static PurgeFences promised() {
        return new PurgeFences() {
            @Override
            public PurgeFence fence(int partition) {
                return PROMISED;
            }

            @Override
            public PurgeFence promisedFence(int partition) {
                return PROMISED;
            }

            @Override
            public PurgeFence restoreFence(int partition) {
                return PROMISED;
            }

            @Override
            public PurgeFence minimumHintFence(int partition) {
                return PROMISED;
            }

            @Override
            public PurgeFence purgedFence(int partition) {
                return PurgeFence.NONE;
            }

            @Override
            public PurgeFence minimumMergeFence(int partition) {
                return PurgeFence.NONE;
            }

            @Override
            public void observe(int partition, PurgeFence fence, PurgeFence epoch) {}
        };
    }
}
