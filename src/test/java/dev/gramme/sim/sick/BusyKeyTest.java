package dev.gramme.sim.sick;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.AttemptTimes;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The rules against late duplicates must not refuse fresh writes, even if a key's memory is far shorter than the skew.
 */
@Tag("slow")
class BusyKeyTest {
    private static final int WRITES = 1_000;
    private static final int WRITES_PER_SECOND = 4_000;
    private static final long[] AHEAD_MILLIS = {-1_000, 0, 0, 1_000};
    private static final int HEDGE_MILLIS = 10;

    private final LoadedCluster run =
            new LoadedCluster(Long.getLong("sick.seed", 1), AHEAD_MILLIS.length, false, Tampering.NONE);

    @ParameterizedTest
    @EnumSource
    void no_fresh_write_fails_with_clocks_two_seconds_apart(ConflictPolicy policy) {
        for (int i = 0; i < AHEAD_MILLIS.length; i++) {
            run.cluster.nodes().get(i).clock().jump(AHEAD_MILLIS[i]);
        }
        // The first round begins before the nodes can have compared their clocks.
        for (int round = 0; round < 2; round++) {
            assertThat(write(LoadedCluster.key(policy, round)))
                    .as("round %d", round)
                    .isEqualTo(Map.of("dated Written", WRITES / 2, "undated Written", WRITES / 2));
        }
    }

    /** Dates every other write as a client library does, and counts the outcomes. */
    private Map<String, Integer> write(Key key) {
        Timeline timeline = run.cluster.timeline();
        Map<String, Integer> outcomes = new TreeMap<>();
        for (int n = 0; n < WRITES; n++) {
            String kind = n % 2 == 0 ? "undated " : "dated ";
            PutCommand write = commandFor(key);
            run.dice
                    .pick(run.cluster.nodes())
                    .process()
                    .put(
                            n % 2 == 0 ? write : dated(write),
                            outcome -> outcomes.merge(kind + describe(outcome), 1, Integer::sum));
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND / WRITES_PER_SECOND);
        }
        run.pass(RequestOptions.DEFAULT_TIMEOUT_MILLIS);
        return outcomes;
    }

    private PutCommand commandFor(Key key) {
        if (key.bucket().equals(Bucket.streamed(ConflictPolicy.MERGE))) {
            return run.increment(key);
        }
        return key.bucket().equals(Bucket.streamed(ConflictPolicy.SIBLINGS))
                ? run.put(key, "v").withSeen(run.cluster.mergedState(key).context())
                : run.put(key, "v");
    }

    private PutCommand dated(PutCommand write) {
        long nowMillis = run.cluster.nodes().stream()
                .mapToLong(node -> node.now().wallMillis())
                .max()
                .orElseThrow();
        long hedgeMillis = nowMillis + HEDGE_MILLIS;
        return write.withOptions(
                write.options().withAttempt(new AttemptTimes(nowMillis + 1, hedgeMillis, hedgeMillis)));
    }

    private static String describe(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Failed failed
                ? failed.failure().name()
                : outcome.getClass().getSimpleName();
    }
}
