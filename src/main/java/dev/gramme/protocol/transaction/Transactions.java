package dev.gramme.protocol.transaction;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.TransactionMessage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The entry point for transactions at one node. It creates a {@link TransactionJob} for each request, passes overdue
 * locks to the {@link Recoveries}, and drives their timers and those of the {@link TransactionQueue} and the
 * {@link Heartbeats}. Not thread-safe.
 */
public final class Transactions {
    /** The most transactions at a node, whether they wait, run, or finish their work after the answer. */
    static final int MAX_JOBS = 1_024;

    /** The budget for the values that a node's transactions hold, and again for those that it recovers. */
    private static final int BASE_VALUE_BYTES = 32 << 20;

    /** So much is always granted. The limit on the number of transactions bounds the total. */
    private static final int SMALL_VALUE_BYTES = 64 << 10;

    private static final int TICK_MILLIS = 50;

    /** Port: the node on which the transactions run. */
    public interface Node {
        ClusterView view();

        Catalogue buckets();

        Now now();

        /** Sends a message to another node. It may be lost. */
        void send(NodeId to, TransactionMessage message);

        void count(MetricEvent event);

        default Knobs knobs() {
            return Knobs.USUAL;
        }

        default long nanosIn(long millis) {
            return now().nanos() + millis * EventContext.NANOS_PER_MILLI;
        }

        default boolean hasPassed(long nanos) {
            return now().nanos() >= nanos;
        }
    }

    private final NodeId self;
    private final long bootId;
    private final Node node;
    private final TransactionClient steps;
    private final Heartbeats heartbeats;
    private final Recoveries recoveries;
    private final TransactionQueue queue;
    private final ByteBudget memory;
    private final Set<TransactionJob> jobs = new LinkedHashSet<>();
    private final TransactionJob.Listener listener = new TransactionJob.Listener() {
        @Override
        public void answered(TransactionJob job) {
            queue.answered(job);
        }

        @Override
        public void ended(TransactionJob job) {
            jobs.remove(job);
        }
    };

    /** Numbers the idempotency keys of this process's writes to transaction statuses. */
    private long writes;
    /** The id of the snapshot that has asked for the latest {@link #hold}. */
    private long lastHold;

    private boolean isTickScheduled;

    public Transactions(NodeId self, long bootId, LocalClient client, Node node, long heapBytes) {
        this.self = self;
        this.bootId = bootId;
        this.node = node;
        this.steps = new TransactionClient(
                new InternalClient(client),
                node,
                this::nextIdempotencyKey,
                () -> RequestOptions.DEFAULT_TIMEOUT_MILLIS);
        this.heartbeats = new Heartbeats(self, node);
        this.recoveries = new Recoveries(self, node, heartbeats, steps, valueBudget(heapBytes));
        this.queue = new TransactionQueue(node);
        this.memory = valueBudget(heapBytes);
    }

    private static ByteBudget valueBudget(long heapBytes) {
        return new ByteBudget(ByteBudget.scaled(BASE_VALUE_BYTES, heapBytes), SMALL_VALUE_BYTES);
    }

    private Bytes nextIdempotencyKey() {
        return new ByteWriter(32)
                .text(self.name())
                .int64(bootId)
                .varint(++writes)
                .toBytes();
    }

    /** Carries out a transaction. The caller has checked that its buckets are strong. */
    public void run(Transaction transaction, Catalogue buckets, Consumer<Transaction.Outcome> then) {
        run(transaction, buckets, steps, then);
    }

    /**
     * The same with a separate client for the commands of this transaction, for instance one that traces them.
     *
     * @param client must never call back concurrently with the client that the constructor was given
     */
    public void run(
            Transaction transaction, Catalogue buckets, LocalClient client, Consumer<Transaction.Outcome> then) {
        run(transaction, buckets, steps.through(client), then);
    }

    private void run(
            Transaction transaction,
            Catalogue buckets,
            TransactionClient ownSteps,
            Consumer<Transaction.Outcome> then) {
        Consumer<Transaction.Outcome> done = outcome -> {
            node.count(eventOf(outcome));
            then.accept(outcome);
        };
        Now now = node.now();
        Transaction dated = withExpiries(transaction, buckets, now);
        // If the machine's clock has jumped forward, a time to live counts from the later time. A lease could then
        // outlast its holder by the whole jump, so such a transaction is refused. So is any while the clock is
        // unconfirmed: it may be far ahead, and would take live values for expired.
        boolean mayExpireLate =
                now.trust() == Now.Trust.JUMPED && !expiriesOf(dated).equals(expiriesOf(transaction));
        if (jobs.size() >= MAX_JOBS) {
            done.accept(new Transaction.Failed(
                    Failure.OVERLOADED,
                    MAX_JOBS + " transactions are in progress at this node: try again later",
                    /* mayHaveActed= */ false));
        } else if (!now.isConfirmed() || mayExpireLate) {
            done.accept(new Transaction.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED, /* mayHaveActed= */ false));
        } else {
            LockedKeys keys = new LockedKeys(dated, buckets, self);
            TransactionJob job =
                    new TransactionJob(keys, node, heartbeats, ownSteps, memory.newShare(), listener, done);
            jobs.add(job);
            queue.add(job, transaction);
            scheduleTick();
        }
    }

    private static List<Long> expiriesOf(Transaction transaction) {
        return transaction.operations().stream()
                .filter(Transaction.Operation::writes)
                .map(operation -> operation.command() instanceof PutCommand put
                        ? put.action().expiresMillis()
                        : 0L)
                .toList();
    }

    /** Gives each operation its timestamp, and turns its time to live into a fixed expiry. */
    private static Transaction withExpiries(Transaction asked, Catalogue buckets, Now now) {
        List<Transaction.Operation> operations = new ArrayList<>();
        for (Transaction.Operation operation : asked.operations()) {
            if (!(operation.command() instanceof PutCommand command)) {
                operations.add(operation);
                continue;
            }
            BucketProperties bucket = LockedKeys.bucketOf(command.key(), buckets);
            long expires = command.action().expiresMillis() != 0
                    ? command.action().expiresMillis()
                    : TimeToLive.expiresMillis(command.options().ttlSeconds(), bucket.ttlSeconds(), now.latestMillis());
            PutCommand dated = command.withRequestTime(HybridLogicalClock.firstOf(now.wallMillis()), expires);
            operations.add(new Transaction.Operation(dated, operation.writes()));
        }
        return new Transaction(
                asked.name(), asked.digest(), operations, asked.timeoutMillis(), asked.rememberedMillis());
    }

    private static MetricEvent eventOf(Transaction.Outcome outcome) {
        return switch (outcome) {
            case Transaction.Decided decided ->
                decided.isCommitted() ? MetricEvent.TRANSACTION_COMMITTED : MetricEvent.TRANSACTION_REFUSED;
            case Transaction.TooLarge large -> MetricEvent.TRANSACTION_REFUSED;
            case Transaction.Failed failed ->
                failed.mayHaveActed() ? MetricEvent.TRANSACTION_INDETERMINATE : MetricEvent.TRANSACTION_FAILED;
        };
    }

    /**
     * Holds back new transactions that write, while a backup takes a snapshot. Repeating a hold does not prolong it.
     *
     * @param id of the snapshot
     */
    public void hold(long id, long millis) {
        if (id != lastHold) {
            lastHold = id;
            queue.holdUntil(node.nanosIn(millis));
        }
    }

    /** Ends a {@link #hold} early. A late call for an earlier snapshot must not end the hold of the present one. */
    public void lift(long id) {
        if (id == lastHold) {
            queue.holdUntil(Long.MIN_VALUE);
        }
    }

    /**
     * Whether a transaction that writes has started here, and has not been answered. A backup's snapshot waits for
     * these, or it could have only a part of their writes.
     */
    public boolean isWriting() {
        return queue.isWriting();
    }

    /** Settles what the {@link Sweep} has found overdue at {@code key}. If that fails, the sweep reports it again. */
    public void settle(Key key, KeyLock lock) {
        recoveries.foundHere(new TransactionMessage.LockedKey(key, lock));
        scheduleTick();
    }

    public void received(NodeId from, TransactionMessage message) {
        switch (message) {
            case TransactionMessage.Working working -> heartbeats.received(from, working);
            case TransactionMessage.Overdue overdue -> overdue.locks().forEach(recoveries::take);
        }
        scheduleTick();
    }

    private void scheduleTick() {
        if (!isTickScheduled && (!jobs.isEmpty() || recoveries.isBusy() || heartbeats.isBusy())) {
            isTickScheduled = true;
            steps.after(TICK_MILLIS, this::tick);
        }
    }

    private void tick() {
        queue.tick();
        List.copyOf(jobs).forEach(TransactionJob::answerIfLate);
        recoveries.tick();
        heartbeats.tick();
        isTickScheduled = false;
        scheduleTick();
    }
}
