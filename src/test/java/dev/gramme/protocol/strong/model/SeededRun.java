package dev.gramme.protocol.strong.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Takes random steps of a cluster, all from one seed. Then it lets the cluster recover, and demands answers. */
final class SeededRun {
    private static final int STRETCHES = 6;
    private static final int STEPS_PER_STRETCH = 12;
    private static final List<Operation.Kind> KINDS = List.of(Operation.Kind.values());

    private enum Action {
        PROPOSE(5),
        LOOK(2),
        GO_ON(2),
        DELIVER_LATE(2),
        COPY(1),
        PURGE(2),
        FETCH(1),
        ADVANCE(2),
        SETTLE(1),
        CRASH(1),
        LOSE_DISK(2);

        final int weight;

        Action(int weight) {
            this.weight = weight;
        }
    }

    private final SplittableRandom random;
    private final Cluster cluster;
    private final List<Owner> owners;
    private final List<Operation> writes = new ArrayList<>();
    private int operations;
    private int clock;
    /** The chance that a step reaches a node. */
    private int reachPercent;

    SeededRun(long seed, @Nullable Rule brokenRule) {
        this.random = new SplittableRandom(seed);
        this.cluster = new Cluster(brokenRule);
        this.owners = cluster.owners();
    }

    /** Runs differ in the actions that they leave out or favour (Groce et al. 2012, "Swarm Testing"). */
    Cluster run() {
        if (random.nextBoolean()) {
            owners.get(Rings.GAINING).loseDisk(Rings.OLD); // It is a fresh node.
        }
        List<Action> actions = new ArrayList<>();
        for (Action action : Action.values()) {
            int factor = action == Action.PROPOSE ? 1 : Math.max(0, random.nextInt(5) - 1);
            actions.addAll(Collections.nCopies(action.weight * factor, action));
        }
        for (int stretch = 0; stretch < STRETCHES; stretch++) {
            reachPercent = 40 + random.nextInt(4) * 20;
            for (int step = 0; step < STEPS_PER_STRETCH; step++) {
                take(pick(actions), pick(owners));
                cluster.probe();
            }
        }
        recover();
        return cluster;
    }

    private <T> T pick(List<T> some) {
        return pickOfLast(some.size(), some);
    }

    private <T> T pickOfLast(int count, List<T> some) {
        return some.get(some.size() - 1 - random.nextInt(Math.min(count, some.size())));
    }

    private void atSomeNodes(Consumer<Owner> step) {
        for (Owner owner : owners) {
            if (random.nextInt(100) < reachPercent) {
                step.accept(owner);
            }
        }
    }

    private void take(Action action, Owner owner) {
        switch (action) {
            case PROPOSE -> propose(owner);
            case LOOK -> {
                cluster.coordinator(owner.id).look(read());
                cluster.serve(owner.id, pick(owners).id);
            }
            case GO_ON -> atSomeNodes(this::goOn);
            case DELIVER_LATE -> deliverOneOfLast(2 << random.nextInt(5));
            case COPY -> {
                cluster.send(owner.copy());
                deliverOneOfLast(1);
            }
            case PURGE -> {
                atSomeNodes(cluster::confirm);
                deliverOneOfLast(1);
            }
            case FETCH -> owners.forEach(each -> atSomeNodes(each::fetch));
            case ADVANCE -> {
                // The union of two random sets favours large ones.
                int some = random.nextInt(Cluster.SETS);
                advance(some | random.nextInt(Cluster.SETS));
            }
            case SETTLE -> cluster.settle(owner);
            case CRASH -> {
                if (random.nextInt(4) == 0) {
                    owner.fsync();
                }
                cluster.crash(owner);
            }
            case LOSE_DISK -> {
                cluster.loseDisk(owner, pick(owners));
                if (random.nextBoolean()) {
                    atSomeNodes(owner::fetch);
                }
            }
        }
    }

    private void propose(Owner owner) {
        Coordinator coordinator = cluster.coordinator(owner.id);
        if (random.nextInt(4) == 0) {
            coordinator.prepare(operation(), random.nextInt(++clock));
        } else {
            coordinator.propose(operation(), random.nextInt(++clock));
        }
        goOn(owner);
        if (random.nextInt(4) > 0) {
            goOn(owner);
        }
    }

    private void goOn(Owner asking) {
        if (random.nextInt(4) == 0) {
            cluster.serve(asking.id, pick(owners).id);
        } else {
            atSomeNodes(owner -> cluster.serve(asking.id, owner.id));
        }
        if (random.nextInt(5) > 0) {
            cluster.coordinator(asking.id).countAny(random.nextInt(Cluster.SETS));
        }
    }

    private void deliverOneOfLast(int count) {
        if (!cluster.messages().isEmpty()) {
            Message message = pickOfLast(count, cluster.messages());
            atSomeNodes(owner -> cluster.deliver(message, owner.id));
        }
    }

    /** These nodes go some way through the change, and the others stay where they are. */
    private void advance(int nodes) {
        boolean givesUp = random.nextBoolean();
        for (int rounds = 1 << random.nextInt(4); rounds > 0; rounds--) {
            for (Owner owner : owners) {
                if (Rings.contains(nodes, owner.id)) {
                    if (givesUp) {
                        cluster.coordinator(owner.id).giveUp();
                    }
                    cluster.advance(owner);
                }
            }
            if (Rings.contains(nodes, Rings.GAINING)) {
                atSomeNodes(owners.get(Rings.GAINING)::fetch);
            }
        }
    }

    private Operation read() {
        return new Operation(++operations, Operation.Kind.READ);
    }

    /** Returns a new operation, or one of the latest writes again. */
    private Operation operation() {
        if (!writes.isEmpty() && random.nextInt(5) == 0) {
            return pickOfLast(3, writes);
        }
        Operation operation = new Operation(++operations, random.nextInt(4) == 0 ? Operation.Kind.DELETE : pick(KINDS));
        if (operation.kind() != Operation.Kind.READ) {
            writes.add(operation);
        }
        return operation;
    }

    /** Without further faults, the change and all rebuilds must end, and each new owner must complete a round. */
    private void recover() {
        owners.forEach(owner -> cluster.coordinator(owner.id).giveUp());
        for (int round = 0; round < 2 * Phase.values().length; round++) {
            for (Owner owner : owners) {
                cluster.advance(owner);
                cluster.settle(owner);
                owners.forEach(owner::fetch);
            }
        }
        cluster.probe();
        for (Owner owner : owners.subList(1, Cluster.NODES)) {
            Coordinator coordinator = cluster.coordinator(owner.id);
            clock += 1_000;
            coordinator.prepare(read(), clock);
            boolean hasBegun = coordinator.request() != null;
            for (int step = 0; step < 2; step++) {
                owners.forEach(other -> cluster.serve(owner.id, other.id));
                coordinator.countAny(0);
            }
            if (!hasBegun || coordinator.request() != null) {
                throw new Violation("node " + owner.id + " gets no answer in a healthy cluster");
            }
        }
    }
}
