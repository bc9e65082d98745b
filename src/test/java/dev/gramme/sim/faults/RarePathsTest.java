package dev.gramme.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RarePathsTest {
    private static final long FAULT_NANOS = Timeline.SECOND;

    private final Timeline timeline = new Timeline();
    private final List<String> struck = new ArrayList<>();
    private final RarePaths paths = new RarePaths(timeline, new Randomness(1), (node, path) -> {
        struck.add(path);
        return FAULT_NANOS;
    });

    private void takeAllAfter(long nanos) {
        timeline.runUntil(timeline.nowNanos() + nanos);
        for (int pass = 0; pass < 5; pass++) {
            for (MetricEvent path : MetricEvent.values()) {
                paths.observe(new NodeId("n1"), new DataEffect.Observed(path, 1));
            }
        }
    }

    @Test
    void a_path_that_is_taken_from_the_start_gets_no_fault() {
        takeAllAfter(0);
        takeAllAfter(RarePaths.LEARNING_NANOS);

        assertThat(struck).isEmpty();
    }

    @Test
    void later_paths_get_one_fault_each_and_one_at_a_time() {
        takeAllAfter(RarePaths.LEARNING_NANOS);
        takeAllAfter(FAULT_NANOS + RarePaths.PAUSE_NANOS - 1);
        assertThat(struck).hasSize(1);

        takeAllAfter(1);
        assertThat(struck).hasSize(2).doesNotHaveDuplicates();
    }
}
