package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.replica.DiskReserve;
import dev.gramme.sim.checks.AutomaticChangesDoNoHarm;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives half of the runs with automatic evictions a few large partitions, and most disks little room. The sizes
 * are drawn, because the clients' values are tiny and would fill a small disk by themselves. At times another program
 * takes a receiver's space during the copying.
 */
public final class SmallDisks {
    private static final long MIB = 1 << 20;
    private static final long LARGE_PARTITION_BYTES = 400 * MIB;
    private static final long AMPLE_BYTES = 1L << 40;
    private static final long SAMPLE_NANOS = 50 * Timeline.MILLI;

    /** @param unknownSizes the partitions whose sizes its proposer could not learn, because of older versions */
    private record Plan(Topology topology, BitSet unknownSizes) {
        boolean gives(NodeId node, int partition) {
            return !topology.settled().owns(node, partition)
                    && topology.latest().owns(node, partition);
        }
    }

    private final SimCluster cluster;
    private final AutomaticChangesDoNoHarm checker;
    private final Set<Integer> large = new HashSet<>();
    private final Map<NodeId, Long> capacities = new HashMap<>();
    private final Set<NodeId> filledByChange = new HashSet<>();

    /** The nodes whose space another program has taken, and until when. */
    private final Map<NodeId, Long> squeezedUntilNanos = new HashMap<>();

    private final Set<Proposal.Id> planned = new HashSet<>();

    /** The plan of the latest automatic change. */
    private @Nullable Plan plan;

    public SmallDisks(SimCluster cluster) {
        this.cluster = cluster;
        this.checker = new AutomaticChangesDoNoHarm(cluster);
    }

    public AutomaticChangesDoNoHarm checker() {
        return checker;
    }

    void begin(Randomness dice, BooleanSupplier healed) {
        if (dice.chance(0.5)) {
            IntStream.range(0, 1 + dice.below(2)).forEach(i -> large.add(dice.below(cluster.partitions())));
            for (SimNode node : cluster.nodes()) {
                if (node.isUp()) {
                    capacities.put(node.id(), neededBytes(node) + dice.pick(List.of(300, 300, 300, 2_000)) * MIB);
                }
            }
        }
        sample(dice, healed);
    }

    /** Notes what the proposer of a new automatic change could know. Members may be upgraded before it ends. */
    public void published(Topology topology) {
        if (topology.proposal() instanceof Proposal proposal
                && AutomaticChangesDoNoHarm.isAutomatic(topology)
                && planned.add(proposal.id())) {
            BitSet unknownSizes = new BitSet();
            IntStream.range(0, cluster.partitions())
                    .filter(partition -> topology.settled().owners(partition).stream()
                            .filter(topology.latest().memberIds()::contains)
                            .noneMatch(owner -> reportsTo(owner, proposal.proposer())))
                    .forEach(unknownSizes::set);
            plan = new Plan(topology, unknownSizes);
        }
    }

    private boolean reportsTo(NodeId owner, NodeId proposer) {
        OlderVersions versions = cluster.olderVersions();
        return owner.equals(proposer)
                || Math.min(versions.formatOf(owner), versions.formatOf(proposer)) >= Formats.STORAGE_REPORTS;
    }

    StorageReport report(SimNode node, BitSet incomplete) {
        List<Long> sizes = sizes(node);
        long freeBytes = capacities.getOrDefault(node.id(), AMPLE_BYTES) - sum(sizes);
        return new StorageReport(node.disk().isKnownFull() ? 0 : freeBytes, sizes, incomplete);
    }

    /** A node holds the whole of a partition as soon as it has any of its keys, which is the worst case. */
    private List<Long> sizes(SimNode node) {
        Topology topology = node.process().topology();
        return IntStream.range(0, cluster.partitions())
                .mapToObj(p -> topology.settled().owns(node.id(), p)
                                || topology.received().get(p)
                                || !node.disk().visible().partition(p).isEmpty()
                        ? (large.contains(p) ? LARGE_PARTITION_BYTES : MIB)
                        : 0)
                .toList();
    }

    private static long sum(List<Long> sizes) {
        return sizes.stream().mapToLong(Long::longValue).sum();
    }

    /** With a smaller disk the node is full, as in production. */
    private long neededBytes(SimNode node) {
        List<Long> sizes = sizes(node);
        return sum(sizes) + Collections.max(sizes) + DiskReserve.BASE_BYTES;
    }

    /**
     * As {@link #neededBytes}, if the large partitions whose sizes the latest plan could not learn were small. The plan
     * takes them to be of average size, which is at least that.
     */
    private long foreseeableBytes(SimNode node) {
        List<Long> sizes = sizes(node);
        long bytes = 0;
        long largestBytes = 0;
        for (int partition = 0; partition < sizes.size(); partition++) {
            long size = sizes.get(partition);
            long assumed = plan != null && plan.unknownSizes().get(partition) ? Math.min(size, MIB) : size;
            // The free space that the node told the proposer allowed for all that it does not receive in this change.
            bytes += plan != null && plan.gives(node.id(), partition) ? assumed : size;
            largestBytes = Math.max(largestBytes, assumed);
        }
        return bytes + largestBytes + DiskReserve.BASE_BYTES;
    }

    private void sample(Randomness dice, BooleanSupplier healed) {
        if (healed.getAsBoolean()) {
            capacities.clear();
            return;
        }
        for (SimNode node : cluster.nodes()) {
            if (node.process() instanceof NodeProcess process && capacities.containsKey(node.id())) {
                squeeze(node, process.topology(), dice);
                measure(node, process.topology());
            }
        }
        checker.sample(filledByChange);
        cluster.timeline().after(SAMPLE_NANOS, () -> sample(dice, healed));
    }

    private void squeeze(SimNode node, Topology topology, Randomness dice) {
        long nowNanos = cluster.timeline().nowNanos();
        if (squeezedUntilNanos.get(node.id()) instanceof Long untilNanos) {
            if (nowNanos >= untilNanos) {
                squeezedUntilNanos.remove(node.id());
                cluster.disturbed();
                node.freeDisk();
            }
        } else if (AutomaticChangesDoNoHarm.isAutomatic(topology) && dice.chance(0.02)) {
            squeezedUntilNanos.put(node.id(), nowNanos + dice.between(500, 4_000) * Timeline.MILLI);
            cluster.disturbed();
            node.fillDiskUpToReserve();
        }
    }

    private void measure(SimNode node, Topology topology) {
        long neededBytes = neededBytes(node);
        if (neededBytes <= capacities.get(node.id())) {
            if (filledByChange.remove(node.id())) {
                node.freeDisk();
            }
        } else if (!filledByChange.contains(node.id())) {
            if (!checker.hasSeenAutomaticChange(node.id(), topology)) {
                // An operator's change or a fault has brought the data. The operator has enlarged the disk for it.
                capacities.put(node.id(), neededBytes);
            } else if (foreseeableBytes(node) <= capacities.get(node.id())) {
                // Members before 0.9 neither report sizes nor ask for them, so the plan had to assume average ones,
                // which were too small. The operator has enlarged the disk here too.
                checker.excuseUnknownSizes();
                capacities.put(node.id(), neededBytes);
            } else {
                filledByChange.add(node.id());
                checker.filled(node.id());
                node.fillDiskUpToReserve();
            }
        }
    }
}
