package dev.gramme.sim.sick;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients draw numbers from one strong key, while short hiccups make its proposer change. */
@Tag("slow")
class HotCounterTest {
    private static final int NUMBERS = 400;
    private static final Preconditions RETURNING = new Preconditions(true, null, null);

    @ParameterizedTest
    @EnumSource(names = {"HUNG_FSYNC", "FROZEN"})
    void every_client_learns_its_own_number(Sickness hiccup) {
        LoadedCluster run = new LoadedCluster(Long.getLong("sick.seed", 1), 4, false, Tampering.NONE);
        Key key = LoadedCluster.key(ConflictPolicy.STRONG, 0);
        NodeId proposer = run.cluster
                .rings()
                .settled()
                .owners(run.cluster.partitionOf(key))
                .getFirst();
        List<String> drawn = new ArrayList<>();

        for (int n = 1; n <= NUMBERS; n++) {
            if (n % 200 == 100) {
                hiccup.afflict(run.cluster.node(proposer), run.cluster, 50);
            }
            run.dice
                    .pick(run.cluster.nodes())
                    .process()
                    .put(run.increment(key).withMode(RETURNING), outcome -> drawn.add(shownBy(outcome)));
            if (n % 10 == 0) {
                // Unlike the increments, reads are hedged, and so make other owners propose.
                run.dice
                        .pick(run.cluster.nodes())
                        .process()
                        .get(new GetCommand(key, RequestOptions.DEFAULT), outcome -> {});
            }
            run.pass(1);
        }
        run.pass(2_000);

        assertThat(run.count(MetricEvent.PROPOSER_RESIGNED) + run.count(MetricEvent.STRONG_OUTBID))
                .isPositive();
        assertThat(IntStream.rangeClosed(1, NUMBERS).filter(n -> !drawn.contains("{\"n\":" + n + "}")))
                .as("the numbers that no client got")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 10, 100", "20, 100, 2000"})
    void no_request_waits_for_an_owner_whose_disk_stalls_again_and_again(
            int meanDelayMillis, int gapMillis, long boundMillis) {
        for (int owner = 0; owner < 3; owner++) {
            assertThat(slowestMillis(owner, meanDelayMillis, gapMillis))
                    .as("owner %d", owner)
                    .isLessThan(boundMillis);
        }
    }

    private static long slowestMillis(int sickOwner, int meanDelayMillis, int gapMillis) {
        LoadedCluster run = new LoadedCluster(Long.getLong("sick.seed", 1), 5, false, Tampering.NONE);
        Timeline timeline = run.cluster.timeline();
        Key key = LoadedCluster.key(ConflictPolicy.STRONG, 0);
        NodeId sick = run.cluster
                .rings()
                .settled()
                .owners(run.cluster.partitionOf(key))
                .get(sickOwner);
        run.cluster.network().distances((from, to) -> run.dice.exponential(1 + meanDelayMillis * Timeline.MILLI));
        LongSummaryStatistics nanos = new LongSummaryStatistics();
        for (int millis = gapMillis; millis < 15_000; millis += gapMillis) {
            if (millis % 3_000 == 0) {
                Sickness.HUNG_FSYNC.afflict(run.cluster.node(sick), run.cluster, 2_700);
            }
            long sentNanos = timeline.nowNanos();
            Consumer<Object> measure = outcome -> nanos.accept(timeline.nowNanos() - sentNanos);
            NodeProcess asked = run.dice.pick(run.cluster.nodes()).process();
            if (run.dice.chance(0.5)) {
                asked.put(run.increment(key), measure::accept);
            } else {
                asked.get(new GetCommand(key, RequestOptions.DEFAULT), measure::accept);
            }
            run.pass(gapMillis);
        }
        run.pass(6_000);
        return nanos.getMax() / Timeline.MILLI;
    }

    private static String shownBy(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Written written && written.returnedValue() != null
                ? written.returnedValue().value().text()
                : outcome.toString();
    }
}
