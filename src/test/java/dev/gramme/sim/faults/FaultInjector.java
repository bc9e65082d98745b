package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.sim.backups.RestoresFinish;
import dev.gramme.sim.clients.ReadsAfterReturn;
import dev.gramme.sim.clients.SingleNodeWriter;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.network.NetworkConditions;
import dev.gramme.sim.network.NetworkPartition;
import dev.gramme.sim.network.Stragglers;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Injects the chosen faults into a cluster, each again and again, until {@link #heal} ends them all. */
public final class FaultInjector {
    private static final long MAX_PAUSE_NANOS = 9 * Timeline.SECOND;

    /** Long enough for the cluster to purge tombstones that the disk image still has. */
    private static final long IMAGE_AGE_NANOS = 9 * Timeline.SECOND;

    private static final int GROWN_NODES = 5;
    private static final long LONG_ABSENCE_NANOS = 15 * Timeline.SECOND;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final SortedSet<Fault> faults;
    private final RingChangeInjector ringChanges;
    private final SiteFaults sites;
    private final FileFaults files;
    private final RestoresFinish restores;
    private final SortedSet<Fault> injected = new TreeSet<>();
    private boolean healed;

    public FaultInjector(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("chaos");
        this.faults = new TreeSet<>(cluster.scenario().faults());
        this.sites = new SiteFaults(cluster, () -> healed);
        this.restores = new RestoresFinish(cluster, () -> healed);
        this.files = new FileFaults(cluster);
        this.ringChanges = new RingChangeInjector(cluster, () -> healed);
    }

    public RingChangeInjector ringChanges() {
        return ringChanges;
    }

    public RestoresFinish restores() {
        return restores;
    }

    public SortedSet<Fault> injected() {
        return injected;
    }

    /** Begins only the faults under which each step of a script still succeeds. */
    public void disturbMessages() {
        cluster.network()
                .conditions(new NetworkConditions(
                        0,
                        faults.contains(Fault.DUPLICATE) ? 0.1 : 0,
                        0,
                        Timeline.MILLI,
                        faults.contains(Fault.REORDER),
                        0.5,
                        0,
                        false));
    }

    public void begin() {
        cluster.trace().note(timeline.nowNanos(), "*** faults " + faults);
        ringChanges.watchLoneFounder();
        if (cluster.scenario().hasEvictions()) {
            new Evictions(cluster, () -> healed, random.fork("evictions"), faults.contains(Fault.EVICT)).begin();
        }
        cluster.network()
                .conditions(new NetworkConditions(
                        faults.contains(Fault.DROP) ? random.unit() * 0.05 : 0,
                        faults.contains(Fault.DUPLICATE) ? random.unit() * 0.2 : 0,
                        faults.contains(Fault.DELAY) ? random.unit() * 0.1 : 0,
                        random.between(1, 800) * Timeline.MILLI,
                        faults.contains(Fault.REORDER),
                        random.unit(),
                        faults.contains(Fault.LATE_COPIES) ? random.unit() * 0.2 : 0,
                        faults.contains(Fault.HIGH_LATENCY)));

        for (Fault fault : faults) {
            // Each fault has a random stream of its own, so that removing one from a scenario does not shift the
            // others.
            Randomness dice = random.fork("episodes of " + fault.stream());
            injected.add(fault);
            if (fault == Fault.FLAPPING) {
                flap(new NetworkPartition(pickNodes(dice, 1), false), dice);
            } else if (fault == Fault.BROKEN_LINK) {
                new BrokenLinks(cluster, () -> healed, dice).begin();
            } else if (fault == Fault.STRAGGLERS) {
                long endNanos = timeline.nowNanos() + cluster.scenario().faultSeconds() * Timeline.SECOND;
                cluster.network().hold(new Stragglers(dice, endNanos));
            } else if (fault == Fault.SECOND_FAULTS) {
                Randomness kinds = dice.fork("kinds");
                cluster.watchEffects(new RarePaths(timeline, dice, (node, path) -> strike(node, path, kinds))::observe);
            } else if (fault == Fault.ROLLING_UPGRADE) {
                cluster.upgrade().begin(() -> healed);
            } else if (fault == Fault.PAUSES_IN_TURN) {
                pauseInTurn(dice);
            } else if (fault == Fault.ABSENCES_IN_TURN) {
                stopInTurn(dice.pick(cluster.nodes()), dice);
            } else if (fault == Fault.CUT_OFF_OWNERS) {
                cutOffOwners(dice);
            } else if (fault == Fault.WIPE_FOUNDER) {
                wipeWhileOthersJoin(cluster.nodes().getFirst(), dice);
            } else if (fault == Fault.SECOND_FOUNDING) {
                wipeAndFoundAgain(cluster.nodes().getFirst(), dice);
            } else if (fault == Fault.LONG_PAUSE) {
                timeline.after(Timeline.SECOND, () -> cluster.whenStrongWriteWaits(this::pauseForLong));
            } else if (ClockFaults.ALL.contains(fault)) {
                new ClockFaults(cluster, dice, () -> healed).begin(fault);
            } else if (fault == Fault.CUT_SITE) {
                cutSites(dice);
            } else if (fault == Fault.LAGGING_SITES) {
                sites.lag();
            } else if (fault == Fault.LOSE_VERSIONS) {
                cluster.network().loseVersions((from, to) -> !healed && dice.below(3) == 0);
            } else if (fault == Fault.RESTORE_SNAPSHOT || fault == Fault.RESTORE_CLEAN_SNAPSHOT) {
                new Snapshots(cluster, () -> healed, dice).restoreTwice(fault == Fault.RESTORE_CLEAN_SNAPSHOT);
            } else if (fault == Fault.LATE_WITNESS) {
                new Snapshots(cluster, () -> healed, dice).restoreWithLateWitness();
            } else if (fault == Fault.RESTORE_ALL_SNAPSHOTS) {
                new Snapshots(cluster, () -> healed, dice).restoreAll();
            } else if (fault == Fault.FOREIGN_VOLUMES) {
                new ForeignVolumes(cluster, () -> healed).begin(dice);
            } else if (fault == Fault.TRUNCATE_FILES) {
                files.beginTruncation(dice);
            } else if (fault == Fault.DEAD_MEMBER) {
                timeline.after(dice.between(200, 3_000) * Timeline.MILLI, () -> ringChanges.destroyAnyMember(dice));
            } else if (fault == Fault.LOSE_SITE) {
                new LostSite(cluster).begin(dice);
            } else if (fault == Fault.DRAIN_IN_TURN) {
                new Drain(cluster, () -> healed).begin(dice);
            } else if (fault == Fault.RETURN_AFTER_REMOVAL) {
                new ReturningMembers(cluster, () -> healed).begin(dice);
            } else if (fault != Fault.CLEAN_RESTART || !faults.contains(Fault.CUT_SITE)) {
                if (fault != Fault.INTERRUPT_SCALING && fault != Fault.MISS_NEW_BUCKETS) {
                    // Those two scripts have run already. The others count from their first episode.
                    injected.remove(fault);
                }
                repeat(fault, dice);
            }
        }
    }

    /** Begins a short fault after the node's present event, or up to a few fsyncs later. Returns its length. */
    private long strike(NodeId id, String path, Randomness dice) {
        long nanos = 100 * Timeline.MILLI + dice.exponential(700 * Timeline.MILLI);
        timeline.after(dice.chance(0.5) ? 0 : dice.exponential(3 * Timeline.MILLI), () -> {
            SimNode node = cluster.node(id);
            if (healed || !node.isWorking()) {
                return;
            }
            node.note("is struck after " + path);
            switch (dice.below(5)) {
                case 0 -> applyFor(nanos, node::pause, node::resume);
                case 1 -> split(new NetworkPartition(new TreeSet<>(List.of(id)), false), nanos);
                case 2 -> applyFor(nanos, node::fillDisk, node::freeDisk);
                default -> crashFor(node, nanos);
            }
        });
        return nanos;
    }

    private void cutSites(Randomness dice) {
        timeline.after(dice.between(500, 4_000) * Timeline.MILLI, () -> {
            if (!healed) {
                long nanos = sites.cut(dice.pick(cluster.nodes()), dice, node -> {
                    if (!healed && faults.contains(Fault.CLEAN_RESTART)) {
                        applyFor(Timeline.SECOND / 2, node::stopCleanly, node::start);
                    }
                });
                timeline.after(nanos, () -> cutSites(dice));
            }
        });
    }

    private void wipeWhileOthersJoin(SimNode founder, Randomness dice) {
        AcceptedLosses.ofAllPartitions(cluster);

        ringChanges.growTo(GROWN_NODES, dice);
        ringChanges.whenChanging(() -> timeline.after(dice.exponential(100 * Timeline.MILLI), () -> {
            cluster.history().losses().recordLostVotes(Holdings.UNKNOWN, timeline.nowNanos());
            applyFor(dice.exponential(Timeline.SECOND), founder::wipeDisk, founder::start);
        }));
    }

    private void pauseForLong(SimNode proposer) {
        if (!healed) {
            long nanos = (cluster.scenario().faultSeconds() - 4) * Timeline.SECOND;
            applyFor(nanos, proposer::pause, proposer::resume);
        }
    }

    private void wipeAndFoundAgain(SimNode founder, Randomness dice) {
        founder.removeSeeds();
        timeline.after(
                dice.exponential(2 * Timeline.SECOND),
                () -> applyFor(dice.exponential(2 * Timeline.SECOND), founder::wipeDisk, () -> {
                    founder.start();
                    timeline.after(
                            dice.exponential(Timeline.SECOND / 2), new SingleNodeWriter(cluster, founder)::begin);
                }));
    }

    private void flap(NetworkPartition split, Randomness dice) {
        timeline.after(dice.between(500, 1_500) * Timeline.MILLI, () -> {
            if (!healed) {
                long nanos = dice.between(3_000, 5_000) * Timeline.MILLI;
                split(split, nanos);
                if (faults.contains(Fault.CRASH)) {
                    SimNode isolated = cluster.node(split.side().first());
                    timeline.after(nanos - dice.exponential(nanos / 4), () -> crashFor(isolated, nanos / 10));
                }
                timeline.after(nanos, () -> flap(split, dice));
            }
        });
    }

    private void stopInTurn(SimNode node, Randomness dice) {
        applyFor(7 * Timeline.SECOND, node::stopCleanly, () -> {
            node.start();
            ReadsAfterReturn.begin(cluster, node);
        });
        timeline.after(dice.between(4_500, 5_500) * Timeline.MILLI, () -> {
            List<SimNode> up = cluster.nodes().stream().filter(SimNode::isUp).toList();
            if (!healed && !up.isEmpty()) {
                stopInTurn(dice.pick(up), dice);
            }
        });
    }

    private void cutOffOwners(Randomness dice) {
        timeline.after(dice.between(2_000, 4_000) * Timeline.MILLI, () -> {
            if (!healed) {
                int partition = cluster.partitionOf(cluster.key(Bucket.LAST_WRITE_WINS, "cold", dice.below(8)));
                long nanos = dice.between(5_000, 9_000) * Timeline.MILLI;
                split(
                        new NetworkPartition(
                                new TreeSet<>(cluster.rings().settled().owners(partition)), false),
                        nanos);
                timeline.after(nanos, () -> cutOffOwners(dice));
            }
        });
    }

    private void pauseInTurn(Randomness dice) {
        List<SimNode> nodes = new ArrayList<>(cluster.nodes());
        nodes.removeFirst();
        dice.shuffle(nodes);
        long nanos = dice.between(800, 1_100) * Timeline.MILLI;
        applyFor(nanos, nodes.get(0)::pause, nodes.get(0)::resume);
        timeline.after(nanos - dice.between(0, 200) * Timeline.MILLI, () -> {
            if (!healed && nodes.size() > 1) {
                applyFor(nanos, nodes.get(1)::pause, nodes.get(1)::resume);
            }
        });
        timeline.after(4 * nanos, () -> {
            if (!healed) {
                pauseInTurn(dice);
            }
        });
    }

    private void repeat(Fault fault, Randomness dice) {
        timeline.after(dice.exponential(3 * Timeline.SECOND), () -> {
            if (!healed) {
                long nanos = 100 * Timeline.MILLI + dice.exponential(3 * Timeline.SECOND);
                injected.add(fault);
                inject(fault, dice, nanos);
                timeline.after(nanos, () -> repeat(fault, dice));
            }
        });
    }

    private void inject(Fault fault, Randomness dice, long nanos) {
        SimNode node = dice.pick(cluster.nodes());
        switch (fault) {
            case DROP,
                    DUPLICATE,
                    DELAY,
                    REORDER,
                    LATE_COPIES,
                    HIGH_LATENCY,
                    CLOCK_SKEW,
                    CLOCK_JUMP,
                    WRONG_CLOCK,
                    CLOCKS_STEP,
                    FLAPPING,
                    ROLLING_UPGRADE,
                    BROKEN_LINK,
                    PAUSES_IN_TURN,
                    ABSENCES_IN_TURN,
                    CUT_OFF_OWNERS,
                    WIPE_FOUNDER,
                    SECOND_FOUNDING,
                    LONG_PAUSE,
                    LOSE_STREAM_HEAD,
                    END_STREAM,
                    RESTORE_SNAPSHOT,
                    RESTORE_CLEAN_SNAPSHOT,
                    LATE_WITNESS,
                    RESTORE_ALL_SNAPSHOTS,
                    FAR_ZONES,
                    CUT_SITE,
                    LAGGING_SITES,
                    LOSE_SITE,
                    DEAD_MEMBER,
                    DRAIN_IN_TURN,
                    INTERRUPT_SCALING,
                    MISS_NEW_BUCKETS,
                    FOREIGN_VOLUMES,
                    TRUNCATE_FILES,
                    CHANGE_REPLICAS,
                    LOSE_VERSIONS,
                    EVICT,
                    EVICT_AUTOMATICALLY,
                    STRAGGLERS,
                    SECOND_FAULTS,
                    RETURN_AFTER_REMOVAL -> {}
            case SCALE_PODS, DELETE_PODS, EVICT_PODS, CRASH_PODS, STALL_PODS, FLAKY_API ->
                cluster.statefulSet().orElseThrow().inject(fault, node, nanos);
            case CRASH_SITE -> sites.mostOfSite(node, dice).forEach(each -> crashFor(each, 2 * nanos));
            case SPLIT ->
                split(new NetworkPartition(pickNodes(dice, cluster.nodes().size() / 2), false), nanos);
            case ISOLATE_ONE -> split(new NetworkPartition(pickNodes(dice, 1), false), nanos);
            case ONE_WAY -> split(new NetworkPartition(pickNodes(dice, 1 + dice.below(2)), true), nanos);
            case STALLED_CONNECTIONS -> split(new NetworkPartition(pickNodes(dice, 1), false, true), nanos);
            case CRASH -> applyFor(nanos, node::crash, node::start);
            case STALL_AND_CRASH -> stallAndCrash(node, dice.between(0, 300) * Timeline.MILLI, nanos / 4);
            case CRASH_ALL -> {
                long stall = dice.between(0, 300) * Timeline.MILLI;
                cluster.nodes().forEach(n -> stallAndCrash(n, stall, dice.exponential(nanos / 2)));
            }
            case CLEAN_RESTART -> applyFor(nanos, node::stopCleanly, node::start);
            case WIPE_ONCE ->
                ifFirstLoss(() -> {
                    AcceptedLosses.ofPartitionsWithoutWitness(cluster, node.id());
                    applyFor(nanos, node::wipeDisk, node::start);
                });
            case WIPE_REPEATEDLY -> {
                if (cluster.isFullyReplicated()) {
                    applyFor(nanos, node::wipeDisk, node::start);
                }
            }
            case LOSE_HINTS ->
                Stream.concat(Stream.of(node), cluster.nodes().stream())
                        .filter(holder -> holder.disk().durable().hintCount() > 0)
                        .findFirst()
                        .ifPresent(holder -> ifFirstLoss(() -> applyFor(nanos, holder::loseHints, holder::start)));
            case ROLL_BACK_DISK ->
                ifFirstLoss(() -> {
                    node.snapshotDisk();
                    timeline.after(nanos, () -> rollBack(node, nanos));
                });
            case RESTORE_DISK_IMAGE ->
                ifFirstLoss(() -> {
                    applyFor(nanos / 4, node::stopAndCopyDisk, node::start);
                    timeline.after(nanos / 4 + IMAGE_AGE_NANOS, () -> restoreImage(node, nanos));
                });
            case FLIP_STORED_BITS -> {
                if (cluster.nodes().stream()
                        .noneMatch(n -> n.disk().corruptStates().isAny())) {
                    ifFirstLoss(() -> BitFlips.flipStoredBits(node, dice));
                }
            }
            case READ_ERRORS -> files.failReads(dice.chance(0.5) ? List.of(node) : cluster.nodes(), nanos);
            case BAD_SECTORS -> files.addBadSectors(node, dice);

            case FLIP_MEMORY_BITS -> BitFlips.flipMemoryBits(node, dice);
            case RESTORE_BACKUP -> restores.backUpAndRestore(dice, nanos);
            case LONG_ABSENCE -> {
                cluster.reached(RareCase.LONG_ABSENCE);
                applyFor(LONG_ABSENCE_NANOS, node::crash, node::start);
            }
            case DISK_FULL -> applyFor(nanos, node::fillDisk, node::freeDisk);
            case FORCE_FAILS -> applyFor(nanos, () -> node.disk().breakAtNextFsync(), node::start);
            case SLOW_DISK -> slowDisks(dice.chance(0.5) ? List.of(node) : cluster.nodes(), dice, nanos);

            case PAUSE -> applyFor(Math.min(nanos, MAX_PAUSE_NANOS), node::pause, node::resume);
            case NEW_ADDRESS -> {
                node.changeAddress();
                applyFor(nanos / 4, node::stopCleanly, node::start);
            }
            case JOIN -> ringChanges.join(dice);
            case LEAVE -> ringChanges.leave(dice);
            case CHANGE_ZONE -> ringChanges.changeZone(dice);
            case WEIGHT -> ringChanges.changeWeight(dice);
            case REPLACE -> ringChanges.destroyMember(dice, true);
            case REMOVE -> ringChanges.destroyMember(dice, false);
            case CANCEL -> ringChanges.changeAndCancel(dice);
            case SECOND_COMMIT -> ringChanges.changeAndChangeAgain(dice);
            case ROLL_BACK_DURING_CHANGE -> ifFirstLoss(() -> rollBackDuringChange(node, dice, nanos));
            case COMMIT_ON_BOTH_SIDES -> {
                NetworkPartition halves =
                        new NetworkPartition(pickNodes(dice, cluster.nodes().size() / 2), false);
                split(halves, 2 * nanos);
                ringChanges.changeOnBothSides(halves, dice);
            }
        }
    }

    /** Runs the action unless a disk has lost data before, or is the only copy. */
    private void ifFirstLoss(Runnable action) {
        if (!cluster.history().losses().anyDiskLost() && cluster.quorums().mayLoseDisk()) {
            action.run();
        }
    }

    private void rollBack(SimNode node, long downNanos) {
        if (!healed && !cluster.pool().isDestroyed(node.id())) {
            ifFirstLoss(() -> applyFor(downNanos, () -> node.rollBackDisk(Snapshots.witnessesOf(node)), node::start));
        }
    }

    private void rollBackDuringChange(SimNode node, Randomness dice, long cutOffNanos) {
        node.snapshotDisk();
        ringChanges.changeUntilNewOwnersAreRead(
                dice,
                () -> ifFirstLoss(() -> {
                    // While the member is cut off, it can't learn of the change that it has forgotten.
                    split(new NetworkPartition(new TreeSet<>(List.of(node.id())), false), cutOffNanos);
                    rollBack(node, Timeline.MILLI);
                    timeline.after(2 * Timeline.MILLI, () -> ringChanges.changeTwiceAt(node.id(), dice));
                }));
    }

    private void restoreImage(SimNode node, long downNanos) {
        if (!healed && node.hasDiskImage()) {
            ifFirstLoss(() -> applyFor(downNanos, node::restoreDiskImage, node::start));
        }
    }

    private void slowDisks(List<SimNode> nodes, Randomness dice, long nanos) {
        applyFor(
                nanos,
                () -> nodes.forEach(n -> n.disk().slowdown(dice.between(5, 100))),
                () -> nodes.forEach(n -> n.disk().slowdown(1)));
    }

    private void stallAndCrash(SimNode node, long stallNanos, long downNanos) {
        node.disk().stall(stallNanos + Timeline.MILLI);
        timeline.after(stallNanos, () -> crashFor(node, downNanos));
    }

    private void crashFor(SimNode node, long downNanos) {
        if (!healed) {
            applyFor(downNanos, node::crash, node::start);
        }
    }

    private void split(NetworkPartition split, long nanos) {
        applyFor(
                nanos,
                () -> {
                    cluster.trace()
                            .note(
                                    timeline.nowNanos(),
                                    "*** network split" + (split.oneWay() ? " one way: " : ": ") + split.side());
                    cluster.network().split(split);
                },
                () -> {
                    cluster.trace().note(timeline.nowNanos(), "*** reconnected: " + split.side());
                    cluster.network().reconnect(split);
                });
    }

    private void applyFor(long nanos, Runnable begin, Runnable end) {
        cluster.disturbed();
        begin.run();
        timeline.after(nanos, () -> {
            if (!healed) {
                cluster.disturbed();
                end.run();
            }
        });
    }

    private SortedSet<NodeId> pickNodes(Randomness dice, int count) {
        List<SimNode> nodes = new ArrayList<>(cluster.nodes());
        dice.shuffle(nodes);
        SortedSet<NodeId> picked = new TreeSet<>();
        nodes.stream().limit(count).forEach(n -> picked.add(n.id()));
        return picked;
    }

    /** Ends all faults and starts all nodes. Only the wall clocks may still differ. */
    public void heal() {
        healed = true;
        files.heal();
        cluster.trace().note(timeline.nowNanos(), "*** healed");
        cluster.disturbed();
        // Several changes of N, or transfers in tiny pages, would take many minutes at a high latency.
        boolean hasManyRoundTrips = cluster.scenario().changesReplicas()
                || cluster.scenario().has(Feature.SMALL_PAGES)
                || cluster.scenario().has(Feature.SMALL_KNOBS);
        cluster.network()
                .conditions(
                        hasManyRoundTrips
                                ? NetworkConditions.GOOD
                                : cluster.network().conditions().healed());
        List.copyOf(cluster.network().splits()).forEach(cluster.network()::reconnect);
        for (SimNode node : cluster.nodes()) {
            node.resume();
            node.disk().repair();
            node.freeDisk();
            node.start();
        }
    }
}
