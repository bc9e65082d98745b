package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnorderedWritesTest {
    private static final Key KEY = Key.of("b", "a/ü");
    private static final Dot DOT = new Dot(77, 1);
    private static final long STRONG_SINCE = 1_000;
    private static final Content UNORDERED = Content.value(Bytes.utf8("stray"), "text/plain");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId first = three.owners(KEY).getFirst();
    private final NodeId last = three.owners(KEY).getLast();

    @BeforeEach
    void the_bucket_is_strong() {
        three.bucket(BucketProperties.builder("b")
                .policy(ConflictPolicy.STRONG)
                .time(STRONG_SINCE)
                .build());
    }

    private void holds(NodeId owner, Content content, long time) {
        three.disks
                .get(owner)
                .apply(new Mutation.SetState(
                        three.ring.partitionOf(KEY), KEY, Register.alone(new Version(DOT, time, content))));
    }

    private List<Content> copies() {
        three.pass(3_000);
        return three.get(first, UnorderedWrites.keyOfCopy(KEY, DOT, three.ring)).visible().values().stream()
                .map(Version::content)
                .toList();
    }

    @Test
    void an_unordered_write_that_loses_is_saved_with_its_key() {
        holds(last, UNORDERED, STRONG_SINCE + 1);
        three.put(first, KEY, CausalContext.EMPTY, "agreed");

        assertThat(MiniCluster.texts(three.held(last, KEY))).containsExactly("agreed");
        assertThat(copies()).singleElement().satisfies(copy -> {
            assertThat(copy.value()).isEqualTo(UNORDERED.value());
            assertThat(copy.metadata()).containsEntry(UnorderedWrites.ORIGIN, "b/a%2F%C3%BC");
        });
    }

    @Test
    void an_unordered_write_survives_an_adoption_that_loses_against_a_rival() {
        holds(first, UNORDERED, STRONG_SINCE + 1);
        three.lost = flight -> flight.message() instanceof VoteRequest.Accept;
        three.send(first, new GetCommand(KEY, RequestOptions.DEFAULT.withTimeoutMillis(50)));
        three.pass(100);
        assertThat(Register.isProposed(three.held(first, KEY))).isTrue();
        three.lost = flight -> false;
        three.down(first);
        three.put(last, KEY, CausalContext.EMPTY, "agreed");
        three.heal();

        assertThat(copies()).extracting(Content::value).containsExactly(UNORDERED.value());
    }

    @Test
    void a_sole_owner_keeps_the_copy_if_a_change_to_more_owners_is_cancelled() {
        MiniCluster nodes = new MiniCluster(3, 1);
        nodes.bucket("b", ConflictPolicy.STRONG);
        NodeId owner = nodes.owners(KEY).getFirst();
        VersionSet unordered = Register.alone(new Version(DOT, STRONG_SINCE, UNORDERED));
        nodes.disks.get(owner).apply(new Mutation.SetState(nodes.ring.partitionOf(KEY), KEY, unordered));
        TransitionCluster ring = new TransitionCluster(nodes);
        ring.proposeReplicas(3);
        ring.setPhaseOfAll(Phase.PREPARED, false);
        nodes.put(owner, KEY, CausalContext.EMPTY, "agreed");
        nodes.sleep(3_000);

        ring.proposal = null;
        ring.setPhaseOfAll(null, false);
        nodes.sleep(3_000);

        assertThat(MiniCluster.texts(nodes.held(owner, UnorderedWrites.keyOfCopy(KEY, DOT, nodes.ring))))
                .containsExactly("stray");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_unordered_write_that_only_a_hint_has_survives_a_hint_of_the_agreed_state(boolean arrivesFirst) {
        MiniCluster four = new MiniCluster(4, 3);
        four.bucket("b", ConflictPolicy.STRONG);
        NodeId owner = four.owners(KEY).getFirst();
        four.put(owner, KEY, CausalContext.EMPTY, "agreed");
        VersionSet unordered = Register.alone(new Version(DOT, STRONG_SINCE, UNORDERED));
        List<VersionSet> states = List.of(unordered, four.held(owner, KEY));
        four.down(owner);

        long handover = (long) RequestOrigin.BACKGROUND.ordinal() << 44;
        for (VersionSet state : arrivesFirst ? states : states.reversed()) {
            Message hint = new Message.ReplicaPut(handover++, KEY, state, owner, PurgeFence.NONE);
            four.deliver(four.owners(KEY).getLast(), four.nonOwner(KEY), hint);
        }
        four.heal();
        four.sleep(5_000);

        assertThat(MiniCluster.texts(four.held(owner, KEY))).containsExactly("agreed");
        Key copy = UnorderedWrites.keyOfCopy(KEY, DOT, four.ring);
        assertThat(MiniCluster.texts(four.get(owner, copy).visible())).containsExactly("stray");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_unordered_delete_that_only_a_hint_has_survives_a_hint_of_the_agreed_state(boolean arrivesFirst) {
        MiniCluster four = new MiniCluster(4, 3);
        four.bucket("b", ConflictPolicy.STRONG);
        NodeId owner = four.owners(KEY).getFirst();
        four.put(owner, KEY, CausalContext.EMPTY, "agreed");
        VersionSet unordered = Register.alone(new Version(DOT, STRONG_SINCE, Content.delete()));
        List<VersionSet> states = List.of(unordered, four.held(owner, KEY));
        four.down(owner);

        long handover = (long) RequestOrigin.BACKGROUND.ordinal() << 44;
        for (VersionSet state : arrivesFirst ? states : states.reversed()) {
            Message hint = new Message.ReplicaPut(handover++, KEY, state, owner, PurgeFence.NONE);
            four.deliver(four.owners(KEY).getLast(), four.nonOwner(KEY), hint);
        }
        four.heal();
        four.sleep(5_000);

        assertThat(MiniCluster.texts(four.held(owner, KEY))).containsExactly("agreed");
        Key copy = UnorderedWrites.keyOfCopy(KEY, DOT, four.ring);
        assertThat(four.get(owner, copy).visible().values())
                .singleElement()
                .matches(saved -> saved.content().metadata().containsKey(UnorderedWrites.DELETED));
    }

    @Test
    void an_unordered_delete_that_loses_is_saved() {
        holds(last, Content.delete(), STRONG_SINCE + 1);
        three.put(first, KEY, CausalContext.EMPTY, "agreed");

        assertThat(copies().getFirst().metadata()).containsKey(UnorderedWrites.DELETED);
    }

    @Test
    void a_delete_that_has_emptied_the_bucket_is_no_unordered_write() {
        holds(last, Content.delete(), STRONG_SINCE - 1);
        three.put(first, KEY, CausalContext.EMPTY, "agreed");

        assertThat(copies()).isEmpty();
    }

    /** The last owner is down while the others delete {@link #DOT} and then agree on two values. */
    private void agreeAfterDelete() {
        three.down(last);
        VersionSet deleted =
                VersionSet.EMPTY.put(CausalContext.of(DOT), new Version(new Dot(78, 1), 2, Content.delete()));
        for (NodeId owner : three.owners(KEY).subList(0, 2)) {
            three.disks.get(owner).apply(new Mutation.SetState(three.ring.partitionOf(KEY), KEY, deleted));
        }
        three.put(first, KEY, CausalContext.EMPTY, "first");
        three.put(first, KEY, CausalContext.EMPTY, "second");
    }

    @Test
    void a_deleted_value_that_a_member_brings_back_is_not_saved() {
        holds(last, UNORDERED, 1);
        VersionSet old = three.held(last, KEY);
        agreeAfterDelete();
        three.heal();

        long repair = (long) RequestOrigin.BACKGROUND.ordinal() << 44;
        three.deliver(last, first, new Message.ReplicaPut(repair, KEY, old, null, PurgeFence.NONE));
        three.put(last, KEY, CausalContext.EMPTY, "third");

        assertThat(MiniCluster.texts(three.held(last, KEY))).containsExactly("third");
        assertThat(three.count(MetricEvent.STRAY_WRITE_SAVED)).isZero();
    }

    @Test
    void a_write_that_the_delete_has_missed_is_saved_however_old_it_is() {
        VersionSet missed = Register.alone(new Version(new Dot(DOT.actor(), 2), 1, UNORDERED));
        three.disks.get(last).apply(new Mutation.SetState(three.ring.partitionOf(KEY), KEY, missed));
        agreeAfterDelete();
        three.heal();

        three.put(first, KEY, CausalContext.EMPTY, "third");

        assertThat(three.count(MetricEvent.STRAY_WRITE_SAVED)).isPositive();
    }

    @Test
    void a_key_without_a_pre_consensus_history_stores_nothing_more() {
        three.put(first, KEY, CausalContext.EMPTY, "first");
        three.put(first, KEY, CausalContext.EMPTY, "second");

        assertThat(Register.of(three.held(first, KEY)).hasPreConsensusHistory()).isFalse();
    }

    @Test
    void messages_and_backups_carry_the_pre_consensus_history() {
        agreeAfterDelete();
        VersionSet state = three.held(first, KEY);
        List<Message.KeyState> entries = List.of(new Message.KeyState(KEY, StateDigest.of(state), state));
        KeyPage listed = new KeyPage(List.of(new KeyPage.ListedKey(KEY.fullName(), true, 1, state)), null);
        BackupPage page = new BackupPage(true, entries, true);

        assertThat(BackupPage.decode(page.encode())).isEqualTo(page);
        for (Message message : List.of(
                new VoteRequest.Accept(1, KEY, 1, state),
                new Vote(1, ReplicaStatus.OK, true, Ballot.NONE, false, state),
                new ListReply.Keys(1, ReplicaStatus.OK, listed, PurgeFence.NONE),
                new Message.StatesPage(1, ReplicaStatus.OK, entries, true))) {
            assertThat(MessageCodec.decode(MessageCodec.encode(message))).isEqualTo(message);
        }
    }
}
