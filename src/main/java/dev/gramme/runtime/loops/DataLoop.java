package dev.gramme.runtime.loops;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.reads.DiskRead;
import dev.gramme.protocol.message.FilePiece;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.traffic.LoopTraffic;
import dev.gramme.runtime.traffic.RequestTrace;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.log.PersistCallback;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link DataPlane} on a {@link SerialLoop}. It queues the events, and carries out the effects: it sends
 * messages, writes to the commit log, starts disk reads, and answers clients ({@link PendingAnswers}).
 *
 * <p>Any thread may add an event, in one of three ways, which differ in what happens when the queue is full.
 * {@link #ask} is for a client's request, which is then refused as overloaded. {@link #offer} is for a message from
 * another node, which is then dropped. {@link #execute} is for an event that must never be lost, such as the news that
 * a write is durable, and ignores the limit.
 */
public final class DataLoop implements AutoCloseable {
    /**
     * The limit of a loop's queue. Beyond it, clients get the answer "overloaded", and messages from other nodes are
     * dropped, which the protocol tolerates.
     */
    public static final int MAX_QUEUED_TASKS = 16_384;

    private static final String OVERLOADED =
            "more than " + MAX_QUEUED_TASKS + " events already wait for the loop of this key";
    private static final String WAITED_TOO_LONG = "the request waited for the loop of this key until its time was over";
    /** Queued messages of at least this size also count against a limit in bytes, which all loops share. */
    private static final int LARGE_BYTES = 4 << 10;

    private final int number;
    private final DataPlane plane;
    private final NodeStorage storage;
    private final LoopEnvironment environment;
    final SerialLoop loop;
    private final LoopTraffic traffic;
    private final PendingAnswers pending;

    private final AtomicLong lastRequest = new AtomicLong();
    private volatile boolean refusesClients;
    private volatile long caughtUpEpoch;
    private volatile long changesLagMillis;

    public DataLoop(int number, DataPlane plane, NodeStorage storage, LoopEnvironment environment) {
        this.number = number;
        this.plane = plane;
        this.storage = storage;
        this.environment = environment;
        this.traffic = environment.traffic().addLoop();
        this.pending = new PendingAnswers(plane);
        this.loop = new SerialLoop(
                "gramme-loop-" + number,
                MAX_QUEUED_TASKS,
                new Ticks(),
                environment::runOnEventLoop,
                e -> environment.stop("a serial loop failed: " + e, e));
    }

    private final class Ticks implements SerialLoop.Ticks {
        @Override
        public long dueNanos(long nowNanos) {
            return pending.tickDueNanos(nowNanos);
        }

        @Override
        public void tick() {
            new EventTask(new DataEvent.Tick(queued())).run();
            changesLagMillis = plane.changesLagMillis(now().wallMillis());
        }
    }

    Now now() {
        return environment.now();
    }

    void start() {
        loop.start();
    }

    /** Lets the plane handle one event. */
    private final class EventTask implements SerialLoop.Task {
        private final DataEvent event;
        private final long request;
        private final @Nullable Consumer<?> client;
        private final long queuedNanos = System.nanoTime();

        /** For an event that no client waits for. */
        EventTask(DataEvent event) {
            this(event, 0, null);
        }

        /** @param client receives the answer to {@code request}, which the event names */
        EventTask(DataEvent event, long request, @Nullable Consumer<?> client) {
            this.event = event;
            this.request = request;
            this.client = client;
        }

        @Override
        public boolean mayWait() {
            return plane.mayWaitForDisk(event);
        }

        /** Passes the event to the plane, and carries out its effects in order. */
        @Override
        public void run() {
            if (client != null) {
                pending.add(request, event, client);
            }
            Now now = now();
            if (client instanceof TracedRequest<?> traced) {
                traced.waited(Wait.QUEUE, now.nanos());
            }
            pending.eventBegins(event, queuedNanos, now.nanos());
            List<DataEffect> effects = plane.handle(event, now);
            for (int i = 0; i < effects.size(); i++) {
                carryOut(effects.get(i));
            }
        }
    }

    /**
     * Asks the plane something for a client. The answer comes on the client's Vert.x context.
     *
     * @param event makes the event from the number of the request
     * @param refusal makes the answer if too many events wait; null for rare requests, which the loop always takes: the
     *     number of connections limits them
     */
    public <T> Uni<T> ask(LongFunction<DataEvent> event, @Nullable BiFunction<Failure, String, T> refusal) {
        return ask(event, refusal, RequestTrace::of);
    }

    /** @param traceOf finds the trace of the HTTP request on whose behalf a context asks, if there is one */
    <T> Uni<T> ask(
            LongFunction<DataEvent> event,
            @Nullable BiFunction<Failure, String, T> refusal,
            Function<@Nullable Context, @Nullable RequestTrace> traceOf) {
        return Uni.createFrom()
                .emitter(caller -> enqueue(event, refusal, caller, traceOf.apply(Vertx.currentContext())));
    }

    private <T> void enqueue(
            LongFunction<DataEvent> event,
            @Nullable BiFunction<Failure, String, T> refusal,
            UniEmitter<? super T> caller,
            @Nullable RequestTrace trace) {
        if (refusesClients) {
            caller.fail(new NotReadyException("the node is stopping"));
            return;
        }
        long request = lastRequest.incrementAndGet();
        DataEvent asked = event.apply(request);
        Consumer<T> answer = LoopRequest.answerTo(caller);
        if (refusal == null) {
            loop.execute(new EventTask(asked, request, answer));
            return;
        }
        Consumer<T> client = trace == null
                ? answer
                : new TracedRequest<>(trace, asked, answer, environment.traffic(), traffic, System.nanoTime());
        if (loop.hasRoom()) {
            EventTask task = new EventTask(asked, request, client);
            long endNanos = task.queuedNanos + TimeUnit.MILLISECONDS.toNanos(DataEvent.timeoutMillis(asked));
            loop.execute(new ExpiringTask(
                    task, endNanos, () -> refuse(client, refusal.apply(Failure.OVERLOADED, WAITED_TOO_LONG))));
        } else {
            refuse(client, refusal.apply(Failure.OVERLOADED, OVERLOADED));
        }
    }

    private static <T> void refuse(Consumer<T> client, T refusal) {
        if (client instanceof TracedRequest<T> traced) {
            traced.waited(Wait.QUEUE, System.nanoTime());
        }
        client.accept(refusal);
    }

    /** Lets the plane begin these puts in one event. The answer comes when all of them have theirs. */
    Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        int size = commands.size();
        long first = lastRequest.getAndAdd(size) + 1;
        List<DataEvent.Put> puts = IntStream.range(0, size)
                .mapToObj(i -> new DataEvent.Put(first + i, commands.get(i)))
                .toList();
        return ask(
                request -> new DataEvent.PutTogether(puts),
                (failure, detail) -> Collections.nCopies(size, new PutOutcome.Failed(failure, detail)));
    }

    /** Takes an event that may be lost without harm, such as a message from another node. */
    public void offer(DataEvent event) {
        int bytes = valueBytes(event);
        if (!loop.hasRoom()) {
            return;
        }
        if (bytes < LARGE_BYTES) {
            execute(event);
        } else if (environment.waitingBytes().get() < storage.maxQueuedBytes()) {
            environment.waitingBytes().addAndGet(bytes);
            loop.execute(new CountedTask(
                    new EventTask(event), () -> environment.waitingBytes().addAndGet(-bytes)));
        }
    }

    /**
     * Returns the size that counts against the limit for queued messages. The data of partition transfers and of
     * anti-entropy does not count, because this node asks for only a few pieces at a time.
     */
    private static int valueBytes(DataEvent event) {
        return switch (event) {
            case DataEvent.Received(NodeId from, Message.StatesPage page) -> 0;
            case DataEvent.Received(NodeId from, TreeReply reply) -> 0;
            case DataEvent.Received(NodeId from, FilePiece piece) -> 0;
            case DataEvent.Received(NodeId from, Message.KeyRequest request) -> MessageCodec.sizeHint(request);
            case DataEvent.Received(NodeId from, Message.KeyReply reply) -> MessageCodec.sizeHint(reply);
            default -> 0;
        };
    }

    /** Takes an event that must not be lost. */
    void execute(DataEvent event) {
        loop.execute(new EventTask(event));
    }

    /** Takes an event that must not be lost, and runs {@code first} just before the plane handles it. */
    public void execute(DataEvent event, Runnable first) {
        loop.execute(() -> {
            first.run();
            new EventTask(event).run();
        });
    }

    /** Returns the latest epoch for which this loop has finished all requests that it began under earlier ones. */
    long caughtUpEpoch() {
        return caughtUpEpoch;
    }

    /** Lets {@code reader} look at the plane, after the tasks that wait now. */
    public void inspect(Consumer<DataPlane> reader) {
        loop.execute(() -> reader.accept(plane));
    }

    long changesLagMillis() {
        return changesLagMillis;
    }

    boolean isStuck() {
        return loop.isStuck();
    }

    public int queued() {
        return loop.queued();
    }

    /** Takes no more requests of clients, because the node waits for those in flight. */
    void refuseClients() {
        refusesClients = true;
    }

    /**
     * Waits until no client waits for an answer from this loop, or until {@code deadlineNanos}. Must not be called on a
     * loop.
     */
    void awaitIdle(long deadlineNanos) {
        CountDownLatch idle = new CountDownLatch(1);
        loop.execute(() -> pending.whenIdle(idle::countDown));
        try {
            idle.await(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void carryOut(DataEffect effect) {
        switch (effect) {
            case DataEffect.Send send -> environment.bridge().send(send.to(), send.message(), send.deadlineNanos());
            case DataEffect.Persist persist -> {
                storage.persist(persist.mutations(), outcome -> persisted(persist.writeId(), outcome));
                traffic.stored(persist.mutations());
            }
            case DataEffect.Read read -> read(read.read());
            case DataEffect.Resume resume -> execute(new DataEvent.Resumed(resume.id()));
            case DataEffect.Answer answer -> pending.answer(answer.request(), answer.outcome());
            case DataEffect.Observed observed -> environment.observed(observed.metricEvent(), observed.amount());
            case DataEffect.CaughtUp caught -> {
                caughtUpEpoch = caught.epoch();
                environment.notifyControl(new ControlEvent.LoopCaughtUp(number, caught.epoch()));
            }
            // A transaction has held a lock for too long, and may have been abandoned.
            case DataEffect.Overdue overdue -> environment.transactions().settle(overdue);
            case DataEffect.TellControl told -> environment.notifyControl(told.event());
            case DataEffect.ExchangeEnded ended -> environment.reports().exchangeEnded(ended);
            case DataEffect.VersionAltered altered -> environment.reports().versionAltered(altered.key());
            case DataEffect.PurgeRoundEnded ended -> environment.reports().purgeRoundEnded(ended.purgeReport());
        }
    }

    /**
     * Runs the read on a reader thread. It keeps a permit of its lane until the loop has the result, which bounds
     * memory.
     */
    private void read(DiskRead read) {
        DiskReaders readers = environment.readers();
        ReadLane lane = read.lane();
        readers.submit(lane, () -> {
            if (read.work() instanceof BackgroundWork work) {
                storage.readFor(work, read::run);
            } else {
                read.run();
            }
            loop.execute(new CountedTask(new EventTask(new DataEvent.ReadEnded(read)), () -> readers.release(lane)));
        });
    }

    /** Called by the log's thread. If the log is broken, the node stops, and the plane never hears of the write. */
    private void persisted(WriteId writeId, PersistCallback.Outcome outcome) {
        if (outcome == PersistCallback.Outcome.DURABLE) {
            execute(new DataEvent.Persisted(writeId));
        }
    }

    @Override
    public void close() {
        loop.close();
    }
}
