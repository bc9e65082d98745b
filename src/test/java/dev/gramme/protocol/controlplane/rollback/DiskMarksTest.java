package dev.gramme.protocol.controlplane.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlSettings;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.membership.Timings;
import dev.gramme.protocol.message.DiskMark;
import dev.gramme.protocol.message.MemberDescriptor;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.TransitionProgress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A mark is the only proof of a rollback, so none is discarded while it may still be needed. */
class DiskMarksTest {
    private static final SavedMarks FIRST_RUN = SavedMarks.NONE.withNextMark(1);

    @Test
    void a_witness_gets_a_newer_mark_only_if_the_disk_accounts_for_its_old_one() {
        SavedMarks secondRun = FIRST_RUN.withNextMark(2);
        MarkWitness witness = new MarkWitness();
        witness.heard(new Message.DiskMarks(9, 3, DiskMark.NONE, secondRun.latestOf(2), true, true));

        assertThat(witness.markToTell(FIRST_RUN.withNextMark(3), 3)).isEqualTo(DiskMark.NONE);
        assertThat(witness.markToTell(secondRun.withNextMark(3), 3).bootId()).isEqualTo(3);
    }

    @Test
    void a_disk_accounts_for_its_last_256_runs() {
        SavedMarks marks = FIRST_RUN;
        for (int bootId = 2; bootId <= 256; bootId++) {
            marks = marks.withNextMark(bootId);
        }

        assertThat(marks.accountsFor(FIRST_RUN.latestOf(1))).isTrue();
        assertThat(marks.withNextMark(257).accountsFor(FIRST_RUN.latestOf(1))).isFalse();
    }

    @Test
    void the_mark_of_a_joining_node_is_kept() {
        TransitionCluster four = TransitionCluster.of(4, 3);
        Topology joining = Topologies.of(1, four.settled, four.propose(four.nodes.ids), null, false, new BitSet());

        assertThat(remembered(four.id(4), joining)).isEqualTo(FIRST_RUN.latestOf(1));
        assertThat(remembered(four.id(4), Topologies.settled(four.settled))).isEqualTo(DiskMark.NONE);
    }

    /** Starts a member that has saved a mark of {@code node}, and asks it for that mark. */
    private static DiskMark remembered(NodeId node, Topology topology) {
        NodeId self = topology.settled().memberIds().first();
        ControlSettings settings = new ControlSettings(
                self, 1, "test", 8, 3, "z", 100, "b", "h", "test", 1, Timings.DEFAULT, null, new TreeMap<>());
        MemberDescriptor record = new MemberDescriptor(
                self,
                1,
                1,
                MemberDescriptor.Standing.SERVING,
                "b",
                "h",
                "z",
                100,
                true,
                MessageCodec.FORMAT,
                "test",
                0,
                TransitionProgress.NONE);
        List<ControlEffect> effects = new ArrayList<>();
        new RollbackCheck(
                        settings,
                        SavedMarks.NONE.with(node, FIRST_RUN.latestOf(1), MessageCodec.FORMAT),
                        false,
                        topology)
                .received(
                        node,
                        new Message.DiskMarks(2, 1, DiskMark.NONE, DiskMark.NONE, false, false),
                        new Swim(record, Timings.DEFAULT, 1, null, 0),
                        effects);
        return ((Message.DiskMarks) ((ControlEffect.Send) effects.getFirst()).message()).remembered();
    }
}
