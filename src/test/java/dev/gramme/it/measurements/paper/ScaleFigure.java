package dev.gramme.it.measurements.paper;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingDiff;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.RingSnapshotCodec;
import dev.gramme.protocol.membership.GossipCost;
import dev.gramme.testing.figures.Medians;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Beyond the paper: what the ring and gossip cost in clusters of 10 to 1,000 nodes. */
final class ScaleFigure {
    private static final int RUNS = 3;

    /** Memory is measured with copies that have so many members in all. */
    private static final int MEMBERS_IN_MEMORY = 50_000;

    Figure draw() {
        StringBuilder table = new StringBuilder("""
                At any size, a join moves the minimum amount of data, and idle gossip costs each node the same. Planning time grows
                fastest, so it would be the first bottleneck in a larger cluster. The column for gossip leaves out framing and the
                bridge's pings.

                | nodes | partitions | ring | list of members | memory for both | gossip per node | time to plan a join \
                | partition copies that move | least possible | share of the data |
                |---|---|---|---|---|---|---|---|---|---|
                """);
        for (int nodes : new int[] {10, 30, 100, 300, 999}) {
            table.append(row(nodes, partitions(nodes)));
        }
        table.append("""

                These figures are simulated. The sizes are those of the encoded messages, the memory is the heap that each node needs,
                and planning uses one core.""");
        return new Figure("From 10 to 1,000 nodes", table.toString(), Map.of());
    }

    /** Some dozens for each node, as the documentation advises. */
    private static int partitions(int nodes) {
        return Math.max(256, Integer.highestOneBit(16 * nodes));
    }

    private static String row(int nodes, int partitions) {
        Ring before = Claim.first(partitions, Placement.REPLICAS, Placement.members(nodes));
        List<RingMember> more = Placement.members(nodes + 1);
        double[] millis = new double[RUNS];
        Ring after = before;
        for (int i = 0; i < RUNS; i++) {
            long began = cpuNanos();
            after = Claim.change(before, more);
            millis[i] = (cpuNanos() - began) / 1e6;
        }
        RingDiff moves = RingDiff.between(before, after);
        Bytes ring = Placement.encoded(before);
        GossipCost gossip = new GossipCost(nodes);
        int copies = MEMBERS_IN_MEMORY / nodes;
        double heapBytes = heapBytes(() -> RingSnapshotCodec.read(new ByteReader(ring)), copies)
                + heapBytes(gossip.state(), copies);
        return String.format(
                Locale.ROOT,
                "| %,d | %,d | %.1f KB | %.1f KB | %,.0f KB | %,.0f bytes/s | %,.0f ms | %,d | %,d | %.2f%% |%n",
                nodes,
                partitions,
                ring.size() / 1e3,
                gossip.memberListBytes() / 1e3,
                heapBytes / 1e3,
                gossip.bytesPerSecond(),
                Medians.of(millis),
                moves.gained().size(),
                moves.leastPossible(),
                100.0 * moves.gained().size() / (partitions * Placement.REPLICAS));
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Returns the memory that one such object keeps. */
    private static double heapBytes(Supplier<Object> object, int copies) {
        long before = usedHeapBytes();
        List<Object> kept = Stream.generate(object).limit(copies).toList();
        long after = usedHeapBytes();
        Reference.reachabilityFence(kept);
        return (double) (after - before) / copies;
    }

    /** The serial collector leaves some garbage in place, but for every fourth full collection. */
    private static long usedHeapBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
