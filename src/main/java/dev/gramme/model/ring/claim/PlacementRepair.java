package dev.gramme.model.ring.claim;

import dev.gramme.model.ring.Ring;
import java.util.Arrays;

/**
 * The second step of a {@link Claim}. It changes a desired placement, such as the previous ring, as little as possible
 * until each node has its quota of places, and each zone has between its <em>least</em> and its <em>most</em> of the
 * owners of every partition. A place is a unit of flow in this network, whose edges are labelled with their capacities:
 *
 * <pre>
 *   source --quota--> node --1--> (partition, its zone) --least--------------------> sink
 *                                        \--most - least--> partition --the rest--> sink
 * </pre>
 *
 * <p>A full flow is a valid placement: the owners differ, every zone of a partition has between its least and its most
 * owners, and every quota is met. A place costs 1 if it was not desired. The flow starts with those desired places that
 * fit, which cost nothing, and grows along the cheapest paths. So the result has the lowest cost.
 */
final class PlacementRepair {
    private static final int SOURCE = 0;
    private static final int SINK = 1;

    private final ClaimConstraints constraints;
    private final int[] quota;
    private final MinimumCostFlow flow;
    /** The edges from the source, by node. This and the following arrays hold the numbers of edges in {@link #flow}. */
    private final int[] fromSource;
    /** By node and partition: full if the node owns the partition. */
    private final int[][] place;
    /** By partition and zone: carries the owners that the zone must have. */
    private final int[][] minimum;
    /** By partition and zone: carries the further owners that the zone may have. */
    private final int[][] extra;
    /** By partition: carries the further owners of all zones together. */
    private final int[] rest;

    PlacementRepair(ClaimConstraints constraints, int[] quota) {
        int partitions = constraints.partitions();
        this.constraints = constraints;
        this.quota = quota;
        int cells = partitions * constraints.zones();
        this.flow = new MinimumCostFlow(
                2 + constraints.nodes() + cells + partitions,
                constraints.nodes() * (1 + partitions) + 2 * cells + partitions);
        this.fromSource = new int[constraints.nodes()];
        this.place = new int[constraints.nodes()][partitions];
        this.minimum = new int[partitions][constraints.zones()];
        this.extra = new int[partitions][constraints.zones()];
        this.rest = new int[partitions];
    }

    /**
     * Returns the owners of each partition, in no particular order.
     *
     * @param desired lists of different nodes; entries below 0 are open
     */
    int[][] from(int[][] desired) {
        addPlaces(desired);
        addPartitions();
        keep(desired);
        int moved = flow.maximise(SOURCE, SINK);
        int[][] owners = new int[constraints.partitions()][constraints.width()];
        int[] filled = new int[constraints.partitions()];
        for (int node = 0; node < constraints.nodes(); node++) {
            for (int p = 0; p < constraints.partitions(); p++) {
                if (flow.isFull(place[node][p])) {
                    owners[p][filled[p]++] = node;
                }
            }
        }
        for (int p = 0; p < filled.length; p++) {
            if (filled[p] != constraints.width()) {
                throw new IllegalStateException("partition " + p + " has " + filled[p] + " owners of "
                        + constraints.width() + " after " + moved);
            }
        }
        return owners;
    }

    /**
     * Adds the places in a different order for each node, so that a new node takes partitions from all over the ring.
     */
    private void addPlaces(int[][] desired) {
        for (int node = 0; node < constraints.nodes(); node++) {
            fromSource[node] = flow.edge(SOURCE, vertex(node), quota[node], /* edgeCost= */ 0);
            for (int p : inOwnOrder(node)) {
                int cost = ClaimConstraints.indexIn(desired[p], node) < 0 ? 1 : 0;
                place[node][p] = flow.edge(vertex(node), cell(p, constraints.zoneOf(node)), /* capacity= */ 1, cost);
            }
        }
    }

    private void addPartitions() {
        for (int p = 0; p < constraints.partitions(); p++) {
            int free = constraints.width();
            for (int zone = 0; zone < constraints.zones(); zone++) {
                int least = constraints.zoneLeast(zone);
                free -= least;
                minimum[p][zone] = flow.edge(cell(p, zone), SINK, least, /* edgeCost= */ 0);
                extra[p][zone] =
                        flow.edge(cell(p, zone), hub(p), constraints.zoneMost(zone) - least, /* edgeCost= */ 0);
            }
            rest[p] = flow.edge(hub(p), SINK, free, /* edgeCost= */ 0);
        }
    }

    /**
     * Keeps the desired places that fit. A node with more than its quota gives up places of partitions from which the
     * fewest were taken so far, because a node that gains places can take only one in each partition.
     */
    private void keep(int[][] desired) {
        int[] current = constraints.count(desired);
        int[] open = new int[constraints.partitions()];
        boolean[][] released = new boolean[constraints.nodes()][constraints.partitions()];
        for (int p = 0; p < open.length; p++) {
            open[p] = (int) Arrays.stream(desired[p]).filter(n -> n < 0).count();
        }
        for (int node = 0; node < constraints.nodes(); node++) {
            int excess = current[node] - quota[node];
            for (int round = 0; excess > 0; round++) {
                for (int p : inOwnOrder(node)) {
                    if (excess > 0
                            && open[p] == round
                            && !released[node][p]
                            && ClaimConstraints.indexIn(desired[p], node) >= 0) {
                        released[node][p] = true;
                        open[p]++;
                        excess--;
                    }
                }
            }
        }
        for (int p = 0; p < open.length; p++) {
            for (int node : desired[p]) {
                if (node >= 0 && !released[node][p]) {
                    keep(node, p);
                }
            }
        }
    }

    /** Starts the flow with this place, unless its zone or its partition has no room left for it. */
    private void keep(int node, int p) {
        int zone = constraints.zoneOf(node);
        boolean fillsMinimum = !flow.isFull(minimum[p][zone]);
        if (fillsMinimum || (!flow.isFull(extra[p][zone]) && !flow.isFull(rest[p]))) {
            flow.push(fromSource[node]);
            flow.push(place[node][p]);
            if (fillsMinimum) {
                flow.push(minimum[p][zone]);
            } else {
                flow.push(extra[p][zone]);
                flow.push(rest[p]);
            }
        }
    }

    /**
     * Returns all partitions in a pseudo-random order that depends on the node. Each sort key has random high bits, and
     * the partition in its low 16 bits.
     */
    private int[] inOwnOrder(int node) {
        long[] keys = new long[constraints.partitions()];
        for (int p = 0; p < keys.length; p++) {
            keys[p] = constraints.pseudoRandom(node, p) & -Ring.MAX_PARTITIONS | p;
        }
        Arrays.sort(keys);
        return Arrays.stream(keys)
                .mapToInt(key -> (int) (key & Ring.MAX_PARTITIONS - 1))
                .toArray();
    }

    private int vertex(int node) {
        return 2 + node;
    }

    /** Returns the vertex for the owners of a partition in one zone. */
    private int cell(int partition, int zone) {
        return 2 + constraints.nodes() + partition * constraints.zones() + zone;
    }

    /** Returns the vertex for a partition as a whole. */
    private int hub(int partition) {
        return 2 + constraints.nodes() + constraints.partitions() * constraints.zones() + partition;
    }
}
