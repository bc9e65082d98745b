package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketDrop.Phase;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One name is dropped twice. Reports about the first drop must not advance the second. */
class SecondDropTest {
    private static final long FIRST_TIME = 1L << 20;
    private static final long SECOND_TIME = 1L << 21;

    private final Ring ring = FiveNodes.without().view().ring();
    private final NodeId self = ring.memberIds().first();
    private final BucketRegistry buckets = new BucketRegistry(() -> 3, () -> ClusterVersion.V1_0, new TreeMap<>());
    private final List<ControlEffect> effects = new ArrayList<>();

    @Test
    void confirmations_of_the_first_drop_do_not_let_the_second_remove_data() {
        hearOfDrop(FIRST_TIME, Phase.ANNOUNCED);
        assertThat(advance()).isEqualTo(Phase.ANNOUNCED);
        saveOnAllMembers();

        hearOfDrop(SECOND_TIME, Phase.ANNOUNCED);
        assertThat(advance()).isEqualTo(Phase.ANNOUNCED);

        saveOnAllMembers();
        assertThat(advance()).isEqualTo(Phase.SWEEPING);
    }

    @Test
    void partitions_that_were_fenced_for_the_first_drop_are_not_fenced_for_the_second() {
        List<Integer> all = IntStream.range(0, ring.partitions()).boxed().toList();
        hearOfDrop(FIRST_TIME, Phase.FENCING);
        hearOfDrop(SECOND_TIME, Phase.FENCING);

        buckets.fenced(new ControlEvent.DropFenced("b", FIRST_TIME, all), effects);
        assertThat(advance()).isEqualTo(Phase.FENCING);

        buckets.fenced(new ControlEvent.DropFenced("b", SECOND_TIME, all), effects);
        assertThat(advance()).isEqualTo(Phase.EMPTY);
    }

    private void hearOfDrop(long time, Phase phase) {
        BucketDrop drop = new BucketDrop(time, time == FIRST_TIME ? 1 : 2, phase, new TreeSet<>());
        BucketProperties dropped =
                drop.in(BucketProperties.builder("b").time(time).build());
        buckets.merge(new Message.CataloguePage(List.of(dropped)), new Now(0, 1_000), effects);
    }

    private void saveOnAllMembers() {
        BucketAcknowledgements acknowledgements = buckets.acknowledgements();
        acknowledgements.writeEnded(new ControlEvent.BucketsSaved(acknowledgements.version(), true), 0, effects);
        ring.memberIds().forEach(acknowledgements::confirmedBy);
    }

    private Phase advance() {
        buckets.advanceDrops(self, Topologies.settled(ring), (to, sequence) -> {}, 0, effects);
        BucketProperties bucket = buckets.table().catalogue().get("b");
        return Objects.requireNonNull(bucket.drop()).phase();
    }
}
