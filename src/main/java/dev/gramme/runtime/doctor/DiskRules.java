package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.model.text.Units;
import dev.gramme.runtime.metrics.DiskSpace;
import dev.gramme.runtime.vitals.Vitals;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The checks of {@code gramme doctor} for disks: full, nearly full, slow, behind with compactions (which slows down
 * writes), or being rebuilt. Each method implements one {@link Rule}.
 */
final class DiskRules {
    private static final double MAX_THROTTLE = 0.25;

    /** More than the reserve of a small disk. */
    private static final long AMPLE_BYTES = 512L << 20;

    private DiskRules() {}

    private static List<String> readOnly(Evidence evidence) {
        return evidence.status().members().stream()
                .filter(member -> !member.writable() && !member.liveness().equals("down"))
                .map(Member::id)
                .toList();
    }

    static void full(Evidence evidence, Findings findings) {
        long withRoom = withRoom(evidence);
        String writes = 2 * withRoom > evidence.status().ring().replicas()
                ? "and other nodes take its writes. "
                : "but writes fail, because " + (withRoom == 0 ? "no member has" : "too few members have") + " room. ";
        for (String node : readOnly(evidence)) {
            findings.add(
                    node,
                    node + " can't write to its disk",
                    "The node still serves reads, " + writes + whyReadOnly(node, evidence));
        }
    }

    private static long withRoom(Evidence evidence) {
        return evidence.ringMembers()
                .filter(member -> member.writable() && !member.liveness().equals("down"))
                .count();
    }

    /** A lower weight helps only if another member can take over the partitions. */
    private static String makeRoom(String node, Evidence evidence) {
        int replicas = evidence.status().ring().replicas();
        boolean canShift = evidence.ringMembers().count() > replicas && withRoom(evidence) >= replicas;
        String hints = evidence.reportedLoads().get(node) instanceof NodeLoads.Report load
                        && 10 * load.hintBytes() > load.diskBytes()
                ? " Hints take " + Units.bytes(load.hintBytes()) + " until their owners are back."
                : "";
        return (canShift
                        ? "Enlarge the disk, add a node, or lower this node's weight."
                        : "Enlarge the disk, or add a node.")
                + (evidence.status().change() == null
                        ? ""
                        : " If the ring change doesn't fit, run `gramme cluster cancel`.")
                + hints;
    }

    private static String whyReadOnly(String node, Evidence evidence) {
        Optional<Vitals.Resource> lacking = Optional.ofNullable(
                        evidence.vitals().get(node))
                .stream()
                .flatMap(vitals -> Stream.of(Vitals.Resource.INODES, Vitals.Resource.DESCRIPTORS)
                        .map(vitals::resource))
                .flatMap(Optional::stream)
                .filter(ResourceRules::isScarce)
                .findFirst();
        NodeLoads.Report load = evidence.reportedLoads().get(node);
        DiskSpace space = load == null ? new DiskSpace(0, 0) : new DiskSpace(load.freeBytes(), load.diskBytes());
        if (lacking.isPresent() && !space.isFilling()) {
            return "It has run out of " + lacking.get().name() + ". "
                    + lacking.get().advice();
        }
        if (space.freeBytes() > AMPLE_BYTES && space.usedPercent() < 50) {
            return Units.bytes(space.freeBytes())
                    + " are free, so check the quota, inodes and permissions of its data directory.";
        }
        return "The disk is probably full. " + makeRoom(node, evidence) + " Deleting keys frees space too.";
    }

    static void filling(Evidence evidence, Findings findings) {
        List<String> full = readOnly(evidence);
        evidence.reportedLoads().forEach((node, load) -> {
            DiskSpace space = new DiskSpace(load.freeBytes(), load.diskBytes());
            if (space.isFilling() && !full.contains(node)) {
                findings.add(
                        node,
                        "The disk of " + node + " is " + space.usedPercent() + "% full",
                        Units.bytes(space.freeBytes()) + " of " + Units.bytes(space.sizeBytes()) + " are free. "
                                + makeRoom(node, evidence));
            }
        });
    }

    static void slow(Evidence evidence, Findings findings) {
        evidence.facts().forEach((node, facts) -> {
            Optional<String> complaint = facts.disk().complaint();
            if (complaint.isPresent()) {
                findings.add(
                        node,
                        "The disk of " + node + " is slow: " + complaint.get(),
                        "Writes that need this node wait for it. Check the device, its I/O limits, and other programs"
                                + " that use it. If the other members are healthy, you can stop this node meanwhile.");
            }
        });
    }

    static void mergesBehind(Evidence evidence, Findings findings) {
        evidence.facts().forEach((node, facts) -> {
            if (facts.mergeThrottle() > MAX_THROTTLE) {
                findings.add(
                        node,
                        node + " holds back writes " + Math.round(100 * facts.mergeThrottle()) + "% of the time",
                        "Its disk can't merge data as fast as it arrives. That is normal during a large import."
                                + " Otherwise, add a node or use a faster disk.");
            }
        });
    }

    static void rebuilding(Evidence evidence, Findings findings) {
        evidence.reportedLoads().forEach((node, load) -> {
            if (load.partitionsLacking() > 0) {
                findings.add(
                        node,
                        node + " is rebuilding " + Units.count(load.partitionsLacking(), "partition"),
                        "It is new or has lost data. Wait for it before you replace another disk.");
            }
        });
    }
}
