package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Explanation;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.model.text.Units;
import dev.gramme.runtime.metrics.DiskSpace;
import dev.gramme.runtime.vitals.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The checks of {@code gramme doctor} for disks: full, nearly full, slow, behind with compactions (which slows down
 * writes), or being rebuilt. Each method implements one {@link Rule}.
 */
final class DiskRules {
    private static final double MAX_THROTTLE = 0.25;
    private static final double MAX_PAUSED_SHARE = 0.25;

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
                    whyReadOnly(node, Explanation.of("The node still serves reads, " + writes), evidence));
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
                ? " Bring back the members that are away, because their hints take " + Units.bytes(load.hintBytes())
                        + "."
                : "";
        return (canShift
                        ? "Enlarge the disk, add a node, or lower this node's weight."
                        : "Enlarge the disk, or add a node.")
                + (evidence.mayCancelChange() ? " If the ring change doesn't fit, run `gramme cluster cancel`." : "")
                + hints;
    }

    private static Explanation whyReadOnly(String node, Explanation seen, Evidence evidence) {
        Optional<Vitals.Resource> missing = Optional.ofNullable(
                        evidence.vitals().get(node))
                .stream()
                .flatMap(vitals -> Stream.of(Vitals.Resource.INODES, Vitals.Resource.DESCRIPTORS)
                        .map(vitals::resource))
                .flatMap(Optional::stream)
                .filter(ResourceRules::isScarce)
                .findFirst();
        NodeLoads.Report load = evidence.reportedLoads().get(node);
        DiskSpace space = load == null ? new DiskSpace(0, 0) : new DiskSpace(load.freeBytes(), load.diskBytes());
        if (missing.isPresent() && !space.isFilling()) {
            return seen.causedBy("It has run out of " + missing.get().name() + ".")
                    .withRemedy(missing.get().advice());
        }
        String makeRoom = makeRoom(node, evidence) + " Deleting keys frees space too.";
        Explanation measured = load == null ? seen : seen.alsoObserved(describe(space));
        if (load != null && space.isFilling()) {
            return measured.causedBy("The disk is full.").withRemedy(makeRoom);
        }
        List<String> causes = new ArrayList<>(List.of(
                "Its quota or its inodes are used up.",
                "Its data directory has turned read-only, or lost its permissions."));
        boolean mayBeFull = space.freeBytes() <= AMPLE_BYTES || space.usedPercent() >= 50;
        if (mayBeFull) {
            causes.addFirst("Only the node's reserve is free.");
        }
        return measured.possibly(causes, "Run `df -h`, `df -i` and `quota` for its data directory, and read its log.")
                .withRemedy(mayBeFull ? makeRoom : "");
    }

    private static String describe(DiskSpace space) {
        return Units.bytes(space.freeBytes()) + " of " + Units.bytes(space.sizeBytes()) + " are free.";
    }

    static void filling(Evidence evidence, Findings findings) {
        List<String> full = readOnly(evidence);
        evidence.reportedLoads().forEach((node, load) -> {
            DiskSpace space = new DiskSpace(load.freeBytes(), load.diskBytes());
            if (space.isFilling() && !full.contains(node)) {
                findings.add(
                        node,
                        "The disk of " + node + " is " + space.usedPercent() + "% full",
                        Explanation.of(describe(space)).withRemedy(makeRoom(node, evidence)));
            }
        });
    }

    static void slow(Evidence evidence, Findings findings) {
        List<String> slow = evidence.facts().entrySet().stream()
                .filter(each -> each.getValue().disk().complaint().isPresent())
                .map(Map.Entry::getKey)
                .toList();
        // Stopping a second member, or one of two, would take the majority of some keys' owners away.
        boolean mayStop = slow.size() == 1
                && evidence.unreported().isEmpty()
                && evidence.absentMembers().isEmpty()
                && evidence.reportedLoads().values().stream().allMatch(load -> load.partitionsLacking() == 0)
                && withRoom(evidence) == evidence.ringMembers().count()
                && Math.min(withRoom(evidence), evidence.status().ring().replicas()) >= 3
                && evidence.status().change() == null;
        evidence.facts()
                .forEach((node, facts) -> facts.disk().complaint().ifPresent(complaint -> {
                    List<String> causes = new ArrayList<>(List.of(
                            "The device is failing, or has reached its I/O limit.", "Another program keeps it busy."));
                    if (slow.size() > 1) {
                        causes.addFirst("Storage that " + Findings.names(slow) + " share is slow.");
                    }
                    // An fsync is timed by the clock, so a pause of the whole process prolongs it too.
                    boolean wasPaused = facts.pausedShare() > MAX_PAUSED_SHARE;
                    if (wasPaused) {
                        causes.addFirst("The process was paused " + Findings.percent(facts.pausedShare())
                                + " of the time, and the disk is fine.");
                    }
                    findings.add(
                            node,
                            (wasPaused ? "Writes to the disk of " + node + " are" : "The disk of " + node + " is")
                                    + " slow: " + complaint,
                            Explanation.of("Writes that need this node wait for it.")
                                    .possibly(causes, "Run `iostat -x 1` on its machine, and read the kernel's log.")
                                    .withRemedy(
                                            mayStop
                                                    ? "The other members can serve without it, so you can stop it meanwhile."
                                                    : ""));
                }));
    }

    static void mergesBehind(Evidence evidence, Findings findings) {
        evidence.facts().forEach((node, facts) -> {
            if (facts.mergeThrottle() > MAX_THROTTLE) {
                findings.add(
                        node,
                        node + " holds back writes " + Math.round(100 * facts.mergeThrottle()) + "% of the time",
                        Explanation.of("Compaction has fallen behind the writes.")
                                .possibly(
                                        findings.causes(
                                                cause -> cause.nodes().contains(node),
                                                "A large import, restore or ring change is in progress.",
                                                "Its disk or CPU is too slow for the usual load."),
                                        "`gramme top` shows the write rate, and `iostat -x 1` how busy the disk is.")
                                .withRemedy("If it lasts, add a node or use a faster disk."));
            }
        });
    }

    static void rebuilding(Evidence evidence, Findings findings) {
        evidence.reportedLoads().forEach((node, load) -> {
            if (load.partitionsLacking() > 0) {
                findings.add(
                        node,
                        node + " is rebuilding " + Units.count(load.partitionsLacking(), "partition"),
                        Explanation.of("")
                                .possibly(
                                        List.of(
                                                "It is new, or has a new disk.",
                                                "It has lost data, or can't be sure that it has not."),
                                        "Its log says why the rebuild began.")
                                .withRemedy("Wait for it before you replace another disk."));
            }
        });
    }
}
