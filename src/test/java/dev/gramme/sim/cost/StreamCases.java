package dev.gramme.sim.cost;

import static dev.gramme.sim.cost.HeavyClient.MEGABYTE;

import dev.gramme.http.BodyMemory;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.message.Shard;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** Change streams with large values, and with a busy key. */
final class StreamCases {
    private static final int CATCH_UP_SECONDS = 10;

    private StreamCases() {}

    private static HeavyClient withHistory(CostSimulation run) {
        return new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.STRONG).withStream(new ChangeStream(true, 1, 0)));
    }

    private static void awaitPublished(CostSimulation run) {
        run.await("the publishing", () -> isPublished(run));
    }

    private static boolean isPublished(CostSimulation run) {
        return run.cluster.nodes().stream()
                .allMatch(node -> node.disk().visible().pendingUpdateCount() == 0);
    }

    static void oneBusyKey(CostSimulation run) {
        HeavyClient client = withHistory(run);
        run.measureFromHere();
        client.write(320, 16, number -> client.put(client.key(0), client.value(20_000)));
    }

    /** Clients write new keys as fast as they can, which is several times as fast as a publisher. */
    static void overload(CostSimulation run) {
        HeavyClient client = withHistory(run);
        run.measureFromHere();
        client.write(600, 16, number -> client.put(client.key(number), client.value(40_000)));
        run.await("the publishing", CATCH_UP_SECONDS, () -> isPublished(run));
    }

    /** The deleted values count as volume, because the history has to carry them. */
    static void deletes(CostSimulation run) {
        HeavyClient client = withHistory(run);
        client.write(100, 4, number -> client.put(client.key(number), client.value(number % 4 == 0 ? 400_000 : 100)));
        awaitPublished(run);
        run.measureFromHere();
        run.addVolume(25 * 400_000);
        client.write(100, 100, number -> client.put(client.key(number), Content.delete()));
    }

    /** The same in one transaction, whose own status is small. */
    static void transactionOverLargeValues(CostSimulation run) {
        HeavyClient client = withHistory(run);
        int keys = 40;
        client.write(keys, 4, number -> client.put(client.key(number), client.value(400_000)));
        awaitPublished(run);
        run.measureFromHere();
        run.addVolume(keys * 400_000);
        List<PutCommand> deletes = IntStream.range(0, keys)
                .mapToObj(number -> client.put(client.key(number), Content.delete()))
                .toList();
        client.run(1, 1, (number, ended) -> client.transact(run.first(), deletes, outcome -> ended.accept(true)));
        awaitPublished(run);
    }

    /** The first pages of a stream of keys in which many large values follow some small ones. */
    static void reader(CostSimulation run) {
        BucketProperties bucket =
                HeavyClient.bucket(ConflictPolicy.LAST_WRITE_WINS).withStream(new ChangeStream(false, 1, 0));
        HeavyClient client = new HeavyClient(run, bucket);
        client.write(88, 1, number -> client.put(client.key(number), client.value(number < 8 ? 100 : MEGABYTE)));
        awaitPublished(run);
        run.measureFromHere();
        Shard shard = new Shard(
                bucket.bucket(),
                run.first().buckets().get(bucket.bucket()).stream().id(),
                0);
        BodyMemory memory = new BodyMemory(32 << 20);
        AtomicReference<Position> position = new AtomicReference<>(Position.first(shard));
        client.run(12, 1, (number, succeeded) -> {
            BodyMemory.Share share = memory.open();
            ChangeStreams.Query query =
                    new ChangeStreams.Query(position.get(), ChangeStreams.MAX_LIMIT, 0, true, share.forStream());
            client.process().streams().read(query, outcome -> {
                client.received(outcome);
                share.release();
                if (outcome instanceof ChangesOutcome.Found found) {
                    position.set(found.next());
                }
                succeeded.accept(outcome instanceof ChangesOutcome.Found);
            });
        });
    }
}
