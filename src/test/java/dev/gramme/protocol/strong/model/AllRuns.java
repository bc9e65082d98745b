package dev.gramme.protocol.strong.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state of a tiny cluster: three owners, a write at node 0, a second request at node 1, and one crash or
 * lost disk at any node and any moment.
 */
final class AllRuns {
    private static final int OWNERS = 3;
    private static final Operation FIRST = new Operation(1, Operation.Kind.CREATE);

    // The events that happen once, as bits.
    private static final int FIRST_BEGUN = 1;
    private static final int SECOND_BEGUN = 2;
    private static final int FAULT_HAPPENED = 4;

    private final Consumer<Coordinator> second;
    private final Set<List<Object>> visited = new HashSet<>();

    private AllRuns(Consumer<Coordinator> second) {
        this.second = second;
    }

    /** Returns the number of states. */
    static int explore(Consumer<Coordinator> second, @Nullable Rule brokenRule) {
        AllRuns runs = new AllRuns(second);
        runs.visit(new Cluster(brokenRule), 0);
        return runs.visited.size();
    }

    /** @param events those that have happened */
    private void visit(Cluster cluster, int events) {
        if (!visited.add(List.of(events, cluster.state()))) {
            return;
        }
        cluster.probe();
        once(cluster, events, FIRST_BEGUN, next -> next.coordinator(0).propose(FIRST, 0));
        once(cluster, events, SECOND_BEGUN, next -> second.accept(next.coordinator(1)));
        for (int id = 0; id < OWNERS; id++) {
            int node = id;
            once(cluster, events, FAULT_HAPPENED, next -> next.crash(next.owner(node)));
            once(cluster, events, FAULT_HAPPENED, next -> next.loseDisk(next.owner(node), next.owner(Rings.GAINING)));
            stepsOf(node, cluster).forEach(step -> take(cluster, events, step));
        }
    }

    private void once(Cluster cluster, int events, int event, Consumer<Cluster> step) {
        if ((events & event) == 0) {
            take(cluster, events | event, step);
        }
    }

    private void take(Cluster cluster, int events, Consumer<Cluster> step) {
        Cluster next = cluster.copy();
        step.accept(next);
        visit(next, events);
    }

    private static List<Consumer<Cluster>> stepsOf(int node, Cluster cluster) {
        List<Consumer<Cluster>> steps = new ArrayList<>();
        cluster.messages().forEach(message -> steps.add(next -> next.deliver(message, node)));
        if (!cluster.owner(node).isComplete()) {
            cluster.owners().forEach(peer -> steps.add(next -> next.owner(node).fetch(next.owner(peer.id))));
        }
        Request request = cluster.coordinator(node).request();
        for (int voters : List.of(0b011, 0b101, 0b110, 0b111)) {
            if (request != null && Rings.containsAll(request.answered(), voters)) {
                steps.add(next -> next.coordinator(node).count(voters));
            }
        }
        return steps;
    }
}
