package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.WitnessRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Until a node has passed its rollback check, its disk may be an old snapshot, so it is no witness of anything. */
class UncheckedDiskTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final NodeId asker = nodes.ids.getFirst();
    private final NodeId checked = nodes.ids.get(1);
    private final NodeId unchecked = nodes.ids.getLast();
    private final int partition = nodes.ring.partitionOf(KEY);
    private final long ring = nodes.ring.version();
    private final ListRequest.Keys page = new ListRequest.Keys(1, partition, ring, KeyRange.all("b"), 10, true);

    @BeforeEach
    void writeAndRestart() {
        nodes.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        nodes.send(asker, nodes.command(KEY, CausalContext.EMPTY, "v"));
        nodes.setView(unchecked, Views.withUncheckedDisk(nodes.view()));
    }

    @Test
    void an_owner_does_not_vote() {
        assertOnlyCheckedOwner(new VoteRequest.Look(1, KEY, ring, 0), Vote.class, Vote::isGranted);
    }

    @Test
    void an_owner_does_not_call_its_partition_intact() {
        assertOnlyCheckedOwner(
                new IntactRequest(1, partition), IntactReply.class, reply -> reply.status() == ReplicaStatus.OK);
    }

    @Test
    void an_owner_does_not_vouch_for_its_replica() {
        WitnessRequest request = new WitnessRequest(1, partition, nodes.ring.hash());
        // The first request starts the scan.
        ask(checked, request);
        ask(unchecked, request);
        nodes.pass(100);

        assertOnlyCheckedOwner(request, Message.ReplicaPutReply.class, reply -> reply.status() == ReplicaStatus.OK);
    }

    @Test
    void an_owner_decides_no_key_of_a_strong_page() {
        assertOnlyCheckedOwner(
                new ListRequest.Steady(page),
                ListReply.Keys.class,
                reply -> reply.page().keys().getFirst().state() != null);
    }

    @Test
    void an_owner_adds_no_page_to_a_strict_survey() {
        assertOnlyCheckedOwner(
                new ListRequest.Survey(page, List.of(partition)),
                ListReply.Survey.class,
                reply -> reply.pages().containsKey(partition));
    }

    @Test
    void an_owner_does_not_count_for_a_strict_read() {
        assertOnlyCheckedOwner(page, ListReply.Keys.class, reply -> reply.status() == ReplicaStatus.OK);
    }

    private <R> void assertOnlyCheckedOwner(Message request, Class<R> replyType, Predicate<R> vouches) {
        assertThat(replyType.cast(ask(checked, request))).matches(vouches);
        assertThat(replyType.cast(ask(unchecked, request))).matches(vouches.negate());
    }

    private Message ask(NodeId owner, Message request) {
        List<Message> replies = new ArrayList<>();
        nodes.lost = flight -> replies.add(flight.message());
        nodes.deliver(asker, owner, request);
        return replies.getFirst();
    }
}
