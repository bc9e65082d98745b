package dev.gramme.sim.faults;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.LatencySignal;

/**
 * Simulates clients that sometimes need a node for themselves: for some seconds now and then it admits no background
 * work. That lasts at most 12 seconds, which is longer than a file transfer waits. A real budget never shrinks to
 * nothing, and the checkers' timeouts rely on that.
 */
public final class BusyPeriods implements BackgroundAdmission {
    private static final long PERIOD_NANOS = 4_000_000_000L;
    private static final int BUSY_PERIOD_EVERY = 5;
    private static final int MAX_PERIODS_IN_A_ROW = 3;

    private final BackgroundAdmission control;
    private final long seed;

    /** @param seed decides when the node is busy */
    public BusyPeriods(BackgroundAdmission control, long seed) {
        this.control = control;
        this.seed = seed;
    }

    private boolean isBusy(long nowNanos) {
        long period = Math.floorDiv(nowNanos, PERIOD_NANOS);
        int inARow = 0;
        while (inARow <= MAX_PERIODS_IN_A_ROW && isDrawn(period - inARow)) {
            inARow++;
        }
        return inARow > 0 && inARow <= MAX_PERIODS_IN_A_ROW;
    }

    private boolean isDrawn(long period) {
        return Math.floorMod(
                        Long.rotateLeft((period ^ seed) * 0x9E3779B97F4A7C15L, 29) * 0xBF58476D1CE4E5B9L >>> 33,
                        BUSY_PERIOD_EVERY)
                == 0;
    }

    @Override
    public void observe(LatencySignal what, long value, long nowNanos) {
        control.observe(what, value, nowNanos);
    }

    @Override
    public BackgroundBudget of(BackgroundWork work) {
        BackgroundBudget backgroundBudget = control.of(work);
        return new BackgroundBudget() {
            @Override
            public boolean isOpen(long nowNanos) {
                return !isBusy(nowNanos) && backgroundBudget.isOpen(nowNanos);
            }

            @Override
            public int sliceBytes(int mostBytes) {
                return backgroundBudget.sliceBytes(mostBytes);
            }

            @Override
            public void used(long bytes, long nowNanos) {
                backgroundBudget.used(bytes, nowNanos);
            }
        };
    }
}
