package dev.gramme.runtime.doctor;

import java.util.stream.DoubleStream;

/** Decides whether a member or link is much slower, or loses much more of its time, than the others. */
final class Outliers {
    private static final int FACTOR = 3;

    /** So much is a finding even if all are alike. */
    private static final double INTOLERABLE_SHARE = 0.75;

    private static final int LATENCY_FACTOR = 10;

    /** More than the seek of a spinning disk, or a round trip within a region. */
    private static final double HARMLESS_MILLIS = 25;

    private Outliers() {}

    /** The lower quartile. The median would not do, because one sick member of three spoils four of the six links. */
    static double usual(DoubleStream shares) {
        double[] sorted = shares.sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 4];
    }

    static boolean standsOut(double share, double harmlessShare, double usualShare) {
        // On a busy host all lose time, and a sick member loses its share of what is left.
        boolean isFarWorse = share - usualShare > FACTOR * harmlessShare * (1 - usualShare);
        return share >= INTOLERABLE_SHARE || isFarWorse || (share > harmlessShare && share > FACTOR * usualShare);
    }

    static boolean isMuchSlower(double millis, double usualMillis) {
        return millis > HARMLESS_MILLIS && millis > LATENCY_FACTOR * usualMillis;
    }
}
