package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.Action;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.outbox.MemoryOutbox;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NoticesTest implements PartialEffects {
    private static final NodeId SELF = FiveNodes.OWNERS.getFirst();
    private static final Shard SHARD = new Shard("b", 5, 0);

    private ClusterState cluster = FiveNodes.without()
            .withBuckets(Catalogue.EMPTY.with(
                    BucketProperties.defaults("b", 3).withStream(new ChangeStream(false, 1, SHARD.stream()))));
    private final Set<Integer> incomplete = new HashSet<>();
    private final MemoryOutbox outbox = new MemoryOutbox();
    private final PendingRequests requests = new PendingRequests();
    private final Notices notices = new Notices(
            SELF,
            new Expiries(SELF),
            new Flushes(
                    SELF,
                    LoopPartitions.ALL,
                    outbox,
                    incomplete::contains,
                    (partition, request, since, topology) -> true),
            outbox,
            requests,
            Knobs.USUAL);
    private final List<Message> sent = new ArrayList<>();
    private final List<Mutation> drops = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"OK, 1", "INCOMPLETE, 0"})
    void a_notice_is_dropped_only_once_its_page_is_stored(ReplicaStatus answer, int dropped) {
        VersionSet value = Register.alone(new Version(new Dot(7, 1), 1, Content.value(Bytes.EMPTY, "")));
        notices.entriesFor(
                new Mutation.SetState(FiveNodes.PARTITION, Key.of("b", "k"), value),
                () -> VersionSet.EMPTY,
                new WriteId(1),
                atSecond(0));
        notices.tick(atSecond(0));
        long id = ((ShardMessage.Changed) sent.getFirst()).id();

        requests.replied(SHARD.publisher(cluster.view()), new Message.ReplicaPutReply(id, answer), atSecond(0));
        notices.tick(atSecond(1));

        assertThat(drops).hasSize(dropped);
    }

    @Test
    void an_incomplete_owner_does_not_claim_to_have_delivered_its_notices() {
        notices.flush(SELF, new ShardMessage.Flush(1, SHARD, 1), atSecond(0));
        incomplete.add(FiveNodes.PARTITION);
        notices.flush(SELF, new ShardMessage.Flush(2, SHARD, 1), atSecond(0));

        assertThat(sent)
                .map(reply -> ((ShardMessage.Flushed) reply).isComplete())
                .containsExactly(true, false);
    }

    @Test
    void a_reminder_that_may_change_how_siblings_merge_causes_a_notice() {
        VersionSet siblings = documentOf(7).merge(documentOf(8));
        VersionSet reminded = siblings.rememberingResent(List.of(new ReplacedWrite(5, 1, new Dot(7, 1), 0)));
        notices.entriesFor(
                new Mutation.SetState(FiveNodes.PARTITION, Key.of("b", "k"), reminded),
                () -> siblings,
                new WriteId(1),
                atSecond(0));
        notices.tick(atSecond(0));

        assertThat(sent).singleElement().isInstanceOf(ShardMessage.Changed.class);
    }

    @Test
    void a_notice_tells_when_a_late_write_was_made_but_not_when_a_renewed_one_was() {
        long nowMillis = 9_000_000;
        EventContext later = new EventContext(cluster, new Now(0, nowMillis), this);
        VersionSet old = sessionUntil(nowMillis + 1);
        Key key = Key.of("b", "k");

        for (VersionSet before : List.of(VersionSet.EMPTY, old)) {
            Mutation.SetState set = new Mutation.SetState(FiveNodes.PARTITION, key, sessionUntil(nowMillis + 2));
            outbox.apply(notices.entriesFor(set, () -> before, new WriteId(1), later));
            notices.tick(atSecond(10 * sent.size()));
            requests.tick(atSecond(10 * sent.size()));
        }

        assertThat(sent).extracting("sinceMillis").containsExactly(5L, nowMillis);
    }

    private static VersionSet sessionUntil(long expiresMillis) {
        Content content = Content.value(Bytes.EMPTY, "").withExpiry(expiresMillis);
        return VersionSet.EMPTY.put(
                CausalContext.EMPTY, new Version(new Dot(7, 1), HybridLogicalClock.firstOf(5), content));
    }

    @Test
    void a_notice_that_times_out_stays_and_counts_as_lag() {
        change();
        notices.tick(atSecond(0));
        requests.tick(atSecond(4));
        notices.tick(atSecond(4));

        assertThat(outbox.count()).isOne();
        assertThat(notices.isBusy()).isFalse();
        assertThat(notices.lagMillis(4_001)).isEqualTo(4_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_notice_stays_while_the_node_knows_no_publisher_or_no_bucket(boolean knowsBucket) {
        change();
        cluster =
                knowsBucket ? cluster.withView(Views.of(cluster.view().ring(), new TreeMap<>())) : FiveNodes.without();
        notices.tick(atSecond(0));
        notices.tick(atSecond(1));

        assertThat(sent).isEmpty();
        assertThat(outbox.count()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"OK, 1", "INCOMPLETE, 0"})
    void a_flush_is_answered_only_once_earlier_notices_are_published(ReplicaStatus answer, int answers) {
        change();
        notices.flush(SELF, new ShardMessage.Flush(1, SHARD, 1), atSecond(0));
        notices.tick(atSecond(0));
        long id = ((ShardMessage.Changed) sent.getFirst()).id();
        change();
        requests.replied(SHARD.publisher(cluster.view()), new Message.ReplicaPutReply(id, answer), atSecond(0));
        notices.tick(atSecond(1));

        assertThat(sent).filteredOn(ShardMessage.Flushed.class::isInstance).hasSize(answers);
    }

    @Test
    void a_flush_is_incomplete_for_an_older_ring_and_with_an_unreadable_outbox() {
        notices.flush(SELF, new ShardMessage.Flush(1, SHARD, 0), atSecond(0));
        change();
        outbox.isUnreadable = true;
        notices.flush(SELF, new ShardMessage.Flush(2, SHARD, 1), atSecond(0));

        assertThat(sent).extracting("isComplete").containsExactly(false, false);
    }

    @Test
    void a_node_that_has_not_heard_of_the_stream_answers_no_flush() {
        notices.flush(SELF, new ShardMessage.Flush(1, new Shard("b", 6, 0), 1), atSecond(0));

        assertThat(sent).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_dropped_hint_causes_a_notice_only_if_its_owner_has_departed(boolean hasDeparted) {
        NodeId owner = (hasDeparted ? FiveNodes.OTHERS : FiveNodes.OWNERS).getLast();
        Mutation.DropHint drop = new Mutation.DropHint(FiveNodes.PARTITION, Key.of("b", "k"), owner);

        assertThat(notices.entriesForDropped(drop, new WriteId(1), atSecond(0))).hasSize(hasDeparted ? 1 : 0);
    }

    @Test
    void a_flush_waits_for_notices_beyond_the_first_page_of_the_outbox() {
        IntStream.range(0, 200)
                .forEach(i -> outbox.apply(List.of(new Mutation.SetPendingUpdate(
                        FiveNodes.PARTITION, new Notice(Key.of("b", "k" + i), false).entry(), VersionSet.EMPTY))));
        notices.flush(SELF, new ShardMessage.Flush(1, SHARD, 1), atSecond(0));
        for (Key entry : outbox.list(FiveNodes.PARTITION, null, 200)) {
            assertThat(sent).isEmpty();
            outbox.apply(List.of(new Mutation.DropPendingUpdate(FiveNodes.PARTITION, entry)));
            notices.tick(atSecond(1));
        }

        assertThat(sent).containsExactly(new ShardMessage.Flushed(1, SHARD, 0, 1, true));
    }

    @ParameterizedTest
    @CsvSource({"NOTICES, 1", "HINTS, 0"})
    void only_a_final_flush_waits_for_deferred_notices(ShardMessage.Flush.Stage stage, int answers) {
        outbox.apply(List.of(new Mutation.SetPendingUpdate(
                FiveNodes.PARTITION, new Notice(Key.of("b", "k"), true).entry(), VersionSet.EMPTY)));
        notices.flush(SELF, new ShardMessage.Flush(1, SHARD, 1, stage, List.of()), atSecond(0));

        assertThat(sent).hasSize(answers);
    }

    @Test
    void a_member_that_lags_in_a_ring_change_answers_a_final_flush_only_after_a_notice_that_it_defers_meanwhile() {
        Ring target = beginLeaveOfOtherOwners(Phase.READY).latest();
        ShardMessage.Flush flush =
                new ShardMessage.Flush(1, SHARD, target.version(), ShardMessage.Flush.Stage.HINTS, List.of());
        notices.flush(SELF, flush, atSecond(0));
        Message.KeyState own = new Message.KeyState(Key.of("b", "k"), /* digest= */ 0, documentOf(7));
        notices.announceAfterChange(FiveNodes.PARTITION, List.of(own), atSecond(0));
        assertThat(sent).isEmpty();

        cluster = cluster.withView(Views.of(target, cluster.view().liveness()));
        notices.clusterChanged();
        notices.tick(atSecond(1));
        assertThat(sent).singleElement().isInstanceOf(ShardMessage.Changed.class);

        long id = ((ShardMessage.Changed) sent.getFirst()).id();
        requests.replied(
                SHARD.publisher(cluster.view()), new Message.ReplicaPutReply(id, ReplicaStatus.OK), atSecond(1));
        notices.flush(SELF, flush, atSecond(1));
        notices.tick(atSecond(2));
        assertThat(sent).endsWith(new ShardMessage.Flushed(1, SHARD, 0, 1, true));
    }

    @ParameterizedTest
    @CsvSource({"PREPARED, true", "READY, false"})
    void an_incomplete_new_owner_vouches_for_its_notices_only_until_the_ring_change_may_have_ended_elsewhere(
            Phase phase, boolean isComplete) {
        Topology topology = beginLeaveOfOtherOwners(phase);
        IntStream.range(0, topology.settled().partitions())
                .filter(partition -> topology.gains(SELF, partition))
                .forEach(incomplete::add);

        notices.flush(SELF, new ShardMessage.Flush(1, SHARD, topology.latest().version()), atSecond(0));

        assertThat(sent).containsExactly(new ShardMessage.Flushed(1, SHARD, 0, 1, isComplete));
    }

    private Topology beginLeaveOfOtherOwners(Phase phase) {
        Ring ring = cluster.view().ring();
        List<RingMember> staying = Stream.concat(Stream.of(SELF), FiveNodes.OTHERS.stream())
                .map(ring.members()::get)
                .toList();
        Proposal proposal = new Proposal(1, SELF, ring.version(), Claim.change(ring, 3, staying), new TreeSet<>());
        Topology topology = Topologies.of(1, ring, proposal, phase, true, new BitSet());
        cluster = cluster.withView(Views.of(topology, cluster.view().liveness()));
        return topology;
    }

    @Test
    void the_notice_of_a_forgotten_stream_is_dropped() {
        change();
        cluster = cluster.withBuckets(Catalogue.EMPTY.with(BucketProperties.defaults("b", 3)));
        notices.tick(atSecond(0));
        notices.tick(atSecond(1));

        assertThat(sent).isEmpty();
        assertThat(outbox.count()).isZero();
    }

    private void change() {
        outbox.apply(notices.entriesFor(
                new Mutation.SetState(FiveNodes.PARTITION, Key.of("b", "k"), documentOf(7)),
                () -> VersionSet.EMPTY,
                new WriteId(1),
                atSecond(0)));
    }

    private static VersionSet documentOf(long actor) {
        Dot dot = new Dot(actor, 1);
        Action change = Change.patch(Bytes.utf8("{\"increment\":{\"/n\":1}}")).asPatch(Bytes.EMPTY);
        Content content = DocumentState.of(VersionSet.EMPTY)
                .with(List.of(new WritableDocument.Asked(dot, change)), CausalContext.EMPTY, 1, RetryWindow.DEFAULT, 0)
                .content();
        return VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(dot, 1, content));
    }

    private EventContext atSecond(int second) {
        return new EventContext(cluster, new Now(second * 1_000_000_000L, 1), this);
    }

    @Override
    public void send(NodeId to, Message message) {
        sent.add(message);
    }

    @Override
    public long nextId(RequestOrigin origin) {
        return sent.size();
    }

    @Override
    public WriteId persist(List<Mutation> mutations) {
        drops.addAll(mutations);
        outbox.apply(mutations);
        return new WriteId(2);
    }

    @Override
    public void await(WriteId writeId, WriteWaiter waiter) {
        waiter.persisted(writeId, atSecond(0));
    }
}
