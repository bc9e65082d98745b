package dev.gramme.runtime.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.runtime.metrics.NodeMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests what the doctor and the metrics say about erasure. */
class ErasureTextTest {
    @Test
    void the_doctor_warns_before_the_deadline_with_each_hold_and_remedy() {
        assertThat(ErasureText.problem(ErasureStatuses.after(6, ErasureStatuses.QUARANTINE)))
                .isEmpty();

        assertThat(ErasureText.problem(
                        ErasureStatuses.after(6.5, ErasureStatuses.QUARANTINE, ErasureStatuses.TOMBSTONES)))
                .contains("the deadline for erasing deleted data is 2027-03-08T09:12:40Z; n2 has files in quarantine/;"
                        + " deleted or expired keys wait for their purge since 2027-03-01T09:12:40Z. Restore what you"
                        + " need from those files, and delete them. `gramme erase` runs a round now, and says what"
                        + " must still wait. If that is too long, raise `--erase-after`.");
    }

    @Test
    void the_metrics_follow_the_status_and_show_no_watermark_that_a_restored_disk_could_disprove() {
        MeterRegistry registry = new SimpleMeterRegistry();
        AtomicReference<ErasureStatus> status = new AtomicReference<>(ErasureStatuses.after(1));
        ErasureLoop.register(new NodeMetrics(registry), status::get, () -> 4_096);
        assertEquals(List.of(1_803_892_360.5, 0.0, 4_096.0), valuesIn(registry));

        status.set(ErasureStatuses.after(6.5));
        assertEquals(List.of(1_803_892_360.5, 1.0, 4_096.0), valuesIn(registry));

        status.set(ErasureStatuses.of(1, /* isCurrent= */ false, 0));
        assertEquals(List.of(0.0, 0.0, 4_096.0), valuesIn(registry));
    }

    private static List<Double> valuesIn(MeterRegistry registry) {
        return List.of(
                registry.get("gramme.erasure.watermark.seconds").gauge().value(),
                registry.get("gramme.erasure.late").gauge().value(),
                registry.get("gramme.erasure.rewritten.bytes").functionCounter().count());
    }
}
