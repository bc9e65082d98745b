package dev.gramme.sim.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client writes a new key while a restore asks the owners whether they lack it, or stores it. */
@Tag("slow")
class WritesDuringRestoreTest {
    private static final int KEYS = 20;
    private static final RestoreOptions FOREIGN = new RestoreOptions(PurgeFence.HIGHEST, true, false);

    private DrivenCluster target;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void both_the_write_and_the_restored_value_are_kept(long seed) {
        Randomness dice = new Randomness(seed);
        target = new DrivenCluster(dice.fork("target"), millis -> target.advance(millis));
        target.advance(3_000);
        target.settle();
        for (int number = 0; number < KEYS; number++) {
            Key key = Key.of("carts", "k" + number);
            Content value = Content.value(Bytes.utf8("written"), "text/plain");
            Action put = new Action.Put(value.withIdempotencyKey(Bytes.utf8("r" + number)));
            PutCommand command = new PutCommand(key, CausalContext.EMPTY, 0, put, RequestOptions.DEFAULT);
            NodeProcess asked = dice.pick(target.cluster.nodes()).process();
            List<PutOutcome> outcomes = new ArrayList<>();
            long delayNanos = dice.below(5_000) * Timeline.MICRO;
            target.cluster.timeline().after(delayNanos, () -> asked.put(command, outcomes::add));

            Content restored = Content.value(Bytes.utf8("restored"), "text/plain")
                    .withIdempotencyKey(Bytes.utf8("r" + (KEYS + number)));
            VersionSet backedUp =
                    VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(1, 1 + number), 7, restored));
            target.restore(FOREIGN, new Message.KeyState(key, 0, backedUp));
            target.advance(500);
            target.settle();

            assertThat(outcomes).singleElement().isInstanceOf(PutOutcome.Written.class);
            assertThat(target.cluster.mergedState(key).values())
                    .extracting(version -> version.content().value().text())
                    .containsExactlyInAnyOrder("written", "restored");
        }
    }
}
