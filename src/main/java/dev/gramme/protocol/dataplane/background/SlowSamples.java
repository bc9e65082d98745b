package dev.gramme.protocol.dataplane.background;

/**
 * Tells whether background work is slowing clients down, so that it can be throttled. For one signal, it learns the
 * 99th percentile while there is no background work, and counts the samples during background work that are slow: above
 * twice that percentile. Not thread-safe.
 *
 * <p>The estimate rises by 5% with each sample above it, and falls by a 99th of that with each other one. So it settles
 * where one sample in a hundred is above it (stochastic approximation, Robbins and Monro 1951). That takes
 * thousands of samples from a start that is too high, so the estimate also drops to the largest sample of a series.
 */
final class SlowSamples {
    /** With fewer samples the percentile is not known. */
    static final int MIN_SAMPLES = 300;

    /** So many samples are judged together. */
    static final int JUDGED_SAMPLES = 100;

    /** The first series is short, and includes samples during background work: a joining node gets no others. */
    private static final int FIRST_SERIES = 50;

    private static final int SLOW_FACTOR = 2;
    private static final double RISE = 1.05;
    private static final double FALL = StrictMath.pow(RISE, -1.0 / 99);

    private final LatencySignal signal;
    /** The least value of the estimate, from which it can rise again. */
    private final double leastP99;

    private double p99;
    /** The estimate before it was {@linkplain #relearn learned again}; otherwise infinite. */
    private double earlierP99 = Double.POSITIVE_INFINITY;

    private int learnt;
    private boolean isFirstSeries = true;
    /** A <i>series</i> is a fixed number of consecutive samples. Its maximum is an upper bound for the percentile. */
    private int seriesSamples;

    private long seriesMax;
    private int samples;
    private int slow;
    private long allSlow;

    SlowSamples(LatencySignal signal) {
        this.signal = signal;
        this.leastP99 = signal.minLimit / 100.0;
        this.p99 = signal.initialLimit / (double) SLOW_FACTOR;
    }

    /** Adds a sample that shows the usual latency to the estimate of the percentile. */
    void learn(long sample) {
        learnt = Math.min(learnt + 1, MIN_SAMPLES);
        p99 = Math.max(leastP99, p99 * (sample > p99 ? RISE : FALL));
        addToSeries(sample);
    }

    /**
     * As {@link #learn}, but during background work that has long been at its lowest rate, so that something else must
     * be slowing clients down. That may be only a spike, so the earlier estimate is kept, and returns once a series has
     * no sample that is slow by it.
     */
    void relearn(long sample) {
        earlierP99 = Double.isFinite(earlierP99) ? earlierP99 : p99;
        learn(sample);
    }

    /**
     * Adds a sample that background work may have slowed down. It is only an upper bound, so it can lower the estimate
     * but not raise it. That is needed while the estimate may be far too high: at first, and after a spike was
     * {@linkplain #relearn learned}.
     */
    void learnBound(long sample) {
        if (isFirstSeries || p99 > earlierP99) {
            addToSeries(sample);
        }
    }

    private void addToSeries(long sample) {
        seriesMax = Math.max(seriesMax, sample);
        if (++seriesSamples == (isFirstSeries ? FIRST_SERIES : MIN_SAMPLES)) {
            p99 = Math.max(leastP99, Math.min(p99, (double) seriesMax));
            if (seriesMax <= SLOW_FACTOR * earlierP99) {
                // No sample was slow by the earlier estimate. So if a spike was learned, it has ended.
                p99 = Math.min(p99, earlierP99);
                earlierP99 = Double.POSITIVE_INFINITY;
            }
            isFirstSeries = false;
            seriesSamples = 0;
            seriesMax = 0;
        }
    }

    /** Counts a sample during background work. */
    void count(long sample) {
        samples++;
        if (sample > limit()) {
            slow++;
            allSlow++;
        }
    }

    /**
     * Whether more than one in a hundred samples was slow. At least two slow ones are needed, because one says little.
     * The count starts again after a yes, or once it has a hundred samples.
     */
    boolean takeIsSlow() {
        boolean isSlow = slow > Math.max(1, samples / JUDGED_SAMPLES);
        if (isSlow || samples >= JUDGED_SAMPLES) {
            samples = 0;
            slow = 0;
        }
        return isSlow;
    }

    /** Whether the sample is above half of the {@link #limit}, which is normally the usual 99th percentile. */
    boolean isUnusual(long sample) {
        return sample > limit() / SLOW_FACTOR;
    }

    /** Whether the sample is a third above a known usual 99th percentile. */
    boolean isNearlySlow(long sample) {
        return isKnown() && sample > limit() * 2 / 3;
    }

    boolean isKnown() {
        return learnt == MIN_SAMPLES;
    }

    /** Samples above this are slow. */
    long limit() {
        return Math.clamp(
                (long) (SLOW_FACTOR * p99), signal.minLimit, isKnown() ? signal.maxLimit : signal.initialLimit);
    }

    BackgroundStatistics.SignalStatistics statistics() {
        return new BackgroundStatistics.SignalStatistics(isKnown() ? (long) p99 : 0, limit(), allSlow);
    }
}
