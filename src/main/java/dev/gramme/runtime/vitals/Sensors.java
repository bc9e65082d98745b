package dev.gramme.runtime.vitals;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The things that a node watches in itself, and their recent readings. Declare them all before sampling begins. */
public final class Sensors {
    /** A wait counts as lost time once it is this old. */
    private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A thread that wakes up less late than this has only waited for its turn. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private static final double HARMLESS_PAUSES = 0.1;
    private static final double HARMLESS_WAITS = 0.2;

    /** A reading of a limited resource. */
    public record Use(long used, long limit) {
        public static final Use UNKNOWN = new Use(0, 0);
    }

    /**
     * A reading of a task. It has succeeded in a step when {@code done} changes, and also advances when {@code left}
     * falls.
     *
     * @param awaited the members without which it may not finish
     */
    public record Progress(long left, long done, List<NodeId> awaited) {
        public Progress(long left, long done) {
            this(left, done, List.of());
        }
    }

    private record Wait(String what, LongSupplier ageNanos, String advice, Samples lostNanos) {}

    private record Resource(String name, Supplier<Use> use, Supplier<String> advice, Samples used) {}

    private record ErrorCount(String name, LongSupplier total, Samples growth) {}

    private record Task(String name, int timeoutSeconds, Supplier<Progress> progress, Supplier<String> advice) {}

    private record Reading(Progress progress, long advancedNanos) {}

    private final Samples pausedNanos = new Samples(Vitals.WINDOW_SECONDS);
    private final List<Wait> waits = new ArrayList<>();
    private final List<LatencySensor> latencies = new ArrayList<>();
    private final List<QueueProbe> probes = new ArrayList<>();
    private final List<Resource> resources = new ArrayList<>();
    private final List<ErrorCount> errors = new ArrayList<>();
    private final List<Task> tasks = new ArrayList<>();
    private final Map<String, Reading> readings = new HashMap<>();
    private final Map<String, Long> succeededNanos = new HashMap<>();

    /** @param ageNanos of the oldest operation in progress; 0 if there is none */
    public void watchWait(String what, LongSupplier ageNanos, String advice) {
        waits.add(new Wait(what, ageNanos, advice, new Samples(Vitals.WINDOW_SECONDS)));
    }

    /** Watches how long a task waits in the slowest of some queues. */
    public void watchQueues(String what, List<? extends Executor> queues, String advice) {
        List<QueueProbe> own = queues.stream().map(QueueProbe::new).toList();
        probes.addAll(own);
        watchWait(what, () -> own.stream().mapToLong(QueueProbe::ageNanos).max().orElse(0), advice);
    }

    /** Watches an operation by how often it has run, and how long that took in all. */
    public void watchLatency(String what, LongSupplier count, LongSupplier totalNanos, String advice) {
        latencies.add(new LatencySensor(what, count, totalNanos, advice));
    }

    /** @param seconds how long a use must last to count */
    public void watchResource(String name, int seconds, Supplier<Use> use, String advice) {
        watchResource(name, seconds, use, () -> advice);
    }

    /** @param advice called only while the resource is scarce */
    public void watchResource(String name, int seconds, Supplier<Use> use, Supplier<String> advice) {
        resources.add(new Resource(name, use, advice, new Samples(seconds)));
    }

    public void watchErrors(String name, LongSupplier total) {
        errors.add(new ErrorCount(name, total, new Samples(Vitals.WINDOW_SECONDS)));
    }

    /** @param name begins a sentence */
    public void watchTask(String name, int timeoutSeconds, Supplier<Progress> progress, Supplier<String> advice) {
        tasks.add(new Task(name, timeoutSeconds, progress, advice));
    }

    /** Accounts for one sleep of the sampling thread. A pause prolongs all waits, so it is not held against them. */
    void slept(long plannedNanos, long lateNanos, long nowNanos) {
        long pauseNanos = lateNanos < MIN_PAUSE_NANOS ? 0 : lateNanos;
        pausedNanos.add(pauseNanos, nowNanos);
        for (Wait wait : waits) {
            boolean isLong = wait.ageNanos.getAsLong() - pauseNanos >= LONG_WAIT_NANOS;
            wait.lostNanos.add(isLong ? plannedNanos : 0, nowNanos);
        }
    }

    Vitals sample(
            Vitals.Requests requests,
            Map<String, Vitals.PeerView> peers,
            Map<String, Absence> absences,
            Vitals.Machine machine,
            long nowNanos) {
        probes.forEach(QueueProbe::send);
        List<Vitals.Latency> typical = latencies.stream()
                .flatMap(each -> each.sample(nowNanos).stream())
                .toList();
        return new Vitals(
                requests,
                errors(nowNanos),
                delays(),
                typical,
                resources(nowNanos),
                stalls(nowNanos),
                peers,
                absences,
                machine);
    }

    private Map<String, Long> errors(long nowNanos) {
        Map<String, Long> counts = new TreeMap<>();
        for (ErrorCount error : errors) {
            error.growth.addGrowth(error.total.getAsLong(), nowNanos);
            counts.put(error.name, error.growth.sum());
        }
        return counts;
    }

    private List<Vitals.Delay> delays() {
        List<Vitals.Delay> delays = new ArrayList<>();
        delays.add(new Vitals.Delay(
                Vitals.Delay.PAUSED,
                pausedNanos.share(),
                HARMLESS_PAUSES,
                "Look for CPU throttling, swapping, an overloaded host, or long garbage collections."));
        for (Wait wait : waits) {
            delays.add(new Vitals.Delay(wait.what, wait.lostNanos.share(), HARMLESS_WAITS, wait.advice));
        }
        return delays;
    }

    private List<Vitals.Resource> resources(long nowNanos) {
        List<Vitals.Resource> uses = new ArrayList<>();
        for (Resource resource : resources) {
            Use use = resource.use.get();
            resource.used.add(use.used, nowNanos);
            long used = resource.used.min();
            String advice = Vitals.Resource.isScarce(used, use.limit) ? resource.advice.get() : "";
            uses.add(new Vitals.Resource(resource.name, used, use.limit, advice));
        }
        return uses;
    }

    private List<Vitals.Stall> stalls(long nowNanos) {
        List<Vitals.Stall> stalls = new ArrayList<>();
        for (Task task : tasks) {
            Progress now = task.progress.get();
            Reading last = readings.get(task.name);
            long advancedNanos = last != null && standsStill(last.progress, now) ? last.advancedNanos : nowNanos;
            readings.put(task.name, new Reading(now, advancedNanos));
            if (last != null && now.done != last.progress.done) {
                succeededNanos.put(task.name, nowNanos);
            }
            long seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - advancedNanos);
            if (seconds >= task.timeoutSeconds) {
                stalls.add(new Vitals.Stall(
                        task.name,
                        seconds,
                        task.advice.get(),
                        now.awaited.stream().map(NodeId::name).toList(),
                        TimeUnit.NANOSECONDS.toSeconds(nowNanos - succeededNanos.getOrDefault(task.name, nowNanos))));
            }
        }
        return stalls;
    }

    private static boolean standsStill(Progress before, Progress now) {
        return before.left > 0 && now.left >= before.left && now.done == before.done;
    }
}
