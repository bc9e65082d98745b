package dev.gramme.runtime.loops;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.transaction.Sweep;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.protocol.transaction.Transactions;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.traffic.RequestTrace;
import dev.gramme.runtime.traffic.Target;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TransactionCoordinator} bean. It gives {@link Transactions} the clock and the network, and runs all calls
 * to it one at a time on a {@link LoopClient}. The sweep reports abandoned locks here as overdue, so that their
 * transaction is finished or aborted.
 */
public final class TransactionLoop implements TransactionCoordinator {
    private final LoopEnvironment environment;
    private final DataLoops loops;
    private final LoopClient client;
    private final Transactions transactions;
    private volatile @Nullable Long unfinishedNanos;

    public TransactionLoop(NodeId self, DataLoops loops, LoopEnvironment environment, Vertx vertx) {
        this.environment = environment;
        this.loops = loops;
        this.client = new LoopClient(loops, vertx, environment.stopOnFailureOf("a transaction"));
        this.transactions = new Transactions(
                self,
                new SecureRandom().nextLong(),
                client,
                new ThisNode(),
                Runtime.getRuntime().maxMemory());
    }

    @Override
    public Uni<Transaction.Outcome> run(Transaction transaction) {
        return LoopRequest.ask(done -> {
            if (RequestTrace.of(Vertx.currentContext()) instanceof RequestTrace trace) {
                runTraced(transaction, trace, done);
            } else {
                client.run(() -> transactions.run(transaction, environment.buckets(), done));
            }
        });
    }

    private void runTraced(Transaction transaction, RequestTrace trace, Consumer<Transaction.Outcome> done) {
        long askedNanos = System.nanoTime();
        transaction.operations().stream()
                .findFirst()
                .map(first -> Target.of(first.key()))
                .ifPresent(target -> trace.uses(target, environment.traffic(), askedNanos));
        TracedTransaction traced = new TracedTransaction(client, loops, trace, askedNanos);
        client.run(() -> transactions.run(transaction, environment.buckets(), traced, outcome -> {
            traced.leftQueue();
            done.accept(outcome);
        }));
    }

    /** Notes that this node has just seen a transaction that may have written only some of its values. */
    public void noteUnfinished() {
        unfinishedNanos = System.nanoTime();
    }

    /**
     * Returns a lower bound on the time since a transaction was last only partly written here; null if none ever was. A
     * backup uses it to warn that it may hold a part of one.
     */
    public @Nullable Long millisSinceUnfinished() {
        Long nanos = unfinishedNanos;
        // The transaction may have stayed unfinished for this long after the note. Any longer, and the sweep would have
        // reported it again.
        long reportedMillis = Sweep.timeoutMillis(environment.view().sites(), Knobs.USUAL) * 3 / 2;
        return nanos == null ? null : Math.max(0, (System.nanoTime() - nanos) / 1_000_000 - reportedMillis);
    }

    /**
     * Pauses or resumes writing transactions, as this step of a consistent backup's snapshot requires. Returns whether
     * one is still running.
     */
    public Uni<Boolean> apply(SnapshotStep step, long snapshot) {
        return LoopRequest.ask(done -> client.run(() -> done.accept(step.applyTo(transactions, snapshot))));
    }

    void settle(DataEffect.Overdue overdue) {
        noteUnfinished();
        client.run(() -> transactions.settle(overdue.key(), overdue.lock()));
    }

    void received(NodeId from, TransactionMessage message) {
        client.run(() -> transactions.received(from, message));
    }

    private final class ThisNode implements Transactions.Node {
        @Override
        public Catalogue buckets() {
            return environment.buckets();
        }

        @Override
        public ClusterView view() {
            return environment.view();
        }

        @Override
        public Now now() {
            return environment.now();
        }

        @Override
        public void send(NodeId to, TransactionMessage message) {
            environment.bridge().send(to, message);
        }

        @Override
        public void count(MetricEvent event) {
            environment.observed(event, 1);
        }
    }
}
