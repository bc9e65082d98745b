package dev.gramme.model.ring;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the fewest places that any ring with the same members and shares as a given one could move, with different
 * owners in every partition and each zone in it as often as allowed.
 *
 * <p>The algorithm uses no flow. It starts from the given ring and exchanges places along cycles of nodes and
 * partitions as long as that saves moves. When there is no such cycle, no ring moves less (no negative cycle: Klein
 * 1967).
 */
final class LeastMovement {
    private static final int NONE = -1;

    /** How often a zone may appear among the owners of one partition. */
    record Times(int least, int most) {}

    private record Arc(int from, int to, int cost, Runnable step) {}

    private final Ring before;
    private final Ring after;
    private final List<NodeId> ids;
    private final List<String> zones;
    private final int[] zoneOf;
    private final Times[] times;
    private final boolean[][] owns;

    private LeastMovement(Ring before, Ring after, Map<String, Times> allowed) {
        this.before = before;
        this.after = after;
        this.ids = List.copyOf(after.memberIds());
        this.zones = List.copyOf(allowed.keySet());
        this.zoneOf = ids.stream()
                .mapToInt(id -> zones.indexOf(after.members().get(id).zone()))
                .toArray();
        this.times = zones.stream().map(allowed::get).toArray(Times[]::new);
        this.owns = new boolean[ids.size()][after.partitions()];
        for (int p = 0; p < after.partitions(); p++) {
            for (NodeId owner : after.owners(p)) {
                owns[ids.indexOf(owner)][p] = true;
            }
        }
    }

    /** Each zone appears in each partition as evenly as its size allows, as the claim promises. */
    static int withZonesEven(Ring before, Ring after) {
        Map<String, Integer> sizes = sizes(after);
        int width = after.owners(0).size();
        int level = 1;
        while (levelled(sizes, level) < width) {
            level++;
        }
        Map<String, Times> allowed = new TreeMap<>();
        int top = level;
        sizes.forEach((zone, size) -> allowed.put(zone, new Times(Math.min(size, top - 1), Math.min(size, top))));
        return new LeastMovement(before, after, allowed).find();
    }

    /** The owners of each partition are in as many zones as possible, however unevenly. */
    static int withZonesApart(Ring before, Ring after) {
        Map<String, Integer> sizes = sizes(after);
        int width = after.owners(0).size();
        Map<String, Times> allowed = new TreeMap<>();
        boolean enough = sizes.size() >= width;
        sizes.forEach((zone, size) -> allowed.put(zone, enough ? new Times(0, 1) : new Times(1, size)));
        return new LeastMovement(before, after, allowed).find();
    }

    private static Map<String, Integer> sizes(Ring ring) {
        Map<String, Integer> sizes = new TreeMap<>();
        ring.members().values().forEach(member -> sizes.merge(member.zone(), 1, Integer::sum));
        return sizes;
    }

    private static int levelled(Map<String, Integer> sizes, int level) {
        return sizes.values().stream().mapToInt(size -> Math.min(size, level)).sum();
    }

    private int find() {
        while (saveSome()) {}
        int moved = 0;
        for (int node = 0; node < ids.size(); node++) {
            for (int p = 0; p < after.partitions(); p++) {
                moved += owns[node][p] ? price(node, p) : 0;
            }
        }
        return moved;
    }

    private int price(int node, int partition) {
        return before.owns(ids.get(node), partition) ? 0 : 1;
    }

    /** The vertices: nodes, partitions, and the share of each zone in a partition. */
    private int cell(int partition, int zone) {
        return ids.size() + partition * zones.size() + zone;
    }

    private int hub(int partition) {
        return ids.size() + after.partitions() * zones.size() + partition;
    }

    /**
     * A node that gives a place gets another one, and a node that takes one gives another. A zone of a partition passes
     * on what it may not keep.
     */
    private List<Arc> arcs() {
        List<Arc> arcs = new ArrayList<>();
        for (int p = 0; p < after.partitions(); p++) {
            int[] count = new int[zones.size()];
            for (int node = 0; node < ids.size(); node++) {
                addPlace(node, p, arcs);
                count[zoneOf[node]] += owns[node][p] ? 1 : 0;
            }
            for (int zone = 0; zone < count.length; zone++) {
                if (count[zone] < times[zone].most()) {
                    arcs.add(new Arc(cell(p, zone), hub(p), 0, () -> {}));
                }
                if (count[zone] > times[zone].least()) {
                    arcs.add(new Arc(hub(p), cell(p, zone), 0, () -> {}));
                }
            }
        }
        return arcs;
    }

    private void addPlace(int node, int p, List<Arc> arcs) {
        int cell = cell(p, zoneOf[node]);
        if (owns[node][p]) {
            arcs.add(new Arc(cell, node, -price(node, p), () -> owns[node][p] = false));
        } else {
            arcs.add(new Arc(node, cell, price(node, p), () -> owns[node][p] = true));
        }
    }

    /**
     * Bellman and Ford from all vertices at once. If something can still be improved after as many rounds as there are
     * vertices, it lies behind a cycle.
     */
    private boolean saveSome() {
        List<Arc> arcs = arcs();
        int vertices = hub(after.partitions());
        int[] distance = new int[vertices];
        Arc[] by = new Arc[vertices];
        for (int round = 0; round < vertices; round++) {
            int improved = NONE;
            for (Arc arc : arcs) {
                if (distance[arc.from()] + arc.cost() < distance[arc.to()]) {
                    distance[arc.to()] = distance[arc.from()] + arc.cost();
                    by[arc.to()] = arc;
                    improved = arc.to();
                }
            }
            if (improved == NONE) {
                return false;
            }
            if (follow(by)) {
                return true;
            }
        }
        throw new IllegalStateException("a cycle that saves something was not found");
    }

    /** Follows a cycle among the last improvements, if there is one by now. */
    private static boolean follow(Arc[] by) {
        int[] seen = new int[by.length];
        Arrays.fill(seen, NONE);
        for (int start = 0; start < by.length; start++) {
            int vertex = start;
            while (by[vertex] != null && seen[vertex] == NONE) {
                seen[vertex] = start;
                vertex = by[vertex].from();
            }
            if (by[vertex] != null && seen[vertex] == start) {
                int end = vertex;
                do {
                    by[vertex].step().run();
                    vertex = by[vertex].from();
                } while (vertex != end);
                return true;
            }
        }
        return false;
    }
}
