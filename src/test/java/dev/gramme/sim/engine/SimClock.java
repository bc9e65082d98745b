package dev.gramme.sim.engine;

import dev.gramme.model.version.Now;
import java.util.function.UnaryOperator;

/** The wall clock and the monotonic clock of one node. Both may differ from the simulated time. */
public final class SimClock {
    /** 2026-01-01T00:00:00Z, so that hybrid logical clocks have realistic values. */
    private static final long EPOCH_MILLIS = 1_767_225_600_000L;

    private final Timeline timeline;
    private long monotonicOffsetNanos;
    private long wallOffsetMillis;
    private double wallRate = 1.0;
    private UnaryOperator<Now> correction = UnaryOperator.identity();

    public SimClock(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Returns the time that the node uses. */
    public Now now() {
        return correction.apply(machine());
    }

    public void correctBy(UnaryOperator<Now> ofProcess) {
        correction = ofProcess;
    }

    public Now machine() {
        long nanos = timeline.nowNanos();
        return new Now(
                nanos + monotonicOffsetNanos,
                EPOCH_MILLIS + wallOffsetMillis + (long) (nanos * wallRate / Timeline.MILLI));
    }

    /** Returns how far the node's time is ahead of the simulated time; negative if it is behind. */
    public long aheadMillis() {
        return now().wallMillis() - trueMillis();
    }

    /** Returns the simulated time of day. */
    public long trueMillis() {
        return EPOCH_MILLIS + timeline.nowNanos() / Timeline.MILLI;
    }

    /** Returns the simulated time, in milliseconds, at which a correct clock shows this time of day. */
    public static long elapsedMillisAt(long wallMillis) {
        return wallMillis - EPOCH_MILLIS;
    }

    /** Returns false if the machine's clock has started again in 1970. */
    public boolean isSet() {
        return machine().wallMillis() > EPOCH_MILLIS / 2;
    }

    /** Restarts the monotonic clock at another value, which may be negative, as a new process would. */
    public void processStarted(long offsetNanos) {
        monotonicOffsetNanos = offsetNanos;
        correction = UnaryOperator.identity();
    }

    public void skew(long offsetMillis, double rate) {
        wallOffsetMillis = offsetMillis;
        wallRate = rate;
    }

    public void jump(long millis) {
        wallOffsetMillis += millis;
    }
}
