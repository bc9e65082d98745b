package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Clients of a {@link RingSimulation} in the worst case: a write reaches exactly W nodes of each quorum and a read
 * exactly R owners, chosen at random. A read must see every write that was acknowledged before it began.
 */
public final class RingClients {
    private static final int GIVE_UP_MILLIS = 150;

    private final class Operation {
        final RingProcess at;
        final int bootId;
        final int partition;
        final long epoch;
        final TreeSet<NodeId> waitingFor = new TreeSet<>();
        final Set<Integer> seen = new HashSet<>();
        final List<Integer> mustSee;
        final int write;
        boolean over;

        Operation(RingProcess at, int partition, int write) {
            this.at = at;
            this.bootId = at.bootId;
            this.partition = partition;
            this.epoch = at.view(partition).epoch();
            this.write = write;
            this.mustSee = write > 0 ? List.of() : List.copyOf(acknowledged.get(partition));
        }

        void end() {
            if (!over && at.bootId == bootId) {
                over = true;
                inProgress.remove(this);
                at.reportCaughtUp();
            }
        }
    }

    private final RingSimulation world;
    private final int w;
    private final int r;
    private final Map<NodeId, List<Set<Integer>>> held = new HashMap<>();
    private final List<List<Integer>> acknowledged = new ArrayList<>();
    private final Set<Operation> inProgress = new HashSet<>();
    private int writes;
    public boolean checked = true;

    public RingClients(RingSimulation world, int w, int r) {
        this.world = world;
        this.w = w;
        this.r = r;
        for (int p = 0; p < RingSimulation.PARTITIONS; p++) {
            acknowledged.add(new ArrayList<>());
        }
    }

    public int acknowledgedWrites() {
        return acknowledged.stream().mapToInt(List::size).sum();
    }

    private Set<Integer> held(NodeId node, int partition) {
        return held.computeIfAbsent(node, id -> {
                    List<Set<Integer>> fresh = new ArrayList<>();
                    for (int p = 0; p < RingSimulation.PARTITIONS; p++) {
                        fresh.add(new HashSet<>());
                    }
                    return fresh;
                })
                .get(partition);
    }

    /** Sends requests through this node, for ever. */
    public void runClients(RingProcess process) {
        if (process.isUp() && !process.isRemoved) {
            int partition = world.random.nextInt(RingSimulation.PARTITIONS);
            if (process.view(partition).serves(process.id)) {
                begin(process, partition, world.random.nextBoolean());
            }
        }
        world.after(3 + world.random.nextInt(12), () -> runClients(process));
    }

    private void begin(RingProcess process, int partition, boolean write) {
        Operation operation = new Operation(process, partition, write ? ++writes : 0);
        Topology view = process.view(partition);
        if (write) {
            view.quorums(partition).forEach(owners -> operation.waitingFor.addAll(chooseAtRandom(owners, w)));
        } else {
            operation.waitingFor.addAll(chooseAtRandom(view.readRing().owners(partition), r));
        }
        inProgress.add(operation);
        for (NodeId owner : List.copyOf(operation.waitingFor)) {
            world.send(process.id, owner, () -> ask(operation, owner));
        }
        world.after(GIVE_UP_MILLIS, operation::end);
    }

    private Collection<NodeId> chooseAtRandom(List<NodeId> owners, int many) {
        List<NodeId> left = new ArrayList<>(owners);
        while (left.size() > many) {
            left.remove(world.random.nextInt(left.size()));
        }
        return left;
    }

    private void ask(Operation operation, NodeId owner) {
        RingProcess replica = world.processes.get(owner);
        int partition = operation.partition;
        if (replica == null
                || !replica.isUp()
                || !replica.view(partition).serves(operation.at.id)
                || !replica.view(partition).owns(owner, partition)) {
            return;
        }
        Set<Integer> here = held(owner, partition);
        if (operation.write > 0) {
            here.add(operation.write);
        }
        Set<Integer> answer = operation.write > 0 ? Set.of() : Set.copyOf(here);
        world.send(owner, operation.at.id, () -> answered(operation, owner, answer));
    }

    private void answered(Operation operation, NodeId owner, Set<Integer> answer) {
        if (operation.over || operation.at.bootId != operation.bootId) {
            return;
        }
        operation.seen.addAll(answer);
        if (operation.waitingFor.remove(owner) && operation.waitingFor.isEmpty()) {
            if (operation.write > 0) {
                acknowledged.get(operation.partition).add(operation.write);
            } else if (checked && !operation.at.isRemoved && !operation.seen.containsAll(operation.mustSee)) {
                world.checks.broken("a read at " + operation.at.id + " of partition " + operation.partition
                        + " did not see an acknowledged write");
            }
            operation.end();
        }
    }

    boolean hasOlder(RingProcess process, int loop, long epoch) {
        return inProgress.stream()
                .anyMatch(o -> o.at == process && o.partition % RingSimulation.LOOPS == loop && o.epoch < epoch);
    }

    /** The process has ended, and its requests with it. */
    void forget(RingProcess process) {
        inProgress.removeIf(o -> o.at == process);
    }

    void wipe(RingProcess process) {
        held.remove(process.id);
    }

    /** Drops the partitions that the node owns by neither ring, as early as allowed. */
    void drop(RingProcess process, int loop) {
        for (int p = loop; p < RingSimulation.PARTITIONS; p += RingSimulation.LOOPS) {
            Topology view = process.view(p);
            if (view.settled().version() > 0 && !view.owns(process.id, p)) {
                held(process.id, p).clear();
            }
        }
    }

    /** @return whether the joining node has received all of the partition */
    boolean pull(RingProcess joiningNode, int partition) {
        Topology view = joiningNode.view(partition);
        for (NodeId source : view.sources(partition, joiningNode.id)) {
            RingProcess from = world.processes.get(source);
            if (from == null || !from.isUp() || world.isCut(source, joiningNode.id)) {
                return false;
            }
            Proposal theirs = from.view(partition).proposal();
            Proposal mine = view.proposal();
            if (theirs == null || mine == null || !theirs.isSameChange(mine)) {
                return false;
            }
            held(joiningNode.id, partition).addAll(held(source, partition));
        }
        return true;
    }

    /** The number of writes that each node holds, for failure messages. */
    Map<NodeId, Integer> sizes() {
        Map<NodeId, Integer> sizes = new TreeMap<>();
        held.forEach(
                (id, sets) -> sizes.put(id, sets.stream().mapToInt(Set::size).sum()));
        return sizes;
    }
}
