package dev.gramme.model.ring.claim;

import java.util.Arrays;

/**
 * The last step of a {@link Claim}, the assignment of partitions to nodes. The owners (replicas) of each partition are
 * already chosen, but requests prefer the first ones, so their order affects the load. This step orders the owners of
 * each partition so that every node is first for its share of the partitions that it owns, second for its share of the
 * rest, and so on, to within one.
 *
 * <p>Positions are filled one after the other, each by a flow from nodes to partitions. A solution always exists:
 * giving each owner the same fraction of every partition is a flow, and so there is one in whole numbers.
 */
final class PreferenceOrder {
    private static final int SOURCE = 0;
    private static final int SINK = 1;

    private PreferenceOrder() {}

    /**
     * Reorders the lists of {@code owners} in place: one list of node indexes for each partition. A balanced order
     * stays as it is.
     */
    static void balance(ClaimConstraints constraints, int[][] owners) {
        for (int place = 0; place < constraints.width() - 1; place++) {
            balance(constraints, owners, place);
        }
    }

    /**
     * Fills one position of all lists, from the owners at that position or after it. A node that is such a candidate in
     * n lists gets the position in n / {@code choices} of them, rounded up or down.
     */
    private static void balance(ClaimConstraints constraints, int[][] owners, int place) {
        int choices = constraints.width() - place;
        int[] candidacies = new int[constraints.nodes()];
        for (int[] list : owners) {
            for (int i = place; i < list.length; i++) {
                candidacies[list[i]]++;
            }
        }
        if (isBalanced(owners, place, candidacies, choices)) {
            return;
        }
        // The network is source -> node -> partition -> sink. A unit of flow from a node to a partition gives the node
        // this position there. It starts with the present holders, as far as their shares allow.
        MinimumCostFlow flow = new MinimumCostFlow(
                2 + constraints.nodes() + owners.length, constraints.nodes() + owners.length * (choices + 1));
        int[] fromSource = new int[constraints.nodes()];
        for (int node = 0; node < constraints.nodes(); node++) {
            fromSource[node] = flow.edge(SOURCE, 2 + node, candidacies[node] / choices, /* edgeCost= */ 0);
        }
        int[][] choice = new int[owners.length][choices];
        for (int p = 0; p < owners.length; p++) {
            int partition = 2 + constraints.nodes() + p;
            for (int i = 0; i < choices; i++) {
                choice[p][i] = flow.edge(2 + owners[p][place + i], partition, /* capacity= */ 1, /* edgeCost= */ 0);
            }
            int chosen = flow.edge(partition, SINK, /* capacity= */ 1, /* edgeCost= */ 0);
            if (!flow.isFull(fromSource[owners[p][place]])) {
                flow.push(fromSource[owners[p][place]]);
                flow.push(choice[p][0]);
                flow.push(chosen);
            }
        }
        // Whole shares come first, so that what the rounding leaves can't go to a node that already has its share.
        flow.maximise(SOURCE, SINK);
        for (int node = 0; node < constraints.nodes(); node++) {
            if (candidacies[node] % choices != 0) {
                flow.increaseCapacity(fromSource[node]);
            }
        }
        flow.maximise(SOURCE, SINK);
        choose(owners, place, choice, flow);
    }

    private static boolean isBalanced(int[][] owners, int place, int[] candidacies, int choices) {
        int[] held = new int[candidacies.length];
        for (int[] list : owners) {
            held[list[place]]++;
        }
        for (int node = 0; node < held.length; node++) {
            int whole = candidacies[node] / choices;
            int most = candidacies[node] % choices == 0 ? whole : whole + 1;
            if (held[node] < whole || held[node] > most) {
                return false;
            }
        }
        return true;
    }

    private static void choose(int[][] owners, int place, int[][] choice, MinimumCostFlow flow) {
        for (int p = 0; p < owners.length; p++) {
            int[] edges = choice[p];
            int chosen =
                    (int) Arrays.stream(edges).takeWhile(e -> !flow.isFull(e)).count();
            if (chosen == edges.length) {
                throw new IllegalStateException("no owner at place " + place + " of partition " + p);
            }
            int node = owners[p][place + chosen];
            owners[p][place + chosen] = owners[p][place];
            owners[p][place] = node;
        }
    }
}
