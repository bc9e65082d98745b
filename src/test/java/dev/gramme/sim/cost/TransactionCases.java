package dev.gramme.sim.cost;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.transaction.Transaction;
import java.util.List;
import java.util.stream.IntStream;

/** Transactions at their limits. Each is sent once and may fail, but must leave its keys free. */
final class TransactionCases {
    private TransactionCases() {}

    private static List<PutCommand> writes(HeavyClient client, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> client.put(client.key(i), client.value(400_000)))
                .toList();
    }

    static void largeWrites(CostSimulation run, int count) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.STRONG));
        run.measureFromHere();
        client.run(
                1,
                1,
                (number, ended) -> client.transact(run.first(), writes(client, count), outcome -> ended.accept(true)));
    }

    /** The coordinator crashes as soon as two owners have stored its decision. */
    static void recovery(CostSimulation run) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.STRONG));
        run.measureFromHere();
        client.transact(run.last(), writes(client, 20), outcome -> {});
        run.await(
                "the commit",
                () -> run.cluster.metricEvents().getOrDefault(MetricEvent.TRANSACTION_COMMIT_STORED, 0L) >= 2);
        run.last().crash();
        run.pass(1_000);
        run.last().start();
    }

    static void largeOldValues(CostSimulation run) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.STRONG));
        client.fill(Transaction.MAX_OPERATIONS, 1_000_000);
        run.measureFromHere();
        List<PutCommand> deletes = IntStream.range(0, Transaction.MAX_OPERATIONS)
                .mapToObj(i -> client.put(client.key(i), Content.delete()))
                .toList();
        client.run(1, 1, (number, ended) -> client.transact(run.first(), deletes, outcome -> ended.accept(true)));
    }

    static void oneHotKey(CostSimulation run) {
        HeavyClient client = new HeavyClient(run, HeavyClient.bucket(ConflictPolicy.STRONG));
        run.measureFromHere();
        client.run(
                600,
                600,
                (number, ended) -> client.transact(
                        run.first(),
                        List.of(client.put(client.key(0), client.value(100))),
                        outcome -> ended.accept(true)));
    }
}
