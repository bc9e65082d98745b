package dev.gramme.runtime.erasure;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.erasure.ClusterErasure;
import dev.gramme.protocol.erasure.ErasureReport;
import dev.gramme.protocol.erasure.ErasureRounds;
import dev.gramme.protocol.erasure.ErasureSchedule;
import dev.gramme.protocol.erasure.ErasureStep;
import dev.gramme.protocol.erasure.ErasureTask;
import dev.gramme.protocol.erasure.FilePass;
import dev.gramme.protocol.erasure.Hold;
import dev.gramme.protocol.erasure.StepProgress;
import dev.gramme.protocol.erasure.Watermark;
import dev.gramme.rate.RateLimitedLog;
import dev.gramme.runtime.beans.ClusterReports;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.loops.DataLoops;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.background.ThreadShutdown;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.smallrye.mutiny.Uni;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The thread that takes this node through the rounds of erasure. A node that has news polls the others, which makes
 * them poll in turn, so an idle cluster rarely does. Thread-safe.
 */
@RegisterForReflection(
        targets = {
            ErasureReport.class,
            ErasureReport.Round.class,
            ErasureStep.class,
            Hold.class,
            Hold.Cause.class,
            StepProgress.class,
            Watermark.class
        })
public final class ErasureLoop implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final ClusterReports.Topic<ErasureReport> TOPIC =
            new ClusterReports.Topic<>("erasure", ErasureReport.class);
    private static final String NEWS = "news";

    private static final int TICK_MILLIS = 1_000;
    private static final int HURRIED_TICK_MILLIS = 50;
    private static final int IDLE_POLL_MILLIS = 60_000;
    private static final int POLL_MILLIS = 5_000;
    private static final int HURRIED_POLL_MILLIS = 1_000;

    /** After this long without progress, a hurried round is waiting for something, and is looked at less often. */
    private static final int STALLED_MILLIS = 10_000;

    /** @param boots the boot ids under which nodes have last answered */
    private record Answers(SortedMap<NodeId, ErasureReport> reports, Map<NodeId, Long> boots) {}

    private final NodeId self;
    private final ErasureSchedule schedule;
    private final NodeStorage storage;
    private final DataLoops loops;
    private final Supplier<ClusterView> view;
    private final Supplier<Catalogue> buckets;
    private final ClusterReports reports;
    private final ErasureRounds rounds;
    private final FilePass files;
    private final Thread thread;
    private final RateLimitedLog failures = new RateLimitedLog(LOG, System::nanoTime);
    private final AtomicBoolean hasPeerNews = new AtomicBoolean();
    private final AtomicLong requestedMillis = new AtomicLong();

    private volatile ErasureReport own;
    private volatile Answers answers = new Answers(new TreeMap<>(), Map.of());
    private volatile @Nullable CompletableFuture<?> awaited;
    private volatile boolean isStopping;

    // Only the thread uses these.
    private @Nullable Watermark saved;
    private @Nullable ErasureTask taskOfLoops;
    private @Nullable ClusterView polledView;
    private List<Object> announced = List.of();
    private boolean hasQuarantine;
    private long polledNanos;
    private long changedNanos;

    public ErasureLoop(
            NodeId self,
            ErasureSchedule schedule,
            int partitions,
            NodeStorage storage,
            DataLoops loops,
            Supplier<ClusterView> view,
            Supplier<Catalogue> buckets,
            ClusterReports reports) {
        this.self = self;
        this.schedule = schedule;
        this.storage = storage;
        this.loops = loops;
        this.view = view;
        this.buckets = buckets;
        this.reports = reports;
        this.saved = storage.erasure().load() instanceof byte[] bytes ? Watermark.decode(bytes) : null;
        boolean isEmpty = storage.storedBytes() == 0 && storage.hints().counts().isEmpty();
        this.rounds = new ErasureRounds(self, schedule, saved == null ? Watermark.first(isEmpty) : saved);
        this.own = rounds.report();
        this.files = new FilePass(storage.erasure(), partitions);
        this.thread =
                Thread.ofPlatform().name("gramme-erasure-" + self).daemon().unstarted(this::run);
        reports.provideFor(TOPIC, argument -> {
            if (argument.equals(NEWS)) {
                hasPeerNews.set(true);
                LockSupport.unpark(thread);
            }
            return own;
        });
    }

    public void start() {
        thread.start();
    }

    /** Asks for a round that erases what has been deleted so far. */
    public void request() {
        requestedMillis.accumulateAndGet(loops.now().wallMillis() + 1, Math::max);
        hasPeerNews.set(true);
        LockSupport.unpark(thread);
    }

    public ErasureStatus status() {
        ClusterView now = view.get();
        Answers known = answers;
        return new ErasureText(schedule, loops.now().wallMillis())
                .status(
                        ClusterErasure.of(self, own, known.reports, now),
                        ClusterErasure.isCurrent(self, known.boots, now),
                        requestedMillis.get());
    }

    /** Returns the doctor's warning if the deadline is near. */
    public Optional<String> problem() {
        return ErasureText.problem(status());
    }

    public void register(NodeMetrics metrics) {
        register(metrics, this::status, storage.erasure()::rewrittenBytes);
    }

    static void register(NodeMetrics metrics, Supplier<ErasureStatus> status, LongSupplier rewrittenBytes) {
        metrics.gauge(
                "gramme.erasure.watermark.seconds",
                "Unix time before which everything that was deleted is erased on all nodes; 0 if none is known",
                () -> status.get().erasedBefore() instanceof String time
                        ? Instant.parse(time).toEpochMilli() / 1e3
                        : 0);
        metrics.gauge(
                "gramme.erasure.late",
                "1 if the deadline of --erase-after is near or has passed",
                () -> status.get().late() ? 1 : 0);
        metrics.counter(
                "gramme.erasure.rewritten.bytes",
                "Size of the partition files that were rewritten only to erase deleted data",
                rewrittenBytes::getAsLong);
    }

    private void run() {
        while (!isStopping) {
            boolean isMore = false;
            try {
                isMore = tick();
            } catch (RuntimeException failure) {
                if (!isStopping && !(failure.getCause() instanceof NotReadyException)) {
                    failures.warn("the erasure of deleted data will be retried: " + failure);
                }
            }
            if (!isMore && !isStopping) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(isHurried() ? HURRIED_TICK_MILLIS : TICK_MILLIS));
            }
        }
    }

    private boolean isHurried() {
        return own.round() instanceof ErasureReport.Round round
                && round.isHurried()
                && millisSince(changedNanos) < STALLED_MILLIS;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** Returns whether the poll has brought news for the other nodes. */
    private boolean tick() {
        long requested = requestedMillis.get();
        rounds.request(requested);
        work(rounds.task());
        rounds.observe(situation());
        // If the clocks were set back, so was the request. With its old time, it would ask for one round after another.
        requestedMillis.compareAndSet(requested, rounds.requestedMillis());
        publish();
        if (view.get().version().hasRisen() && isPollDue()) {
            poll();
        }
        save();
        return view.get().version().hasRisen() && !newsOf(own).equals(announced);
    }

    private void work(@Nullable ErasureTask task) {
        ErasureTask ofLoops = task != null && task.step().isInDataLoops() ? task : null;
        if (ofLoops != null || taskOfLoops != null) {
            List<Uni<StepProgress>> asked = loops.all().stream()
                    .map(loop -> loop.<StepProgress>ask(
                            request -> new DataEvent.Erase(request, ofLoops), /* refusal= */ null))
                    .toList();
            StepProgress progress = StepProgress.sum(await(Uni.join().all(asked).andFailFast()));
            taskOfLoops = ofLoops;
            if (ofLoops != null) {
                rounds.progressed(progress);
            }
        }
        if (task != null && ofLoops == null) {
            int left = task.step() == ErasureStep.FILES ? files.advance(task, System.nanoTime()) : 0;
            hasQuarantine = storage.erasure().hasQuarantine();
            rounds.progressed(new StepProgress(left, List.of()));
            rounds.stalledBy(left > 0 ? storage.erasure().stall() : null);
        }
    }

    private ErasureRounds.Situation situation() {
        ClusterView now = view.get();
        Ring settled = now.topology().settled();
        boolean isIntact = IntStream.range(0, settled.partitions())
                .noneMatch(partition -> settled.owns(self, partition)
                        && storage.incompletePartitions().isIncomplete(partition));
        return new ErasureRounds.Situation(
                now, buckets.get(), loops.now(), isIntact, storage.erasure().upheavals(), hasQuarantine);
    }

    private void publish() {
        ErasureReport report = rounds.report();
        if (!report.equals(own)) {
            changedNanos = System.nanoTime();
            own = report;
        }
    }

    /** The part of a report that the other nodes act on. */
    private static List<Object> newsOf(ErasureReport report) {
        return report.round() instanceof ErasureReport.Round round
                ? List.of(
                        report.obstacles(),
                        report.watermark(),
                        round.beganMillis(),
                        round.step(),
                        round.progress().left() == 0)
                : List.of(report.obstacles(), report.watermark());
    }

    private boolean isPollDue() {
        ClusterView now = view.get();
        boolean isWaiting = own.round() != null
                || rounds.wantsRound(loops.now().wallMillis())
                || !answers.reports.keySet().containsAll(ErasureRounds.nodesOf(now));
        boolean isRequested = requestedMillis.get() > own.watermark().roundMillis();
        int pauseMillis = isHurried() || isRequested ? HURRIED_POLL_MILLIS : isWaiting ? POLL_MILLIS : IDLE_POLL_MILLIS;
        return hasPeerNews.get()
                || !Objects.equals(now, polledView)
                || !newsOf(own).equals(announced)
                || millisSince(polledNanos) >= pauseMillis;
    }

    private void poll() {
        hasPeerNews.set(false);
        hasQuarantine = storage.erasure().hasQuarantine();
        ClusterView before = view.get();
        List<Object> news = newsOf(own);
        SortedMap<NodeId, ErasureReport> answered = new TreeMap<>(Map.of(self, own));
        Map<NodeId, Long> boots = new HashMap<>(answers.boots);
        await(reports.ask(TOPIC, news.equals(announced) ? "" : NEWS, node -> !node.equals(self)))
                .forEach((node, answer) -> answer.ifPresent(report -> {
                    answered.put(node, report);
                    boots.put(node, before.bootId(node));
                }));
        announced = news;
        polledView = before;
        polledNanos = System.nanoTime();
        rounds.polled(answered, situation());
        publish();
        answers = new Answers(answered, boots);
    }

    private void save() {
        Watermark watermark = own.watermark();
        if (!watermark.equals(saved)) {
            storage.erasure().save(watermark.encode());
            if (saved != null && watermark.millis() > saved.millis()) {
                LOG.infof("everything deleted before %s is erased", Instant.ofEpochMilli(watermark.millis()));
            }
            saved = watermark;
        }
    }

    /** Interrupting this thread would close the files that it uses, so {@link #close} cancels the wait instead. */
    private <T> T await(Uni<T> answer) {
        CompletableFuture<T> future = answer.subscribeAsCompletionStage();
        awaited = future;
        if (isStopping) {
            future.cancel(false);
        }
        return future.join();
    }

    @Override
    public void close() {
        isStopping = true;
        Optional.ofNullable(awaited).ifPresent(future -> future.cancel(false));
        ThreadShutdown.await(thread);
    }
}
