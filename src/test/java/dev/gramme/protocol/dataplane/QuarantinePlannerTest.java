package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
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
import dev.gramme.protocol.core.replica.HintedStates;
import dev.gramme.protocol.core.replica.WriteResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.SortedViews;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.protocol.tombstone.PurgeStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys and hints of one partition that a node keeps when it finds that its disk is older than a purge. */
class QuarantinePlannerTest {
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
        HintedStates hinted = new HintedStates() {
            @Override
            public VersionSet read(int partition, Key key) {
                return hints.read(partition, key);
            }

            @Override
            public @Nullable VersionSet read(int partition, Key key, NodeId hintFor) {
                return hints.read(partition, key, hintFor);
            }
        };
        return new Replica(self, disk, hinted, disk, disk.losses, new SortedViews(disk, disk.losses, 0));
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
    private Dot mint(Key key, @Nullable NodeId hintFor) {
        CausalContext seen = (hintFor == null ? disk.read(P, key) : hints.read(P, key)).context();
        replica.eventBegins();
        ClusterState clusterState = NoPurges.cluster(cluster.view());
        WriteResult result = replica.write(cluster.command(key, seen, "v"), P, hintFor, List.of(), event(clusterState));
        replica.eventBegins();
        return ((WriteResult.Written) result).dot();
    }

    private EventContext event(ClusterState clusterState) {
        return new EventContext(clusterState, new Now(1, cluster.wallMillis()), out);
    }

    private QuarantinePlanner quarantine() {
        return quarantine(PurgeLimits.MAX_KEPT_BYTES);
    }

    private QuarantinePlanner quarantine(long maxBytes) {
        return new QuarantinePlanner(replica, disk, hints, maxBytes);
    }

    private boolean find(QuarantinePlanner planner, int partition) {
        return planner.findMinted(partition, event(NoPurges.cluster(cluster.view())));
    }

    private @Nullable List<Mutation> kept(QuarantinePlanner planner) {
        for (int pages = 0; !find(planner, P); pages++) {
            assertTrue(pages < 100);
        }
        return planner.mintedInThisBoot(P);
    }

    private static List<Dot> dots(Mutation mutation) {
        VersionSet state =
                mutation instanceof Mutation.SetHint hint ? hint.state() : ((Mutation.SetState) mutation).state();
        return state.siblings().stream().map(Version::dot).toList();
    }

    @Test
    void only_versions_written_in_this_boot_are_kept() {
        Dot before = mint(key(1), null);
        mint(key(2), null);
        replica = bootId();
        assertEquals(List.of(), kept(quarantine()));

        Dot since = mint(key(1), null);
        assertEquals(before.actor(), since.actor());

        List<Mutation> kept = kept(quarantine());
        assertEquals(1, kept.size());
        assertEquals(List.of(since), dots(kept.getFirst()));
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 3_000})
    void the_search_reads_only_around_the_keys_that_were_written_in_this_boot(int keys) {
        IntStream.range(0, keys).forEach(i -> mint(key(i), null));
        replica = bootId();
        IntStream.range(0, 10).forEach(i -> mint(key(i), null));
        disk.scannedKeys = 0;

        assertEquals(10, kept(quarantine()).size());
        assertTrue(disk.scannedKeys < 15, disk.scannedKeys + " keys were read");
    }

    @Test
    void writes_during_the_search_are_kept_even_if_it_has_passed_their_keys() {
        List<Key> keys = IntStream.range(0, 200)
                .mapToObj(QuarantinePlannerTest::key)
                .sorted()
                .toList();
        keys.subList(1, 200).forEach(key -> mint(key, null));
        QuarantinePlanner planner = quarantine();
        assertFalse(find(planner, P));
        assertFalse(find(planner, P + 1), "another partition waits");

        Dot added = mint(keys.get(0), null);
        Dot replacing = mint(keys.get(1), null);

        List<Mutation> kept = kept(planner);
        assertEquals(200, kept.size());
        assertEquals(List.of(added), dots(kept.get(0)));
        assertEquals(List.of(replacing), dots(kept.get(1)));
        assertTrue(find(planner, P + 1));
    }

    @Test
    void a_search_does_not_retry_a_failed_marker_with_each_page() {
        IntStream.range(0, 400).forEach(i -> mint(key(i), null));
        AtomicInteger attempts = new AtomicInteger();
        disk.losses.marking = () -> {
            attempts.incrementAndGet();
            throw new UncheckedIOException(new IOException("Input/output error"));
        };
        LocalPurgeStore store =
                new LocalPurgeStore(replica, disk, hints, disk, null, disk.losses, (key, state) -> false, quarantine());

        for (long millis : List.of(0L, 5L, 10L, 1_000L)) {
            Now now = new Now(millis * EventContext.NANOS_PER_MILLI, cluster.wallMillis());
            assertFalse(store.findOwnVersions(P, new EventContext(NoPurges.cluster(cluster.view()), now, out)));
        }

        assertEquals(2, attempts.get());
    }

    @Test
    void versions_beyond_the_size_of_a_log_entry_are_not_kept() {
        for (int i = 0; i < QuarantinePlanner.MAX_MUTATIONS + 100; i++) {
            mint(key(i), null);
        }

        List<Mutation> kept = kept(quarantine());

        assertEquals(QuarantinePlanner.MAX_MUTATIONS, kept.size());
    }

    @Test
    void a_log_entry_is_smaller_if_the_queue_of_the_log_is_small() {
        long queuedBytes = 6_000;
        long bytes = PurgeLimits.DEFAULT.withQueue(queuedBytes).keptBytes();
        for (int i = 0; i < 100; i++) {
            mint(key(i), null);
            mint(key(i), owner);
        }

        List<Mutation> logEntry = new ArrayList<>(kept(quarantine(bytes)));
        replica = bootId();
        PurgeStore.HintDrops drops = quarantine(bytes).withoutHints(P, PROMISED, true);
        logEntry.addAll(drops.mutations());

        assertFalse(drops.complete());
        assertTrue(logEntry.size() > 10);
        assertTrue(logEntry.stream().mapToLong(QuarantinePlannerTest::bytes).sum() <= queuedBytes / 3);
    }

    private static long bytes(Mutation mutation) {
        Mutation.KeyMutation change = (Mutation.KeyMutation) mutation;
        long state = change instanceof Mutation.SetState set ? StateCodec.sizeHint(set.state()) : 0;
        return change.key().name().size() + state;
    }

    @Test
    void a_broken_store_is_reported_as_null() {
        mint(key(1), null);
        disk.broken = true;

        assertEquals(null, kept(quarantine()));
    }

    @Test
    void hints_are_dropped_in_several_log_entries_except_those_of_this_boot() {
        int many = QuarantinePlanner.MAX_MUTATIONS + 100;
        for (int i = 0; i < many; i++) {
            mint(key(i), owner);
        }
        replica = bootId();
        Dot since = mint(key(7), owner);
        Dot alone = mint(key(many), owner);

        PurgeStore.HintDrops first = quarantine().withoutHints(P, PROMISED, true);
        assertFalse(first.complete());
        assertEquals(QuarantinePlanner.MAX_MUTATIONS, first.mutations().size());
        first.mutations().forEach(disk::apply);
        PurgeStore.HintDrops second = quarantine().withoutHints(P, PROMISED, true);
        second.mutations().forEach(disk::apply);

        assertTrue(second.complete());
        assertEquals(many - 1, first.mutations().size() + second.mutations().size());
        assertEquals(2, disk.counts().get(owner));
        assertEquals(List.of(since), dots(new Mutation.SetState(P, key(7), hints.read(P, key(7)))));
        assertEquals(List.of(alone), dots(new Mutation.SetState(P, key(many), hints.read(P, key(many)))));
        assertEquals(
                List.of(),
                quarantine().withoutHints(P, PROMISED, true).mutations(),
                "hints that stay are not written again");
        assertEquals(
                2, quarantine().withoutHints(P, PROMISED, false).mutations().size());
    }

    @Test
    void hints_do_not_count_as_gone_while_a_crash_may_bring_some_back() {
        disk.hintsMayComeBack = true;
        PurgeStore.HintDrops drops = quarantine().withoutHints(P, PROMISED, true);
        assertFalse(drops.complete());
        assertEquals(List.of(), drops.mutations());

        disk.hintsMayComeBack = false;
        assertTrue(quarantine().withoutHints(P, PROMISED, true).complete());
    }

    @Test
    void hints_that_cannot_be_read_do_not_count_as_gone() {
        mint(key(1), owner);
        disk.hintsUnreadable = true;
        assertFalse(quarantine().withoutHints(P, PROMISED, true).complete());

        disk.hintsUnreadable = false;
        assertTrue(quarantine().withoutHints(P, PROMISED, true).complete());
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

        PurgeStore.HintDrops drops = quarantine().withoutHints(P, PurgeFence.of(PROMISED.value() + 1), true);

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

        assertThat(quarantine().withoutHints(P, PROMISED, true).mutations())
                .as("only the hint into which older data was merged")
                .containsExactly(new Mutation.DropHint(P, key(3), owner));
    }

    @Test
    void a_store_that_breaks_after_the_search_is_not_taken_for_empty() {
        mint(key(1), null);
        QuarantinePlanner planner = quarantine();
        assertTrue(IntStream.range(0, 100).anyMatch(page -> find(planner, P)));
        assertThat(planner.mintedInThisBoot(P + 1)).as("another partition").isNull();
        disk.broken = true;

        assertThat(planner.mintedInThisBoot(P)).isNull();
    }

    @Test
    void an_abandoned_search_gives_way_to_another_partition() {
        QuarantinePlanner planner = quarantine();
        find(planner, P);
        planner.findMinted(P + 1, new EventContext(NoPurges.cluster(cluster.view()), new Now(6_000_000_000L, 1), out));

        assertFalse(planner.isSearching(P));
        assertTrue(planner.isSearching(P + 1));
    }

    @Test
    void a_hint_with_old_and_new_siblings_keeps_only_the_new() {
        Dot minted = mint(key(1), owner);
        VersionSet old = Register.alone(new Version(new Dot(7, 1), 1, Content.value(Bytes.EMPTY, "")));
        disk.apply(new Mutation.SetHint(P, key(1), owner, hints.read(P, key(1)).merge(old)));

        assertThat(quarantine().withoutHints(P, PROMISED, true).mutations())
                .map(QuarantinePlannerTest::dots)
                .containsExactly(List.of(minted));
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
