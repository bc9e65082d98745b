package dev.gramme.sim.changes;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.message.Shard;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.function.Consumer;

/**
 * Puts the head of a shard back to what it was some seconds before, as the loss of most of its owners would. It does so
 * by a write, so that all other keys keep their guarantees. The reader may be before the lost pages, among them, or
 * waiting after them, and it may sleep until the head has overtaken it.
 */
final class LostHead {
    private static final long STEP_NANOS = 2 * Timeline.SECOND;

    private final SimCluster cluster;
    private final ShardReader reader;
    private final Shard shard;
    private final StreamsShowEveryChange checker;
    private final Randomness random;

    LostHead(SimCluster cluster, ShardReader reader, StreamsShowEveryChange checker, Randomness random) {
        this.cluster = cluster;
        this.reader = reader;
        this.shard = reader.shard();
        this.checker = checker;
        this.random = random.fork("head " + shard.number());
    }

    void begin() {
        long beginNanos = random.chance(0.3) ? 0 : STEP_NANOS;
        cluster.timeline()
                .after(
                        beginNanos,
                        () -> read(shard.head(), earlier -> {
                            if (random.chance(0.7)) {
                                cluster.timeline().after(random.chance(0.5) ? 0 : STEP_NANOS / 2, reader::pause);
                                cluster.timeline().after(4 * STEP_NANOS, reader::resume);
                            }
                            cluster.timeline()
                                    .after(STEP_NANOS, () -> read(shard.head(), present -> goBack(earlier, present)));
                        }));
    }

    private void goBack(Content earlier, Content present) {
        long firstLost = numberOf(earlier) + 1;
        // Otherwise the lost page may not have been copied yet.
        if (numberOf(present) <= firstLost) {
            return;
        }
        checker.headIsLost();
        if (random.chance(0.5)) {
            write(shard.head(), earlier, () -> {});
        } else {
            // Without that copy, only the readers that have seen the lost pages can tell that they existed.
            write(
                    shard.page(firstLost),
                    Content.delete(),
                    () -> write(shard.head(), earlier, () -> checker.excuseWritesSoFar(shard)));
        }
    }

    static long numberOf(Content head) {
        return head.tombstone() ? 0 : new ByteReader(head.value()).varint("a page");
    }

    private void read(Key key, Consumer<Content> then) {
        if (cluster.serving().isEmpty()) {
            return;
        }
        random.pick(cluster.serving()).get(new GetCommand(key, RequestOptions.DEFAULT), outcome -> {
            if (outcome instanceof GetOutcome.Read read) {
                then.accept(read.visible().latestValue() instanceof Version found ? found.content() : Content.delete());
            }
        });
    }

    private void write(Key key, Content content, Runnable then) {
        if (cluster.serving().isEmpty()) {
            cluster.timeline().after(100 * Timeline.MILLI, () -> write(key, content, then));
            return;
        }
        Content named = content.withIdempotencyKey(Bytes.utf8("loss of " + key));
        PutCommand put = new PutCommand(key, CausalContext.EMPTY, 0, named, RequestOptions.DEFAULT);
        random.pick(cluster.serving()).put(put.withMode(Preconditions.NONE), outcome -> {
            if (outcome instanceof PutOutcome.Written) {
                then.run();
            } else {
                cluster.timeline().after(100 * Timeline.MILLI, () -> write(key, content, then));
            }
        });
    }
}
