package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client asks the proposer of a strong key, whose disk takes writes but can't read the key. */
class UnreadableProposerTest {
    private static final Key KEY = Key.of("accounts", "ann");

    private final MiniCluster cluster = new MiniCluster(3, 3);
    private final NodeId proposer = cluster.owners(KEY).getFirst();

    @BeforeEach
    void breakDisk() {
        cluster.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        cluster.put(proposer, KEY, CausalContext.EMPTY, "first");
        cluster.disks.get(proposer).broken = true;
    }

    @Test
    void another_owner_carries_out_a_write() {
        PutOutcome outcome = cluster.put(proposer, cluster.command(KEY, CausalContext.EMPTY, "second"));

        assertThat(outcome).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void another_owner_answers_a_read() {
        assertThat(MiniCluster.texts(cluster.get(proposer, KEY).versions())).containsExactly("first");
    }
}
