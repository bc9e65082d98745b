package dev.gramme.protocol.dataplane.background;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Throttles a node's background work to what clients' latency allows: the admission controller of the Dynamo paper,
 * section 6.5. Each kind of work in each thread or data loop has a {@link BackgroundBudget}. It asks the budget before
 * each slice, and reports afterwards how many bytes it has used. Not thread-safe.
 *
 * <p><b>Rate.</b> Without clients the rate is the highest. Under load it follows their latency: four times a second the
 * {@link AdaptiveRate} falls if more than one answer in a hundred was slow, and otherwise rises while work is waiting.
 * The rate never falls to zero, because postponed work piles up.
 *
 * <p><b>Baseline.</b> {@link SlowSamples} learns the usual latency while no background work runs. A node that has had
 * no such quiet time yet, such as one that joins a busy cluster, learns it while the rate is at its minimum. So does
 * a node whose rate has stayed there for ten seconds, because something else must be slowing its clients down.
 *
 * <p><b>Fairness.</b> The budgets that are waiting get their slices round-robin, whatever their kind of work. A slice
 * is a fixed fraction of the rate, because a loop or a disk does nothing else while it handles one. Work that
 * restores lost replicas is paced separately, by the {@link RecoveryRate}.
 */
public final class BackgroundController implements BackgroundAdmission {
    static final double IDLE_BYTES_PER_SECOND = 1 << 30;
    static final int SLICES_A_SECOND = 40;

    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long WINDOW_NANOS = SECOND_NANOS / 4;

    /** The largest slice while there are clients, who wait while their loop handles it. */
    private static final int MAX_SLICE_BYTES = 256 << 10;

    /** The rate rises only after so many answers, or after a second. */
    private static final int ANSWERS_PER_RAISE = 10;

    /** Latency is as usual unless more than one of so many answers is above the usual 99th percentile. */
    private static final int ANSWERS_PER_UNUSUAL = 20;

    /** Less background work than this in a window counts as none. */
    private static final long QUIET_BYTES = 4 << 10;
    /** It is quiet after so many windows without background work. */
    private static final int QUIET_WINDOWS = 8;
    /** Without an answer for this time, there are no clients. */
    private static final long CLIENTS_GONE_NANOS = 2 * SECOND_NANOS;

    /** After work has run near the lowest rate for this long, the usual latency is learned again. */
    private static final long RELEARN_NANOS = 10 * SECOND_NANOS;

    /** Unused time that work may make up for, because it asks once a tick. */
    private static final long MAX_CREDIT_NANOS = SECOND_NANOS / 40;

    /** With this much unused time there is enough for all, so nobody waits for another one's next tick. */
    private static final long AMPLE_CREDIT_NANOS = MAX_CREDIT_NANOS / 2;
    /** The longest time that a loop or thread waits after a slice, however large that was. */
    static final long MAX_DEFICIT_NANOS = 2 * SECOND_NANOS;

    /**
     * Work whose steps are larger than a slice. It delays other work by one slice only, and waits out the rest, its
     * <em>deficit</em>, alone.
     */
    private static final Set<BackgroundWork> OF_FILES =
            EnumSet.of(BackgroundWork.CHECKPOINTS, BackgroundWork.MERGES, BackgroundWork.COPIES, BackgroundWork.SCRUB);

    /** The limit of {@link #prepaidBytes}, so that old reads can't pay for many later slices. */
    private static final long MAX_PREPAID_BYTES = 4 << 20;

    private final boolean isAdaptive;
    private final Map<LatencySignal, SlowSamples> signals = new EnumMap<>(LatencySignal.class);
    private final List<LoopBudget> budgets = new ArrayList<>();
    /** By kind of work, the bytes that were charged as reads, and that no slice has reported yet. */
    private final long[] prepaidBytes = new long[BackgroundWork.values().length];

    private boolean isStarted;
    private final AdaptiveRate rate = new AdaptiveRate();
    private final RecoveryRate recovery = new RecoveryRate();

    /** Since when work has run near the lowest rate. */
    private long nearFloorNanos;

    /** When the next slice of any budget may begin. Each slice moves it on by its size divided by the rate. */
    private long nextSliceNanos;

    private long lastClientNanos;
    /** Counts the admitted slices. The waiting budget whose last slice is the oldest goes next. */
    private long turns;

    /** When the current window began. Latency and background bytes are collected per window of a quarter second. */
    private long windowNanos;

    private long windowBytes;
    /** Whether the rate has made any work wait since {@link #judgedNanos}. If not, there is no reason to raise it. */
    private boolean isWorkHeldBack;
    /** When {@link #adjustRate} last ran. The counts of answers to clients below begin then. */
    private long judgedNanos;

    private int answers;
    private int unusualAnswers;
    private int nearlySlowAnswers;
    private int slowAnswers;
    /** The number of consecutive windows without background work, up to {@link #QUIET_WINDOWS}. */
    private int quietWindows = QUIET_WINDOWS;

    private long lowered;
    private long raised;

    public BackgroundController(BackgroundPace pace) {
        this.isAdaptive = pace == BackgroundPace.ADAPTIVE;
        for (LatencySignal what : LatencySignal.values()) {
            signals.put(what, new SlowSamples(what));
        }
    }

    private void start(long nowNanos) {
        if (!isStarted) {
            isStarted = true;
            nextSliceNanos = nowNanos;
            judgedNanos = nowNanos;
            nearFloorNanos = nowNanos;
            windowNanos = nowNanos;
            lastClientNanos = nowNanos - CLIENTS_GONE_NANOS;
        }
    }

    @Override
    public void observe(LatencySignal what, long value, long nowNanos) {
        start(nowNanos);
        SlowSamples signal = signal(what);
        boolean isQuiet = quietWindows == QUIET_WINDOWS && windowBytes < QUIET_BYTES;
        // See "Baseline" above. In the last case the work may have slowed the sample, so it can only lower the
        // estimate.
        if (isQuiet || (!signal.isKnown() && rate.bytesPerSecond() == AdaptiveRate.MIN_BYTES_PER_SECOND)) {
            signal.learn(value);
        } else if (windowNanos - nearFloorNanos >= RELEARN_NANOS) {
            signal.relearn(value);
        } else {
            signal.learnBound(value);
        }
        if (!isQuiet) {
            signal.count(value);
        }
        if (what.isFromClients) {
            lastClientNanos = nowNanos;
            answers++;
            unusualAnswers += signal.isUnusual(value) ? 1 : 0;
            nearlySlowAnswers += signal.isNearlySlow(value) ? 1 : 0;
            slowAnswers += value > signal.limit() ? 1 : 0;
        }
        if (nowNanos - windowNanos >= WINDOW_NANOS) {
            windowNanos = nowNanos;
            endWindow();
        }
    }

    private void endWindow() {
        boolean isSlow = false;
        for (Map.Entry<LatencySignal, SlowSamples> signal : signals.entrySet()) {
            isSlow |= signal.getValue().takeIsSlow() && signal.getKey().isFromClients;
        }
        if (isSlow || answers >= ANSWERS_PER_RAISE || windowNanos - judgedNanos >= SECOND_NANOS) {
            adjustRate(isSlow);
        }
        quietWindows = windowBytes < QUIET_BYTES ? Math.min(quietWindows + 1, QUIET_WINDOWS) : 0;
        windowBytes = 0;
        boolean isUnused = quietWindows == QUIET_WINDOWS || !hasClients(windowNanos);
        if (isUnused) {
            rate.startAgain();
        }
        // The ten seconds until the baseline is learned again count only while work is held near the lowest rate.
        if (isUnused || rate.bytesPerSecond() >= 2 * AdaptiveRate.MIN_BYTES_PER_SECOND) {
            nearFloorNanos = windowNanos;
        }
    }

    /**
     * Halves the rate if clients are slow, eases it if more than one answer in a hundred is nearly slow, and else
     * raises it. The last two need work that was held back: otherwise the rate was not in use, and the answers say
     * nothing about it.
     */
    private void adjustRate(boolean isSlow) {
        if (isSlow) {
            lowered++;
            rate.lower();
        } else if (isWorkHeldBack && nearlySlowAnswers > Math.max(1, answers / SlowSamples.JUDGED_SAMPLES)) {
            lowered++;
            rate.ease();
        } else if (isWorkHeldBack && answers > 0 && slowAnswers <= answers / SlowSamples.JUDGED_SAMPLES) {
            raised++;
            rate.raise(unusualAnswers <= answers / ANSWERS_PER_UNUSUAL);
        }
        judgedNanos = windowNanos;
        answers = 0;
        unusualAnswers = 0;
        nearlySlowAnswers = 0;
        slowAnswers = 0;
        isWorkHeldBack = false;
    }

    private boolean hasClients(long nowNanos) {
        return isStarted && nowNanos - lastClientNanos < CLIENTS_GONE_NANOS;
    }

    /** The present rate. */
    double bytesPerSecond(long nowNanos) {
        return hasClients(nowNanos) ? rate.bytesPerSecond() : IDLE_BYTES_PER_SECOND;
    }

    SlowSamples signal(LatencySignal what) {
        return Objects.requireNonNull(signals.get(what));
    }

    @Override
    public BackgroundBudget of(BackgroundWork work) {
        LoopBudget budget = new LoopBudget(work);
        budgets.add(budget);
        return budget;
    }

    /**
     * Charges the bytes that work has read from files, which may be many more than it finds there. The work later
     * reports its slices too, so the bytes are noted as prepaid, or it would wait for them twice.
     */
    @Override
    public void chargeRead(BackgroundWork work, long bytes, long nowNanos) {
        start(nowNanos);
        windowBytes += bytes;
        // A recovery has its own allowance, so its reads must not delay the other work.
        if (!recovery.mayBeReading(work, nowNanos)) {
            prepaidBytes[work.ordinal()] = Math.min(MAX_PREPAID_BYTES, prepaidBytes[work.ordinal()] + bytes);
            nextSliceNanos = delayed(nextSliceNanos, nanosFor(bytes, nowNanos), nowNanos);
        }
    }

    /** The size of the largest member sets the minimum rate of a recovery. */
    public void setLargestMember(long storedBytes) {
        recovery.setLargestMember(storedBytes);
    }

    private long nanosFor(long bytes, long nowNanos) {
        return (long) (bytes * (double) SECOND_NANOS / bytesPerSecond(nowNanos));
    }

    /**
     * Returns when the next slice may begin, after one that was due at {@code dueNanos}. Both bounds are needed: a long
     * idle time must not allow a burst, nor one huge step stop all work for long.
     */
    static long delayed(long dueNanos, long costNanos, long nowNanos) {
        return Math.min(nowNanos + MAX_DEFICIT_NANOS, Math.max(dueNanos, nowNanos - MAX_CREDIT_NANOS) + costNanos);
    }

    /** The work of one kind in one loop or thread. */
    private final class LoopBudget implements BackgroundBudget {
        /** Work that has not asked again for this time no longer waits. */
        private static final long WAITING_NANOS = 50_000_000;

        private final BackgroundWork work;
        /**
         * Whether its last request was refused, other than for its own deficit. It then takes part in the round-robin.
         */
        private boolean isHeldBack;

        private long askedNanos;
        private long usedNanos;
        /** How long after {@link #usedNanos} this budget stays closed, because it has used more than its slices. */
        private long deficitNanos;
        /** The number of its last turn. */
        private long turn;

        private long slices;
        private long bytes;
        private long heldBack;

        LoopBudget(BackgroundWork work) {
            this.work = work;
        }

        @Override
        public boolean isOpen(long nowNanos) {
            if (!isAdaptive) {
                return true;
            }
            start(nowNanos);
            // A slice needs three things: the shared rate allows one, this budget has waited out its own oversized
            // steps, and it is this budget's turn.
            boolean isFree = nowNanos - nextSliceNanos >= 0;
            boolean isInDeficit = deficitNanos(nowNanos) > 0;
            boolean isOpen = isFree && !isInDeficit && hasTurn(nowNanos);
            isWorkHeldBack |= !isFree || isInDeficit;
            if (isOpen) {
                turn = ++turns;
            } else {
                heldBack++;
            }
            askedNanos = nowNanos;
            isHeldBack = !isOpen && !isInDeficit;
            return isOpen;
        }

        /** Whether there is enough for all, or no waiting budget had its last turn before this one's. */
        private boolean hasTurn(long nowNanos) {
            return nowNanos - nextSliceNanos >= AMPLE_CREDIT_NANOS
                    || budgets.stream().noneMatch(other -> other.isWaiting(nowNanos) && other.turn < turn);
        }

        boolean isWaiting(long nowNanos) {
            return isHeldBack && nowNanos - askedNanos < WAITING_NANOS;
        }

        @Override
        public int sliceBytes(int mostBytes) {
            return isAdaptive && hasClients(askedNanos) ? Math.min(mostBytes, sliceBytesWithClients()) : mostBytes;
        }

        @Override
        public void used(long usedBytes, long nowNanos) {
            start(nowNanos);
            slices++;
            bytes += usedBytes;
            long prepaid = Math.min(usedBytes, prepaidBytes[work.ordinal()]);
            prepaidBytes[work.ordinal()] -= prepaid;
            // The prepaid bytes were counted by chargeRead().
            windowBytes += usedBytes - prepaid;
            // The bytes are converted to time at the present rate. All budgets wait for ofAllNanos of it; the rest, if
            // any, is this budget's own deficit.
            long nanos = nanosFor(usedBytes - prepaid, nowNanos);
            long ofAllNanos = OF_FILES.contains(work) ? Math.min(nanos, SECOND_NANOS / SLICES_A_SECOND) : nanos;
            nextSliceNanos = delayed(nextSliceNanos, ofAllNanos, nowNanos);
            deficitNanos = Math.min(MAX_DEFICIT_NANOS, deficitNanos(nowNanos) + nanos - ofAllNanos);
            usedNanos = nowNanos;
        }

        @Override
        public BackgroundBudget forRecovery() {
            return isAdaptive ? new RecoveryBudget(this) : this;
        }

        /** How long it still waits for what it used beyond slices. */
        private long deficitNanos(long nowNanos) {
            return deficitNanos == 0 ? 0 : Math.max(0, deficitNanos - (nowNanos - usedNanos));
        }

        BackgroundStatistics.Work statistics(long nowNanos) {
            return new BackgroundStatistics.Work(slices, bytes, heldBack, isWaiting(nowNanos) ? 1 : 0);
        }
    }

    /** Counts in the statistics of the ordinary budget, but takes none of its turns. */
    private final class RecoveryBudget implements BackgroundBudget {
        private final LoopBudget ordinary;
        private long askedNanos;

        RecoveryBudget(LoopBudget ordinary) {
            this.ordinary = ordinary;
        }

        @Override
        public boolean isOpen(long nowNanos) {
            askedNanos = nowNanos;
            boolean isOpen = recovery.isOpen(ordinary.work, nowNanos);
            isWorkHeldBack |= !isOpen;
            ordinary.heldBack += isOpen ? 0 : 1;
            return isOpen;
        }

        @Override
        public int sliceBytes(int mostBytes) {
            long withClients = Math.max(sliceBytesWithClients(), recovery.minSliceBytes());
            return hasClients(askedNanos) ? (int) Math.min(mostBytes, withClients) : mostBytes;
        }

        @Override
        public void used(long bytes, long nowNanos) {
            used(bytes, 0, nowNanos);
        }

        @Override
        public void used(long payloadBytes, long surchargeBytes, long nowNanos) {
            long bytes = payloadBytes + surchargeBytes;
            ordinary.slices++;
            ordinary.bytes += bytes;
            windowBytes += bytes;
            recovery.used(ordinary.work, payloadBytes, nanosFor(bytes, nowNanos), nowNanos);
        }
    }

    private int sliceBytesWithClients() {
        return Math.min(MAX_SLICE_BYTES, (int) (rate.bytesPerSecond() / SLICES_A_SECOND));
    }

    /** The statistics at this moment. */
    public BackgroundStatistics statistics(long nowNanos) {
        Map<BackgroundWork, BackgroundStatistics.Work> work = new EnumMap<>(BackgroundWork.class);
        budgets.forEach(
                budget -> work.merge(budget.work, budget.statistics(nowNanos), BackgroundStatistics.Work::plus));
        Map<LatencySignal, BackgroundStatistics.SignalStatistics> foreground = new EnumMap<>(LatencySignal.class);
        signals.forEach((what, signal) -> foreground.put(what, signal.statistics()));
        double present = isAdaptive ? bytesPerSecond(nowNanos) : Double.POSITIVE_INFINITY;
        return new BackgroundStatistics(present, lowered, raised, work, foreground);
    }
}
