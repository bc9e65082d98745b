package dev.gramme.model.ring.claim;

import java.util.Arrays;
import java.util.Comparator;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;

/**
 * Computes how many places each node gets. A place is one replica of one partition.
 *
 * <p>The places follow the weights, within limits: a node has at most Q places, one for each partition, and a zone has
 * between Q times its least and Q times its most number of owners ({@link ClaimConstraints}). The others take in
 * proportion what a node or zone can't. A placement with these quotas always exists: giving each node the same
 * fraction of every partition satisfies them all, and a flow with a fractional solution also has one in whole numbers.
 *
 * <p>Fractions are rounded by the largest remainder, first for the zones, then for the nodes of each zone. Ties go to
 * the node that has the place already, then by name. So nodes of equal weight in one zone end within one place of each
 * other. With Q = 1024 and N = 3, every share is within 5% of its weight, or within one place if that is more.
 *
 * <p>There are two exceptions, in which the shares are as close to the weights as possible: a node with more than an
 * N-th of the total weight, and a zone with more or less weight than an even spread of N owners over the zones gives
 * it. Of three zones, each has a third of the places, even if one has half of the weight.
 */
final class Quota {
    /** Remainders that differ by less are equal. This is far above the rounding error, and far below a place. */
    private static final double GRAIN = 1e-6;

    private static final int HALVINGS = 100;

    private final ClaimConstraints constraints;

    Quota(ClaimConstraints constraints) {
        this.constraints = constraints;
    }

    /** @param current the number of places that each node has now */
    static int[] of(ClaimConstraints constraints, int[] current) {
        return new Quota(constraints).quotas(current);
    }

    private int[] quotas(int[] current) {
        int places = constraints.partitions() * constraints.width();
        double level = levelWhere(places, this::ofAllZones);
        double[] ofZone = new double[constraints.zones()];
        int[] zoneHad = new int[constraints.zones()];
        Arrays.setAll(ofZone, zone -> ofZone(zone, level));
        for (int node = 0; node < constraints.nodes(); node++) {
            zoneHad[constraints.zoneOf(node)] += current[node];
        }
        int[] all = IntStream.range(0, constraints.zones()).toArray();
        int[] zoneQuota = new int[constraints.zones()];
        round(all, ofZone, places, zoneHad, zoneQuota);
        int[] quota = new int[constraints.nodes()];
        for (int zone : all) {
            int[] nodes = IntStream.range(0, constraints.nodes())
                    .filter(n -> constraints.zoneOf(n) == zone)
                    .toArray();
            double zoneLevel = levelWhere(zoneQuota[zone], l -> ofNodes(zone, l));
            double[] ideal = new double[constraints.nodes()];
            Arrays.setAll(ideal, node -> ofNode(node, zoneLevel));
            round(nodes, ideal, zoneQuota[zone], current, quota);
        }
        return quota;
    }

    /**
     * Finds the level, in places per unit of weight, at which {@code taken} reaches {@code places}. {@code taken} must
     * not decrease.
     */
    private double levelWhere(double places, DoubleUnaryOperator taken) {
        double low = 0;
        // No weight is below 1, so at this level every node has all the places that it can hold.
        double high = constraints.partitions();
        for (int i = 0; i < HALVINGS; i++) {
            double middle = (low + high) / 2;
            if (taken.applyAsDouble(middle) < places) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return high;
    }

    private double ofNode(int node, double level) {
        return Math.min(level * constraints.weight(node), constraints.partitions());
    }

    private double ofNodes(int zone, double level) {
        double sum = 0;
        for (int node = 0; node < constraints.nodes(); node++) {
            sum += constraints.zoneOf(node) == zone ? ofNode(node, level) : 0;
        }
        return sum;
    }

    private double ofZone(int zone, double level) {
        double least = (double) constraints.zoneLeast(zone) * constraints.partitions();
        double most = (double) constraints.zoneMost(zone) * constraints.partitions();
        return Math.max(least, Math.min(most, ofNodes(zone, level)));
    }

    private double ofAllZones(double level) {
        double sum = 0;
        for (int zone = 0; zone < constraints.zones(); zone++) {
            sum += ofZone(zone, level);
        }
        return sum;
    }

    /**
     * Rounds the ideal shares down, and gives the places that are left to the largest remainders. Among equals, one
     * that holds the place already goes first, so that rounding moves no data.
     */
    private static void round(int[] takers, double[] ideal, int total, int[] current, int[] into) {
        int left = total;
        for (int taker : takers) {
            // A share that is whole but for a rounding error must not lose a place.
            into[taker] = (int) Math.floor(ideal[taker] + GRAIN);
            left -= into[taker];
        }
        int[] inOrder = Arrays.stream(takers)
                .boxed()
                .sorted(Comparator.comparingLong((Integer t) -> -grains(ideal[t] - into[t]))
                        .thenComparingInt(t -> into[t] - current[t])
                        .thenComparingInt(t -> t))
                .mapToInt(Integer::intValue)
                .toArray();
        for (int i = 0; i < left; i++) {
            into[inOrder[i]]++;
        }
    }

    private static long grains(double remainder) {
        return Math.round(remainder / GRAIN);
    }
}
