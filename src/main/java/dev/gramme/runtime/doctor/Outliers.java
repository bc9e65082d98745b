package dev.gramme.runtime.doctor;

import java.util.stream.DoubleStream;

/** Decides whether a member or link loses much more of its time than the others. */
final class Outliers {
    private static final int FACTOR = 3;

    /** So much is a finding even if all are alike. */
    private static final double INTOLERABLE_SHARE = 0.75;

    private Outliers() {}

    /** The lower quartile. The median would not do, because one sick member of three spoils four of the six links. */
    static double usual(DoubleStream shares) {
        double[] sorted = shares.sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 4];
    }

    static boolean standsOut(double share, double harmlessShare, double usualShare) {
        return share >= INTOLERABLE_SHARE || (share > harmlessShare && share > FACTOR * usualShare);
    }
}
