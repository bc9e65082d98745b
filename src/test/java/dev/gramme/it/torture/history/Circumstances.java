package dev.gramme.it.torture.history;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Losses;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** The clock of a test, and those of its faults that change what the store promises. Thread-safe. */
public final class Circumstances {
    /** Allows for the difference between the test's clock and the nodes' wall clocks. */
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A clock that is wrong within this time after an operation's beginning may matter to it. */
    static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record WrongClock(long fromNanos, long untilNanos, long errorMillis) {}

    private record LostDisk(NodeId node, long atNanos) {}

    private final long originNanos = System.nanoTime();
    private final long originMillis = System.currentTimeMillis();
    private final List<WrongClock> wrongClocks = new CopyOnWriteArrayList<>();
    private final List<LostDisk> lostDisks = new CopyOnWriteArrayList<>();

    /** Returns the time since the beginning of the test. */
    public long nowNanos() {
        return sinceBeginning(System.nanoTime());
    }

    /** Converts a value of {@link System#nanoTime} to the time of {@link #nowNanos}. */
    public long sinceBeginning(long systemNanos) {
        return systemNanos - originNanos;
    }

    public Instant beginning() {
        return Instant.ofEpochMilli(originMillis);
    }

    /** Returns by how much the times that nodes have set lately may be wrong. */
    public long clockErrorNanos() {
        return TimeUnit.MILLISECONDS.toNanos(clockErrorMillis(nowNanos(), nowNanos()));
    }

    /** Records that a node's clock was wrong until now. */
    public void recordWrongClock(long fromNanos, Duration error) {
        // The hybrid clocks of all nodes follow one that is ahead, until the true time has caught up.
        wrongClocks.add(new WrongClock(
                fromNanos, nowNanos() + error.abs().toNanos(), error.abs().toMillis()));
    }

    /** Records that a node loses some or all of its data now, and will know it. */
    public void recordLostDisk(String node) {
        lostDisks.add(new LostDisk(new NodeId(node), nowNanos()));
    }

    /** Returns by how much the clocks of two nodes may have differed between these times. */
    long clockErrorMillis(long fromNanos, long untilNanos) {
        return wrongClocks.stream()
                .filter(clock -> clock.fromNanos <= untilNanos && clock.untilNanos >= fromNanos)
                .mapToLong(WrongClock::errorMillis)
                .sum();
    }

    /** Returns the hybrid logical time of a correct clock. */
    long hybridTime(long nanos) {
        return HybridLogicalClock.firstOf(originMillis + TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** Returns by how much the times of an operation that began then may be wrong. */
    long timeErrorNanos(long beganNanos) {
        return TimeUnit.MILLISECONDS.toNanos(clockErrorMillis(beganNanos, beganNanos + AFTERMATH_NANOS)) + SLACK_NANOS;
    }

    /** Returns the earliest hybrid logical time that a node can give to an operation. */
    long earliestTime(long beganNanos) {
        return hybridTime(beganNanos - timeErrorNanos(beganNanos));
    }

    long latestTime(long beganNanos, long endedNanos) {
        return hybridTime(endedNanos + timeErrorNanos(beganNanos));
    }

    /** Tells a history what happened between these times. */
    void addTo(History history, long fromNanos, long untilNanos) {
        history.times().recordBound(0, 0, Long.MAX_VALUE);
        wrongClocks.forEach(clock -> history.times().recordBound(clock.errorMillis, clock.fromNanos, clock.untilNanos));
        lostDisks.stream()
                .filter(lost -> lost.atNanos >= fromNanos && lost.atNanos <= untilNanos)
                .forEach(lost -> history.losses().record(lost.node, Losses.Kind.WIPED_DISK, lost.atNanos));
    }
}
