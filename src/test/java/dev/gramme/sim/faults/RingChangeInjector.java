package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.network.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Changes the ring while other faults happen: nodes join, leave, get other weights and die. At least N members remain.
 */
public final class RingChangeInjector {
    private static final List<Integer> WEIGHTS = List.of(50, 100, 150, 200, 400);
    private static final long POLL_NANOS = 20 * Timeline.MILLI;
    private static final int MAX_POLLS = 400;
    private static final long GROWTH_LIMIT_NANOS = 120 * Timeline.SECOND;
    private static final Predicate<NodeId> ANYWHERE = node -> true;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Operator operator;
    private final BooleanSupplier healed;
    private final SortedSet<NodeId> leaving = new TreeSet<>();
    private final SortedMap<NodeId, SimNode> successors = new TreeMap<>();
    private long lastRemovalNanos;
    private long lastRezonedRing;

    RingChangeInjector(SimCluster cluster, BooleanSupplier healed) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.operator = new Operator(cluster);
        this.healed = healed;
    }

    /** Each site gets a new node, so that partitions change their owners in several sites at once. */
    void join(Randomness dice) {
        for (int site = 0; site < cluster.scenario().sites(); site++) {
            join(dice, ANYWHERE);
        }
    }

    /** Adds nodes until there are {@code count}. */
    public void growTo(int count, Randomness dice) {
        while (cluster.nodes().size() < count) {
            SimNode joiningNode = cluster.pool().add(dice);
            joiningNode.start();
            timeline.after(Timeline.SECOND, () -> run(List.of(), ANYWHERE, () -> isMember(joiningNode.id())));
        }
    }

    /**
     * Completes the growth of a cluster whose founder was wiped. The faults may have outlasted the operator's attempts,
     * or a committed join may have been cancelled or lost with the disk, and a lone founder can't serve W = 2. Returns
     * a finding if the healed cluster does not grow.
     */
    public List<String> finishGrowth() {
        int wanted = cluster.scenario().fewestMembers();
        BooleanSupplier hasGrown = () -> !cluster.scenario().has(Fault.WIPE_FOUNDER)
                || cluster.rings().settled().members().size() >= wanted;
        BooleanSupplier hasTime = cluster.transferProgress().timeoutUnderLoad(GROWTH_LIMIT_NANOS);
        while (!hasGrown.getAsBoolean() && hasTime.getAsBoolean()) {
            long untilNanos = timeline.nowNanos() + 2 * Timeline.SECOND;
            if (operator.hasCancelled() && !isChanging()) {
                cluster.nodes().stream().filter(node -> !isMember(node.id())).forEach(operator::join);
            }
            operator.run(new Operator.Task(
                    List.of(List.of()),
                    ANYWHERE,
                    () -> timeline.nowNanos() >= untilNanos || isChanging() || hasGrown.getAsBoolean()));
            timeline.runUntil(untilNanos);
        }
        return hasGrown.getAsBoolean()
                ? List.of()
                : List.of("without faults, the ring does not grow to " + wanted + " members");
    }

    void leave(Randomness dice) {
        leave(dice, ANYWHERE);
    }

    void changeWeight(Randomness dice) {
        changeWeight(dice, ANYWHERE);
    }

    /** Sites keep three members each, so that all local quorums have two owners. */
    void changeZone(Randomness dice) {
        Ring before = cluster.rings().settled();
        List<NodeId> movable = before.memberIds().stream()
                .filter(id -> !cluster.sites().areApart()
                        || before.memberIds().stream()
                                        .map(before::zoneOf)
                                        .filter(before.zoneOf(id)::equals)
                                        .count()
                                > 3)
                .toList();
        if (movable.isEmpty() || (cluster.sites().areApart() && lastRezonedRing == before.version())) {
            return;
        }
        lastRezonedRing = before.version();
        NodeId member = dice.pick(movable);
        List<String> zones =
                new ArrayList<>(cluster.sites().areApart() ? List.of("z0", "z1") : List.of("z0", "z1", "z2"));
        zones.remove(before.zoneOf(member));
        run(
                List.of(ClusterCommand.Stage.zone(member, dice.pick(zones))),
                ANYWHERE,
                () -> cluster.rings().settled().version() > before.version());
    }

    void changeAndCancel(Randomness dice) {
        changeAnything(dice, ANYWHERE);
        whenChanging(MAX_POLLS, () -> timeline.after(dice.exponential(300 * Timeline.MILLI), operator::cancel));
    }

    void changeAndChangeAgain(Randomness dice) {
        changeAnything(dice, ANYWHERE);
        whenChanging(
                MAX_POLLS,
                () -> timeline.after(dice.exponential(300 * Timeline.MILLI), () -> changeAnything(dice, ANYWHERE)));
    }

    /** Commits different changes on both sides of a network partition. */
    void changeOnBothSides(NetworkPartition split, Randomness dice) {
        timeline.after(dice.between(0, 3_000) * Timeline.MILLI, () -> changeAnything(dice, split.side()::contains));
        timeline.after(
                dice.between(0, 3_000) * Timeline.MILLI,
                () -> changeAnything(dice, n -> !split.side().contains(n)));
    }

    /** Runs the action within a millisecond, because the members are READY only briefly. */
    void changeUntilNewOwnersAreRead(Randomness dice, Runnable then) {
        changeAnything(dice, ANYWHERE);
        whenChanging(() -> whenNewOwnersAreRead(then));
    }

    private void whenNewOwnersAreRead(Runnable then) {
        if (healed.getAsBoolean() || !isChanging()) {
            return;
        }
        if (cluster.serving().stream().anyMatch(p -> p.topology().phase() == Phase.READY)) {
            then.run();
        } else {
            timeline.after(Timeline.MILLI, () -> whenNewOwnersAreRead(then));
        }
    }

    /** The second proposal has a higher number than a change that the member has forgotten. */
    void changeTwiceAt(NodeId member, Randomness dice) {
        changeWeight(dice, member::equals);
        timeline.after(Timeline.SECOND / 2, () -> changeWeight(dice, member::equals));
    }

    private void changeAnything(Randomness dice, Predicate<NodeId> contacts) {
        switch (dice.below(4)) {
            case 0 -> join(dice, contacts);
            case 1 -> leave(dice, contacts);
            default -> changeWeight(dice, contacts);
        }
    }

    private void join(Randomness dice, Predicate<NodeId> contacts) {
        if (healed.getAsBoolean() || !cluster.pool().hasRoom()) {
            return;
        }
        SimNode joiningNode = cluster.pool().add(dice);
        if (dice.chance(0.3)) {
            joiningNode.removeSeeds();
            timeline.after(dice.between(10, 1_000) * Timeline.MILLI, () -> operator.join(joiningNode));
        }
        joiningNode.start();
        timeline.after(
                dice.between(200, 2_000) * Timeline.MILLI,
                () -> run(List.of(), contacts, () -> isMember(joiningNode.id())));
    }

    private void leave(Randomness dice, Predicate<NodeId> contacts) {
        List<NodeId> members = new ArrayList<>(cluster.rings().settled().memberIds());
        members.removeAll(leaving);
        members.removeAll(cluster.pool().destroyed());
        if (healed.getAsBoolean() || members.size() <= cluster.scenario().replicas()) {
            return;
        }
        NodeId leaver = dice.pick(members);
        if (cluster.sites().areApart() && cluster.sites().near(leaver, members).size() <= 2) {
            return;
        }
        leave(leaver, /* staysUp= */ dice.chance(0.3), contacts);
    }

    void leave(NodeId leaver, boolean staysUp, Predicate<NodeId> contacts) {
        leaving.add(leaver);
        run(List.of(Operator.stage(StagedChange.Kind.LEAVE, leaver)), contacts, () -> !isMember(leaver));
        if (!staysUp) {
            destroyWhenEmpty(cluster.node(leaver));
        }
    }

    /** See {@link SecondFoundings}. */
    void watchLoneFounder() {
        Ring founding = cluster.pool().founding();
        if (founding.isOfLoneFounder()) {
            SimNode founder = cluster.node(founding.memberIds().first());
            new SecondFoundings(cluster, founder, healed, this::isStillNeeded).watch();
        }
    }

    /** Destroys a node that has left the ring as soon as its status would say that it can be stopped. */
    private void destroyWhenEmpty(SimNode leaver) {
        timeline.after(Timeline.SECOND, () -> {
            NodeProcess process = leaver.process();
            if (process != null
                    && process.topology().settled().version() > 1
                    && !isMember(leaver.id())
                    && leaver.disk().durable().isEmpty()
                    && leaver.disk().visible().isEmpty()
                    && leaver.disk().visible().pendingUpdateCount() == 0) {
                cluster.pool().destroy(leaver);
            } else if (!cluster.pool().isDestroyed(leaver.id())) {
                destroyWhenEmpty(leaver);
            }
        });
    }

    private void changeWeight(Randomness dice, Predicate<NodeId> contacts) {
        List<NodeId> members = new ArrayList<>(cluster.rings().settled().memberIds());
        NodeId member = dice.pick(members);
        int weight = dice.pick(WEIGHTS);
        Ring before = cluster.rings().settled();
        run(
                List.of(Operator.weight(member, weight)),
                contacts,
                () -> cluster.rings().settled().version() > before.version());
    }

    /**
     * Destroys a member with its disk, unless a disk has lost data before. No store can keep what two lost disks alone
     * had.
     */
    Optional<SimNode> destroyAnyMember(Randomness dice) {
        if (healed.getAsBoolean()
                || cluster.history().losses().anyDiskLost()
                || !cluster.quorums().mayLoseDisk()) {
            return Optional.empty();
        }
        SimNode member =
                cluster.node(dice.pick(new ArrayList<>(cluster.rings().settled().memberIds())));
        if (cluster.pool().isDestroyed(member.id())) {
            return Optional.empty();
        }
        cluster.disturbed();
        cluster.history().losses().record(member.id(), Losses.Kind.SILENT, timeline.nowNanos());
        cluster.pool().destroy(member);
        return Optional.of(member);
    }

    /** Destroys a member, and has the operator take it out of the ring at once. */
    void destroyMember(Randomness dice, boolean isToBeReplaced) {
        int staying = cluster.rings().settled().members().size() - leaving.size();
        destroyAnyMember(dice)
                .ifPresent(member -> removeDestroyed(
                        member, isToBeReplaced || staying <= cluster.scenario().replicas()));
    }

    /**
     * Replaces a destroyed member or removes it from the ring. A ring change that waits for the member and can't be
     * cancelled any more must end without it first. So a plain removal is always among the alternatives.
     */
    private void removeDestroyed(SimNode destroyed, boolean isToBeReplaced) {
        List<ClusterCommand.Stage> removal = List.of(Operator.stage(StagedChange.Kind.REMOVE, destroyed.id()));
        List<List<ClusterCommand.Stage>> alternatives = new ArrayList<>();
        if (isToBeReplaced) {
            SimNode successor = successors.computeIfAbsent(destroyed.id(), id -> {
                RingMember claim = cluster.rings().settled().members().getOrDefault(id, destroyed.claim());
                return cluster.pool().addLike(claim);
            });
            successor.start();
            alternatives.add(List.of(Operator.replace(destroyed.id(), successor.id())));
        }
        alternatives.add(removal);
        lastRemovalNanos = timeline.nowNanos();
        operator.run(new Operator.Task(alternatives, ANYWHERE, () -> !isStillNeeded(destroyed.id())));
    }

    /**
     * Removes the destroyed members that are still in the ring. To be called repeatedly after all faults are healed.
     */
    public void removeAllDestroyed() {
        for (NodeId id : cluster.pool().destroyed()) {
            if (isStillNeeded(id) && timeline.nowNanos() - lastRemovalNanos > 15 * Timeline.SECOND) {
                int members = cluster.rings().settled().members().size();
                removeDestroyed(
                        cluster.node(id), members <= cluster.scenario().replicas() || successors.containsKey(id));
            }
        }
    }

    /** Runs the healed cluster until no destroyed member is left in the ring, or for a minute. */
    public void awaitRemovals() {
        BooleanSupplier hasTime = cluster.transferProgress().timeout(60 * Timeline.SECOND);
        while (hasTime.getAsBoolean() && cluster.pool().destroyed().stream().anyMatch(this::isStillNeeded)) {
            removeAllDestroyed();
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
        }
    }

    /** Returns whether any member still has this node in its ring, or waits for it in a ring change. */
    private boolean isStillNeeded(NodeId id) {
        return isMember(id)
                || cluster.serving().stream()
                        .anyMatch(p -> p.topology().requiredMembers().contains(id)
                                || p.topology().latest().isEvicted(id));
    }

    /** Returns whether any member has this node in its newest ring. */
    boolean isMember(NodeId id) {
        return cluster.serving().stream()
                .anyMatch(p -> p.topology().latest().members().containsKey(id));
    }

    /** Runs an action as soon as a ring change is in progress. */
    void whenChanging(Runnable then) {
        whenChanging(MAX_POLLS, then);
    }

    private void whenChanging(int polls, Runnable then) {
        if (isChanging()) {
            then.run();
        } else if (polls > 0) {
            timeline.after(POLL_NANOS, () -> whenChanging(polls - 1, then));
        }
    }

    private boolean isChanging() {
        return cluster.serving().stream().anyMatch(p -> p.topology().target() != null);
    }

    private void run(List<ClusterCommand.Stage> stages, Predicate<NodeId> contacts, BooleanSupplier done) {
        operator.run(new Operator.Task(List.of(stages), contacts, () -> healed.getAsBoolean() || done.getAsBoolean()));
    }
}
