package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class PollTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final Key KEY = Key.of("bucket", "key");
    private static final Ballot BALLOT = new Ballot(1, 7, 0);
    private static final VoteRequest PREPARE = new VoteRequest.Prepare(1, KEY, 1, BALLOT, 0, 0);
    private static final VoteRequest ACCEPT = new VoteRequest.Accept(1, KEY, 1, VersionSet.EMPTY);

    @Test
    void an_answer_without_the_acceptance_of_a_majority_violates_an_invariant() {
        granted(ACCEPT, A, B).checkDecided();
        assertThatIllegalStateException()
                .isThrownBy(() -> granted(ACCEPT, A, A).checkDecided())
                .withMessageContaining("a majority accepts");
        assertThatIllegalStateException()
                .isThrownBy(() -> granted(PREPARE, A, B).checkDecided())
                .withMessageContaining("ends with an Accept");
    }

    private static Poll granted(VoteRequest request, NodeId... voters) {
        Majority majority = new Majority(Topologies.settled(Ring.empty(8, 3)), 0, List.of(List.of(A, B, C)));
        Poll poll = new Poll(majority, request, BALLOT, A, VersionSet.EMPTY);
        for (NodeId voter : voters) {
            poll.add(voter, new Vote(1, ReplicaStatus.OK, true, BALLOT, true, VersionSet.EMPTY));
        }
        return poll;
    }
}
