package dev.gramme.sim.cost;

import static dev.gramme.sim.cost.HeavyClient.MEGABYTE;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.coordinator.BundleSizes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Plain requests at their limits. */
final class RequestCases {
    private RequestCases() {}

    static void largeValues(CostSimulation run, ConflictPolicy policy) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(policy));
        run.measureFromHere();
        client.fill(24, MEGABYTE);
    }

    static void largeReads(CostSimulation run, ConflictPolicy policy) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(policy));
        client.fill(24, MEGABYTE);
        run.measureFromHere();
        client.read(24, 16);
    }

    /** A write sends all siblings so far to an owner that lacks the base of its delta. */
    static void siblings(CostSimulation run) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.SIBLINGS));
        run.measureFromHere();
        client.write(8, 8, number -> client.put(client.key(number % 2), client.value(1_000_000)));
    }

    static void documents(CostSimulation run) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.MERGE));
        run.measureFromHere();
        client.write(
                8,
                8,
                number -> new PutCommand(
                        client.key(number),
                        CausalContext.EMPTY,
                        0,
                        Change.mergePatch(client.value(1_000_000).value()).asPatch(client.newName()),
                        RequestOptions.DEFAULT));
    }

    /** The largest batch of one key's records, sent once. */
    static void records(CostSimulation run) {
        BucketProperties bucket =
                HeavyClient.bucket(ConflictPolicy.LAST_WRITE_WINS).withRecords();
        HeavyClient client = new HeavyClient(run, bucket);
        run.measureFromHere();
        SequencedMap<PutCommand, Consumer<PutOutcome>> puts = new LinkedHashMap<>();
        List<PutOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            puts.put(client.put(run.cluster.record(bucket.bucket(), "k", "r" + i), client.value(8_000)), outcomes::add);
        }
        puts.keySet().forEach(put -> run.addVolume(HeavyClient.sizeOf(put)));
        client.process().putTogether(puts);
        run.await("the batch", () -> outcomes.size() == puts.size());
    }

    /** A batch of small puts to records with large siblings. Those of the accepted puts count as volume. */
    static void recordsWithSiblings(CostSimulation run) {
        BucketProperties bucket = HeavyClient.bucket(ConflictPolicy.SIBLINGS).withRecords();
        HeavyClient client = new HeavyClient(run, bucket);
        List<Key> records = IntStream.range(0, 72)
                .mapToObj(i -> run.cluster.record(bucket.bucket(), "k", "r" + i))
                .toList();
        client.write(records.size(), 4, i -> client.put(records.get(i), client.value(MEGABYTE)));
        run.measureFromHere();
        run.addVolume(BundleSizes.MAX_BYTES);
        SequencedMap<PutCommand, Consumer<PutOutcome>> puts = new LinkedHashMap<>();
        List<PutOutcome> outcomes = new ArrayList<>();
        records.forEach(record -> puts.put(client.put(record, client.value(20)), outcomes::add));
        client.process().putTogether(puts);
        run.await("the batch", () -> outcomes.size() == puts.size());
    }

    /** The first page of each partition, with values. */
    static void listings(CostSimulation run) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.LAST_WRITE_WINS));
        client.fill(48, MEGABYTE);
        run.measureFromHere();
        KeyRange all = KeyRange.all(client.key(0).bucket());
        client.run(
                run.cluster.partitions(),
                2,
                (partition, succeeded) -> client.process()
                        .list(new ListCommand.Keys(partition, all, 1_000, true, RequestOptions.DEFAULT), outcome -> {
                            client.received(outcome);
                            succeeded.accept(outcome instanceof ListOutcome.Keys);
                        }));
    }
}
