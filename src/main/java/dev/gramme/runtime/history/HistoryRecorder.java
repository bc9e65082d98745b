package dev.gramme.runtime.history;

import dev.gramme.rate.RateLimitedLog;
import dev.gramme.runtime.beans.ClusterReports;
import dev.gramme.runtime.beans.Doctor;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.NodeClock;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.vitals.Vitals;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Records the history on a thread of its own, which keeps running while the node's loops or pools are stuck. */
public final class HistoryRecorder implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger("gramme");

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gramme-history").daemon().factory());
    private final RateLimitedLog failureLog = new RateLimitedLog(LOG, System::nanoTime);
    private final Supplier<Roster> roster;
    private final LastHour hour;
    private final Sampler sampler;
    private final HistoryExchange exchange;
    private final ChangeEvents changes;
    private final FindingEvents findings;
    private long sampledStep;

    public HistoryRecorder(
            LocalNode node,
            RingAdmin ring,
            NodeClock clock,
            LoadMeters meters,
            ClusterReports reports,
            Doctor doctor,
            Supplier<@Nullable Vitals> vitals) {
        roster = () -> Roster.of(node.id(), ring);
        hour = new LastHour(() -> clock.now().wallMillis() / 1_000);
        ProcessSampler process = new ProcessSampler(Path.of("/proc/self"), () -> pausedShare(vitals.get()));
        sampler = new Sampler(meters, process, System.nanoTime());
        exchange = new HistoryExchange(hour, reports, roster);
        changes = new ChangeEvents(hour, roster.get(), !node.isFirstBoot());
        findings = new FindingEvents(hour, doctor);
        sampledStep = hour.nowSeconds() / SampleRing.STEP_SECONDS;
    }

    private static double pausedShare(@Nullable Vitals vitals) {
        return vitals == null ? 0 : vitals.pausedShare();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A tick logs its own failure.
    public void start() {
        timer.scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);
    }

    private void tick() {
        try {
            Roster now = roster.get();
            long step = hour.nowSeconds() / SampleRing.STEP_SECONDS;
            if (step != sampledStep) {
                sampledStep = step;
                hour.addSample(now.self().name(), sampler.sample(System.nanoTime()));
            }
            changes.tick(now);
            exchange.tick(now);
            findings.tick(now);
        } catch (RuntimeException e) {
            failureLog.warn("this node could not record its history: " + e);
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
