package dev.gramme.protocol.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.Rumour;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BucketConvergenceTest {
    private static final BucketProperties MERGING = BucketProperties.builder("carts")
            .policy(ConflictPolicy.MERGE)
            .quorums(2, 2)
            .build();

    private final ControlCluster cluster = new ControlCluster(5, 5);

    @Test
    void properties_set_at_one_node_soon_reach_all_nodes() {
        cluster.startAll();
        cluster.run(1_000);
        BucketProperties set = set(cluster.at(2), "users", 1, 3);
        assertTrue(set.time() > 0);
        cluster.run(30);
        cluster.running().forEach(p -> assertEquals(set, p.published.get("users")));
        BucketProperties later = set(cluster.at(4), "users", 3, 1);
        cluster.run(30);
        cluster.running().forEach(p -> assertEquals(later, p.published.get("users")));
    }

    @Test
    @Tag("slow")
    void tables_that_diverged_in_a_network_partition_become_equal_after_it() {
        for (int seed = 0; seed < 10; seed++) {
            ControlCluster fresh = new ControlCluster(5, seed);
            SplittableRandom random = new SplittableRandom(seed);
            fresh.startAll();
            fresh.run(500);
            for (int i = 0; i < 12; i++) {
                fresh.cut(1 + random.nextInt(5), 1 + random.nextInt(5));
                Process process = fresh.at(1 + random.nextInt(5));
                set(process, "bucket" + random.nextInt(4), 1 + random.nextInt(3), 1 + random.nextInt(3));
                fresh.run(random.nextInt(200));
            }
            fresh.healLinks();
            fresh.run(3_000);
            fresh.running().forEach(p -> assertEquals(fresh.at(1).published, p.published));
        }
    }

    @Test
    void a_node_that_was_down_gets_the_properties_when_it_is_back() {
        cluster.startAll();
        cluster.run(500);
        BucketProperties set = set(cluster.at(2), "users", 1, 3);
        cluster.kill(2);
        cluster.run(500);
        Process back = cluster.start(2);
        cluster.run(700);
        assertEquals(set, back.published.get("users"));
    }

    @Test
    void an_index_that_began_anew_and_lost_against_an_earlier_change_is_dropped_once_all_members_agree() {
        BucketProperties users = BucketProperties.defaults("users", 3);
        cluster.startAll();
        cluster.run(1_000);
        cluster.isolate(5);
        change(1, users.with(Indexes.of(List.of(Index.of("city", List.of("/city"))))), BucketProperty.INDEXES);
        change(5, users.with(Indexes.of(List.of(Index.of("town", List.of("/town"))))), BucketProperty.INDEXES);
        change(1, users.toBuilder().policy(ConflictPolicy.LAST_WRITE_WINS).build(), BucketProperty.POLICY);
        long begunAnew =
                cluster.at(1).published.get("users").indexes().all().getFirst().createdTime();

        // This must not override the change at n5, which the others have yet to hear of.
        cluster.at(1).handle(new ControlEvent.UnknownIndexFound("users", begunAnew));
        cluster.healLinks();
        cluster.run(5_000);
        assertTrue(cluster.at(1).published.get("users").mayHaveDropped("city", begunAnew));
        Indexes agreed = cluster.at(1).published.get("users").indexes();
        assertEquals("town", agreed.all().getFirst().name());

        cluster.at(1).handle(new ControlEvent.UnknownIndexFound("users", begunAnew));
        cluster.run(500);
        for (Process process : cluster.running()) {
            assertTrue(process.published.get("users").hasDropped("city", begunAnew));
            assertEquals(agreed, process.published.get("users").indexes());
        }
    }

    @Test
    void an_index_whose_creation_was_lost_is_dropped_once_all_members_have_reached_its_time() {
        cluster.startAll();
        cluster.run(1_000);
        change(1, usersWithIndex("city"), BucketProperty.INDEXES);
        BucketProperties before = cluster.at(1).published.get("users");
        long lost = before.time() + 1_000;

        for (int report = 0; report < 2; report++) {
            cluster.run(5_000);
            assertTrue(cluster.at(1).published.get("users").mayHaveDropped("town", lost));
            cluster.at(1).handle(new ControlEvent.UnknownIndexFound("users", lost));
        }

        cluster.run(500);
        for (Process process : cluster.running()) {
            assertTrue(process.published.get("users").hasDropped("town", lost));
            assertEquals(before.indexes(), process.published.get("users").indexes());
        }
    }

    @Test
    void a_new_index_survives_if_its_entries_arrive_before_its_definition() {
        cluster.startAll();
        cluster.run(1_000);
        change(1, usersWithIndex("town"), BucketProperty.INDEXES);
        cluster.run(5_000);
        cluster.isolate(5);
        change(5, usersWithIndex("city"), BucketProperty.INDEXES);
        BucketProperties added = cluster.at(5).published.get("users");

        for (int report = 0; report < 2; report++) {
            cluster.at(1).handle(new ControlEvent.UnknownIndexFound("users", added.time()));
            cluster.run(5_000);
        }
        assertEquals(added.time(), cluster.at(1).published.get("users").time());

        cluster.healLinks();
        cluster.run(5_000);
        for (Process process : cluster.running()) {
            assertEquals(added, process.published.get("users"));
        }
    }

    private static BucketProperties usersWithIndex(String name) {
        return BucketProperties.defaults("users", 3).with(Indexes.of(List.of(Index.of(name, List.of("/" + name)))));
    }

    private void change(int node, BucketProperties asked, BucketProperty<?> named) {
        cluster.at(node).setAndSave(new ControlEvent.SetBucket(9, asked, Set.of(named)));
        cluster.run(500);
    }

    @Test
    void impossible_properties_are_refused_with_the_reason() {
        Process first = cluster.start(1);
        assertRejection(first, "users", -1, 1, "r must be 1 to N = 3, not -1");
        assertRejection(first, "users", 1, 4, "w must be 1 to N = 3, not 4");
        assertRejection(first, "no/slash", 1, 1, "a bucket's name");
        assertTrue(first.published.isEmpty());
    }

    @Test
    void only_the_reset_of_a_quorum_excludes_members_of_format_14() {
        BucketRegistry registry = new BucketRegistry(() -> 3, new TreeMap<>());
        List<ControlEffect> effects = new ArrayList<>();
        BucketProperties reset = BucketProperties.builder("b")
                .quorums(2, BucketProperties.DEFAULT_QUORUM)
                .build();
        assertTrue(set(registry, BucketProperties.defaults("b", 3), List.of(member(14)), effects));

        assertFalse(set(registry, reset, List.of(member(14)), effects));
        assertTrue(set(registry, reset, List.of(member(15)), effects));

        assertTrue(Rejection.toText(registry.rejectionOf(member(14))).contains("resetting r or w"));
        Message changes = registry.takeChanges();
        assertEquals(changes, MessageCodec.decode(MessageCodec.encode(changes)));
    }

    @Test
    void a_bucket_outlives_a_change_of_n_and_keeps_out_versions_that_would_use_its_old_quorums() {
        BucketProperties atThree = BucketProperties.builder("accounts")
                .policy(ConflictPolicy.STRONG)
                .quorums(2, 2)
                .time(1)
                .build();
        for (int replicas : List.of(1, 3, 6)) {
            BucketRegistry registry = new BucketRegistry(() -> replicas, new TreeMap<>(Map.of("accounts", atThree)));

            assertEquals(atThree, registry.table().catalogue().get("accounts"));
            assertEquals(
                    replicas != 3,
                    Rejection.toText(registry.rejectionOf(member(14))).contains("before N was changed"));
            assertEquals(Optional.empty(), registry.rejectionOf(member(15)));
            assertTrue(set(registry, atThree.withRecords(), List.of(member(15)), new ArrayList<>()));
        }
    }

    @Test
    void more_buckets_than_an_older_version_can_hold_and_a_member_with_that_version_exclude_each_other() {
        BucketRegistry registry = new BucketRegistry(() -> 3, new TreeMap<>());
        List<ControlEffect> effects = new ArrayList<>();
        for (int i = 0; i < 1_024; i++) {
            assertTrue(set(registry, BucketProperties.defaults("b" + i, 3), List.of(member(13)), effects));
        }

        assertFalse(set(registry, BucketProperties.defaults("more", 3), List.of(member(13)), effects));
        assertTrue(((ControlEffect.BucketSet) effects.getLast()).error().startsWith("1024 buckets have properties"));
        assertTrue(set(registry, BucketProperties.defaults("b7", 3), List.of(member(13)), effects));
        assertEquals(Optional.empty(), registry.rejectionOf(member(13)));

        assertTrue(set(registry, BucketProperties.defaults("more", 3), List.of(member(14)), effects));
        assertTrue(Rejection.toText(registry.rejectionOf(member(13))).contains("can't hold as many buckets"));
    }

    @Test
    void a_set_takes_effect_even_after_a_clock_that_was_far_ahead() {
        BucketRegistry registry = new BucketRegistry(() -> 3, new TreeMap<>());
        long far = 1_000_000_000L << 16;
        BucketProperties ahead =
                BucketProperties.builder("users").quorums(1, 1).time(far).build();
        registry.merge(new Message.CataloguePage(List.of(ahead)), new Now(0, 1_000), new ArrayList<>());
        assertEquals(ahead, registry.table().catalogue().get("users"));
        BucketProperties asked = BucketProperties.builder("users").quorums(2, 2).build();
        set(registry, asked, List.of(), new ArrayList<>());
        assertEquals(2, registry.table().catalogue().get("users").r());
    }

    @Test
    void resolving_to_the_latest_is_refused_while_a_member_runs_a_version_that_does_not_know_it() {
        BucketRegistry registry = new BucketRegistry(() -> 3, new TreeMap<>());
        BucketProperties asked = BucketProperties.builder("users")
                .quorums(2, 2)
                .resolvesToLatest(true)
                .build();
        List<ControlEffect> effects = new ArrayList<>();
        assertFalse(set(registry, asked, List.of(member(5)), effects));
        String error = ((ControlEffect.BucketSet) effects.getFirst()).error();
        assertEquals("n5 runs an older version (gramme 5) that does not support resolve: upgrade it first", error);
        MemberDescriptor knows = member(MessageCodec.FORMAT);
        assertTrue(set(registry, asked, List.of(knows), effects));
        assertTrue(registry.table().catalogue().get("users").resolvesToLatest());
    }

    @Test
    void documents_that_merge_are_refused_while_a_member_runs_a_version_that_does_not_know_them() {
        BucketRegistry registry = new BucketRegistry(() -> 3, new TreeMap<>());
        List<ControlEffect> effects = new ArrayList<>();
        assertFalse(set(registry, MERGING, List.of(member(12), member(MessageCodec.FORMAT)), effects));
        assertEquals(
                "n12 runs an older version (gramme 12) that does not support conflictPolicy merge: upgrade it first",
                ((ControlEffect.BucketSet) effects.getFirst()).error());
        assertTrue(registry.table().catalogue().isEmpty());
        assertTrue(set(registry, MERGING, List.of(member(MessageCodec.FORMAT)), effects));
    }

    @Test
    void documents_that_merge_are_refused_while_it_is_not_known_which_version_a_member_runs() {
        cluster.startAll();
        cluster.run(1_000);
        cluster.kill(3);
        Process back = cluster.restart(2);
        cluster.kill(1);
        cluster.kill(4);
        cluster.kill(5);
        cluster.run(100);
        String error = answer(back, MERGING).error();
        assertTrue(error.startsWith("n1 has been down since this node started, and may run a version"), error);
        cluster.restart(1);
        cluster.restart(3);
        cluster.restart(4);
        cluster.restart(5);
        cluster.run(3_000);
        assertEquals("", answer(back, MERGING).error());
        cluster.run(500);
        cluster.running()
                .forEach(p -> assertEquals(
                        ConflictPolicy.MERGE, p.published.get("carts").policy()));
    }

    @Test
    void a_node_whose_version_does_not_know_documents_can_not_join_or_come_back_once_a_bucket_merges_them() {
        cluster.startAll();
        cluster.run(1_000);
        Process first = cluster.at(1);
        assertEquals("", answer(first, MERGING).error());
        assertEquals(
                List.of(
                        "its version (gramme 12) does not support conflictPolicy merge, which the bucket carts has. Upgrade that node"),
                refusals(first, sync(member(12))));
        assertEquals(5, first.snapshot().members().size());
        assertEquals(List.of(), refusals(first, sync(member(MessageCodec.FORMAT))));
        assertEquals(6, first.snapshot().members().size());
    }

    @Test
    void a_member_that_would_ignore_a_strict_quorum_is_excluded_only_while_it_is_set() {
        BucketRegistry registry = new BucketRegistry(() -> 3, new TreeMap<>());
        BucketProperties strict = MERGING.withQuorum(BucketQuorum.STRICT);
        List<ControlEffect> effects = new ArrayList<>();
        assertFalse(set(registry, strict, List.of(member(17), member(18)), effects));
        assertTrue(((ControlEffect.BucketSet) effects.getFirst()).error().contains("does not support quorum strict"));

        assertTrue(set(registry, strict, List.of(member(18)), effects));
        assertTrue(registry.rejectionOf(member(17)).isPresent());

        assertTrue(set(registry, MERGING, List.of(member(18)), effects));
        assertTrue(registry.rejectionOf(member(17)).isEmpty());
    }

    @Test
    void an_index_over_an_array_and_a_member_that_does_not_know_it_exclude_each_other() {
        BucketRegistry registry = new BucketRegistry(() -> 3, new TreeMap<>());
        BucketProperties plain = MERGING.with(Indexes.of(List.of(Index.of("tag", List.of("/tags/*")))));
        BucketProperties tagged = MERGING.with(Indexes.of(List.of(Index.of("tag", List.of("/tags/~*")))));
        List<ControlEffect> effects = new ArrayList<>();
        assertFalse(set(registry, tagged, List.of(member(13), member(14)), effects));
        assertEquals(
                "n13 runs an older version (gramme 13) that does not support indexes over arrays: upgrade it first",
                ((ControlEffect.BucketSet) effects.getFirst()).error());

        assertTrue(set(registry, tagged, List.of(member(14)), effects));
        assertEquals(
                14, MessageCodec.encode(registry.table().differences(null, 0)).array()[0]);
        assertTrue(Rejection.toText(registry.rejectionOf(member(13)))
                .contains("indexes over arrays, which the bucket carts has"));

        assertTrue(set(registry, plain, List.of(member(13)), effects));
        assertEquals(Optional.empty(), registry.rejectionOf(member(13)));
    }

    private static Message.Sync sync(MemberDescriptor from) {
        Gossip gossip = new Gossip(from.bootId(), 0, 0, 0, List.of(new Rumour.Alive(from)));
        return new Message.Sync("test", 32, 3, 0, 0, gossip, null, null, null);
    }

    private static List<String> refusals(Process at, Message.Sync sync) {
        NodeId from = sync.gossip().rumours().getFirst().member();
        return at.handle(new ControlEvent.Received(from, sync)).stream()
                .filter(effect ->
                        effect instanceof ControlEffect.Send send && send.message() instanceof Message.Refusal)
                .map(effect -> ((Message.Refusal) ((ControlEffect.Send) effect).message()).reason())
                .toList();
    }

    private static boolean set(
            BucketRegistry registry,
            BucketProperties asked,
            List<MemberDescriptor> members,
            List<ControlEffect> effects) {
        TreeMap<NodeId, MemberDescriptor> known = new TreeMap<>();
        members.forEach(member -> known.put(member.id(), member));
        registry.set(
                new ControlEvent.SetBucket(1, asked),
                known,
                format -> new TreeSet<>(known.keySet()),
                new Now(0, 1_000),
                effects);
        // An accepted change is answered only after its write.
        return !(effects.getLast() instanceof ControlEffect.BucketSet answer)
                || answer.error().isEmpty();
    }

    static MemberDescriptor member(int format) {
        return new MemberDescriptor(
                new NodeId("n" + format),
                1,
                0,
                MemberDescriptor.ServingState.values()[0],
                "h:1",
                "h:2",
                "z",
                1,
                true,
                format,
                "gramme " + format,
                0,
                TransitionProgress.NONE);
    }

    @Test
    void the_stored_table_is_published_first_and_invalid_entries_are_ignored() {
        BucketProperties kept = BucketProperties.builder("users")
                .policy(ConflictPolicy.LAST_WRITE_WINS)
                .quorums(1, 2)
                .time(77)
                .build();
        TreeMap<String, BucketProperties> table = new TreeMap<>();
        table.put("users", kept);
        BucketRegistry registry = new BucketRegistry(() -> 3, table);
        List<ControlEffect> effects = new ArrayList<>();
        registry.start(new Now(0, 0), effects);
        assertEquals(List.of(new ControlEffect.PublishBuckets(0, Catalogue.of(table), List.of())), effects);
        effects.clear();
        registry.merge(
                new Message.CataloguePage(List.of(
                        BucketProperties.builder("users")
                                .quorums(17, 1)
                                .time(99)
                                .build(),
                        BucketProperties.builder("eternal")
                                .quorums(1, 1)
                                .time(Long.MAX_VALUE)
                                .build(),
                        BucketProperties.builder("../etc")
                                .quorums(1, 1)
                                .time(99)
                                .build())),
                new Now(0, 0),
                effects);
        assertEquals(List.of(), effects);
    }

    private static BucketProperties set(Process process, String bucket, int r, int w) {
        BucketProperties asked = BucketProperties.builder(bucket)
                .policy(ConflictPolicy.LAST_WRITE_WINS)
                .quorums(r, w)
                .build();
        ControlEffect.BucketSet answer = answer(process, asked);
        assertEquals("", answer.error());
        return answer.properties();
    }

    private static void assertRejection(Process process, String bucket, int r, int w, String part) {
        ControlEffect.BucketSet answer =
                answer(process, BucketProperties.builder(bucket).quorums(r, w).build());
        assertTrue(answer.error().contains(part), answer.error());
        assertFalse(answer.error().isEmpty());
    }

    private static ControlEffect.BucketSet answer(Process process, BucketProperties asked) {
        return process.setAndSave(new ControlEvent.SetBucket(9, asked)).stream()
                .filter(ControlEffect.BucketSet.class::isInstance)
                .map(ControlEffect.BucketSet.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
