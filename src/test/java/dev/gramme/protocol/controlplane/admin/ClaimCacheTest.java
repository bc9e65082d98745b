package dev.gramme.protocol.controlplane.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.message.cluster.StagedChange;
import org.junit.jupiter.api.Test;

/** The slow part of a plan, its claim, can be computed in advance by another thread. */
class ClaimCacheTest {
    private final ControlCluster cluster = new ControlCluster(5, 3);

    @Test
    void a_plan_uses_a_cached_claim_only_if_it_matches_the_staged_changes() {
        cluster.startAll();
        cluster.run(1_500);
        Process first = cluster.at(1);
        assertNull(first.plane.claimRequest(new ClusterCommand.Plan(), cluster.now()), "nothing is staged");
        leave(first, ControlCluster.node(5));
        ClaimRequest question = first.plane.claimRequest(new ClusterCommand.Plan(), cluster.now());
        assertNotNull(question);
        assertEquals(question.answer(), plan(first));
        Ring another = Claim.change(Claim.first(32, 3, question.members()), question.members());
        first.plane.cacheClaim(question, another);
        assertEquals(another, plan(first), "a plan uses the cached claim");
        leave(first, ControlCluster.node(4));
        ClaimRequest next = first.plane.claimRequest(new ClusterCommand.Commit("00000000"), cluster.now());
        assertNotNull(next);
        assertEquals(next.answer(), plan(first), "the cached claim does not match any more");
    }

    private static void leave(Process process, NodeId node) {
        process.handle(
                new ControlEvent.Administer(1, new ClusterCommand.Stage(StagedChange.Kind.LEAVE, node, 0, null)));
    }

    private static Ring plan(Process process) {
        process.handle(new ControlEvent.Administer(2, new ClusterCommand.Plan()));
        ClusterCommandOutcome answer = process.answer();
        assertNotNull(answer);
        assertNotNull(answer.plan(), answer.refusal());
        return answer.plan().after();
    }
}
