package dev.gramme.model.ring.claim;

import java.util.Arrays;
import java.util.PriorityQueue;

/**
 * A flow network that finds a maximum flow of minimum cost. It looks for the cheapest paths (Dijkstra with potentials,
 * after Edmonds and Karp 1972), and fills all of them at once (blocking flows, after Dinic 1970).
 *
 * <p>Edge {@code e} and its reverse {@code e ^ 1} share their flow: what one carries is free capacity of the other.
 *
 * <p>The assignment of partitions to nodes uses it to find the placement that moves the fewest replicas. Add all edges,
 * optionally {@link #push} a starting flow, call {@link #maximise}, and read the result with {@link #isFull}.
 */
final class MinimumCostFlow {
    private static final int INFINITE = Integer.MAX_VALUE;

    /** For each vertex its first outgoing edge, from which {@link #next} leads to the others; -1 ends a list. */
    private final int[] head;

    private final int[] next;
    private final int[] to;
    private final int[] residual;
    private final byte[] cost;
    private final int[] potential;
    private int edges;

    MinimumCostFlow(int vertices, int maxEdges) {
        head = new int[vertices];
        Arrays.fill(head, -1);
        next = new int[2 * maxEdges];
        to = new int[2 * maxEdges];
        residual = new int[2 * maxEdges];
        cost = new byte[2 * maxEdges];
        potential = new int[vertices];
    }

    /**
     * Adds an edge and returns its number.
     *
     * @param edgeCost for each unit, 0 or 1
     */
    int edge(int from, int target, int capacity, int edgeCost) {
        addHalf(from, target, capacity, edgeCost);
        addHalf(target, from, 0, -edgeCost);
        return edges - 2;
    }

    private void addHalf(int from, int target, int capacity, int edgeCost) {
        to[edges] = target;
        residual[edges] = capacity;
        cost[edges] = (byte) edgeCost;
        next[edges] = head[from];
        head[from] = edges++;
    }

    /** Whether the edge has no free capacity. */
    boolean isFull(int edge) {
        return residual[edge] == 0;
    }

    /**
     * Sends one unit over an edge before {@link #maximise}. Use it only for complete paths, and for edges without cost:
     * the search for cheapest paths requires that the flow so far is the cheapest of its size.
     */
    void push(int edge) {
        if (residual[edge] == 0 || cost[edge] != 0) {
            throw new IllegalStateException("edge " + edge + " is full, or has a cost");
        }
        residual[edge]--;
        residual[edge ^ 1]++;
    }

    /**
     * Adds one to the capacity of an edge. After {@link #maximise}, this is allowed only in a network without costs.
     * Otherwise the flow so far might no longer be the cheapest of its size.
     */
    void increaseCapacity(int edge) {
        residual[edge]++;
    }

    /** Increases the flow to its maximum, and returns by how much it grew. */
    int maximise(int source, int sink) {
        int added = 0;
        int[] level = new int[head.length];
        while (updatePotentials(source, sink)) {
            while (rankByDistance(source, sink, level)) {
                added += fillRankedPaths(source, sink, level);
            }
        }
        return added;
    }

    /**
     * Updates the potentials, so that the cheapest paths cost nothing and all others something. Returns false if there
     * is no path.
     */
    private boolean updatePotentials(int source, int sink) {
        int[] distance = new int[head.length];
        Arrays.fill(distance, INFINITE);
        distance[source] = 0;
        // An entry has the distance in its high 32 bits, and the vertex in its low ones.
        PriorityQueue<Long> queue = new PriorityQueue<>();
        queue.add((long) source);
        for (Long entry = queue.poll(); entry != null; entry = queue.poll()) {
            int vertex = (int) (entry & INFINITE);
            int reached = (int) (entry >>> 32);
            if (reached > distance[vertex]) {
                continue;
            }
            if (vertex == sink) {
                break;
            }
            for (int e = head[vertex]; e >= 0; e = next[e]) {
                int length = reached + reducedCost(vertex, e);
                if (residual[e] > 0 && length < distance[to[e]]) {
                    distance[to[e]] = length;
                    queue.add((long) length << 32 | to[e]);
                }
            }
        }
        if (distance[sink] == INFINITE) {
            return false;
        }
        for (int v = 0; v < potential.length; v++) {
            // The search has stopped at the sink, so longer distances are not final. Capping them keeps all reduced
            // costs from becoming negative, as Dijkstra's algorithm requires.
            potential[v] += Math.min(distance[v], distance[sink]);
        }
        return true;
    }

    private int reducedCost(int from, int edge) {
        return cost[edge] + potential[from] - potential[to[edge]];
    }

    /**
     * Ranks the vertices by their distance from the source, along edges that have capacity left and a reduced cost of
     * 0. Returns whether the sink can be reached.
     */
    private boolean rankByDistance(int source, int sink, int[] level) {
        Arrays.fill(level, INFINITE);
        int[] queue = new int[head.length];
        int size = 1;
        queue[0] = source;
        level[source] = 0;
        for (int i = 0; i < size; i++) {
            int vertex = queue[i];
            for (int e = head[vertex]; e >= 0; e = next[e]) {
                if (residual[e] > 0 && level[to[e]] == INFINITE && reducedCost(vertex, e) == 0) {
                    level[to[e]] = level[vertex] + 1;
                    queue[size++] = to[e];
                }
            }
        }
        return level[sink] != INFINITE;
    }

    /**
     * Fills paths that go up one rank with each step, until there are none. Uses a stack, because a path may be long.
     */
    private int fillRankedPaths(int source, int sink, int[] level) {
        int[] arc = head.clone();
        int[] path = new int[head.length];
        int depth = 0;
        int vertex = source;
        int added = 0;
        while (true) {
            if (vertex == sink) {
                for (int i = 0; i < depth; i++) {
                    residual[path[i]]--;
                    residual[path[i] ^ 1]++;
                }
                added++;
                depth = 0;
                vertex = source;
            }
            while (arc[vertex] >= 0 && !steps(vertex, arc[vertex], level)) {
                arc[vertex] = next[arc[vertex]];
            }
            if (arc[vertex] >= 0) {
                path[depth++] = arc[vertex];
                vertex = to[arc[vertex]];
            } else if (depth == 0) {
                return added;
            } else {
                vertex = to[path[--depth] ^ 1];
                arc[vertex] = next[arc[vertex]];
            }
        }
    }

    private boolean steps(int from, int edge, int[] level) {
        return residual[edge] > 0 && level[to[edge]] == level[from] + 1 && reducedCost(from, edge) == 0;
    }
}
