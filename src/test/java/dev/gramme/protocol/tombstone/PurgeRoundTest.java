package dev.gramme.protocol.tombstone;

import static dev.gramme.protocol.tombstone.PurgeFixture.A;
import static dev.gramme.protocol.tombstone.PurgeFixture.B;
import static dev.gramme.protocol.tombstone.PurgeFixture.C;
import static dev.gramme.protocol.tombstone.PurgeFixture.FOUR_MEMBERS;
import static dev.gramme.protocol.tombstone.PurgeFixture.KEY;
import static dev.gramme.protocol.tombstone.PurgeFixture.P;
import static dev.gramme.protocol.tombstone.PurgeFixture.RING;
import static dev.gramme.protocol.tombstone.PurgeFixture.nonOwner;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The steps of one round. */
class PurgeRoundTest {
    private static final List<NodeId> OWNERS = List.of(A, B, C);

    private static PurgeRound round(Ring ring) {
        return new PurgeRound(
                1, P, Views.of(ring, new TreeMap<>()), List.of(new KeyDigest(KEY, 3)), 0, false, PurgeFence.NONE, null);
    }

    @Test
    void no_owner_is_asked_to_promise_before_every_member_has_answered() {
        PurgeRound round = round(FOUR_MEMBERS);
        for (NodeId owner : FOUR_MEMBERS.owners(P)) {
            round.replied(
                    owner, new PurgeReply.Keys(1, ReplicaStatus.OK, PurgeFence.NONE, PurgeFence.NONE, 1, List.of(0)));
        }
        assertEquals(PurgeRound.Step.CONFIRMING, round.step());

        round.replied(
                nonOwner(),
                new PurgeReply.Keys(1, ReplicaStatus.NOT_OWNER, PurgeFence.NONE, PurgeFence.NONE, 0, List.of()));

        assertEquals(PurgeRound.Step.OWNERS_PROMISING, round.step());
    }

    @Test
    void a_late_reply_to_an_earlier_step_does_not_end_a_later_one() {
        PurgeRound round = round(RING);
        List<PurgeRequest> requests = new ArrayList<>();
        for (NodeId owner : OWNERS) {
            round.replied(
                    owner, new PurgeReply.Keys(1, ReplicaStatus.OK, PurgeFence.NONE, PurgeFence.NONE, 1, List.of(0)));
        }
        round.send((member, request) -> requests.add(request));
        PurgeFence fence = ((PurgeRequest.Raise) requests.getFirst()).fence();
        PurgeReply.Done promised = new PurgeReply.Done(1, ReplicaStatus.OK, fence, false);
        OWNERS.forEach(owner -> round.replied(owner, promised));
        assertEquals(PurgeRound.Step.COMMITTING, round.step());

        OWNERS.forEach(owner -> round.replied(owner, promised));
        assertEquals(PurgeRound.Step.COMMITTING, round.step());

        PurgeReply.Done committed = new PurgeReply.Done(1, ReplicaStatus.OK, fence, true);
        OWNERS.forEach(owner -> round.replied(owner, committed));
        assertEquals(PurgeRound.Step.COMMITTED, round.step());
    }
}
