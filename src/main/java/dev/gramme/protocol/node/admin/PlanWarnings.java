package dev.gramme.protocol.node.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingDiff;
import dev.gramme.model.ring.RingMember;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The costs of a plan in safety and in traffic, one line each, for operators. */
final class PlanWarnings {
    /** A plan that moves more than this share of all places gets a warning. */
    private static final int MANY_MOVES_PERCENT = 50;

    /** A member is named if its share differs from that of its weight by more than this, and by more than a place. */
    private static final double MAX_DEVIATION = 0.05;

    /** With fewer owners in a site, a local quorum needs all of them. */
    private static final int MIN_SITE_OWNERS = 3;

    private PlanWarnings() {}

    static List<String> of(Ring before, Ring after, SortedSet<NodeId> excluded) {
        List<String> warnings = new ArrayList<>();
        int ownersPerPartition = Math.min(after.replicas(), after.members().size());
        if (ownersPerPartition < after.replicas()) {
            warnings.add("each partition has " + ownersPerPartition + " owners instead of N = " + after.replicas()
                    + ", because only " + after.members().size() + " members are in the ring");
        }
        crowdedPartitions(after, ownersPerPartition, warnings);
        for (NodeId node : excluded) {
            warnings.add(
                    node + " is removed permanently: writes that it alone has acknowledged are lost, and its places are"
                            + " filled from the other owners");
        }
        if (2 * excluded.size() >= before.members().size()) {
            warnings.add("half of the members or more are removed: during a network partition, cancel this plan."
                    + " They are alive on the other side, and both sides merge automatically when it heals");
        }
        if (2 * excluded.size() > before.members().size()) {
            warnings.add("most members are removed: do not start them again with their data directories. Together they"
                    + " would answer strict requests by their old ring until they reach the others");
        }
        long lost = before.owners().stream()
                .filter(owners -> !owners.isEmpty() && excluded.containsAll(owners))
                .count();
        if (lost > 0) {
            warnings.add(lost + " partitions lose all their copies, because all their owners are removed: bring one of "
                    + excluded + " back first");
        }
        strongKeys(before, excluded, warnings);
        int moves = RingDiff.between(before, after).gained().size();
        int places = ownersPerPartition * after.partitions();
        if (moves * 100L > (long) places * MANY_MOVES_PERCENT) {
            warnings.add(moves + " of " + places + " places move: that is most of the data");
        }
        shares(before, after, places, warnings);
        return warnings;
    }

    private static void strongKeys(Ring before, SortedSet<NodeId> excluded, List<String> warnings) {
        int halved = 0;
        int outvoted = 0;
        for (List<NodeId> owners : before.owners()) {
            long removed = owners.stream().filter(excluded::contains).count();
            halved += 2 * removed == owners.size() ? 1 : 0;
            outvoted += 2 * removed > owners.size() && removed < owners.size() ? 1 : 0;
        }
        String unusable = " of their owners: keys of strong buckets in them can't be used until the change has ended";
        if (halved > 0) {
            warnings.add(halved + " partitions lose half" + unusable);
        }
        if (outvoted > 0) {
            warnings.add(outvoted + " partitions lose most" + unusable + ", and may lose acknowledged writes");
        }
    }

    /** @param older the nodes whose version does not merge copies when a set of owners shrinks */
    static List<String> ofOlderMembers(Ring before, Ring after, List<NodeId> older) {
        List<NodeId> affected = older.stream()
                .filter(node -> IntStream.range(0, after.partitions())
                        .anyMatch(p -> after.owns(node, p) && RingDiff.shrinks(before, after, p)))
                .toList();
        return affected.isEmpty()
                ? List.of()
                : List.of(affected + " run an older version, which does not merge the copies of a partition that is"
                        + " left with fewer owners: upgrade them first, or acknowledged writes may be lost");
    }

    /** The further warnings of a cluster whose zones are far apart. */
    static List<String> ofSites(Ring before, Ring after, SortedSet<NodeId> excluded) {
        List<String> warnings = new ArrayList<>();
        for (String zone : zonesOf(after)) {
            int owners = after.fewestOwnersIn(zone);
            if (owners < MIN_SITE_OWNERS) {
                warnings.add("site " + zone + " has only " + owners
                        + " of the owners of some partitions: quorum=local needs " + MIN_SITE_OWNERS
                        + " there to stay available while one of them is down");
            }
        }
        for (String zone : zonesOf(before)) {
            if (before.members().values().stream()
                    .allMatch(member -> !member.zone().equals(zone) || excluded.contains(member.id()))) {
                warnings.add("all of site " + zone
                        + " is removed, with the writes that have not left it. If only the link is cut, cancel"
                        + " this plan: that site still serves its clients, and can never merge again");
            }
        }
        return warnings;
    }

    private static SortedSet<String> zonesOf(Ring ring) {
        SortedSet<String> zones = new TreeSet<>();
        ring.members().values().forEach(member -> zones.add(member.zone()));
        return zones;
    }

    private static void crowdedPartitions(Ring after, int ownersPerPartition, List<String> warnings) {
        int possible = Math.min(ownersPerPartition, zonesOf(after).size());
        int crowdedPartitions = 0;
        for (List<NodeId> owners : after.owners()) {
            SortedSet<String> used = new TreeSet<>();
            for (NodeId owner : owners) {
                RingMember member = after.members().get(owner);
                used.add(member == null ? "" : member.zone());
            }
            crowdedPartitions += used.size() < possible ? 1 : 0;
        }
        if (crowdedPartitions > 0) {
            warnings.add(crowdedPartitions + " partitions are in fewer zones than the " + possible
                    + " that are possible: a replacement from the zone of the removed member would avoid that");
        }
    }

    /** Warns about the shares of members that the plan changes. */
    private static void shares(Ring before, Ring after, int places, List<String> warnings) {
        long weights =
                after.members().values().stream().mapToLong(RingMember::weight).sum();
        for (RingMember member : after.members().values()) {
            double ideal = (double) places * member.weight() / weights;
            int share = after.ownedPartitions(member.id());
            boolean isUnchanged = member.equals(before.members().get(member.id()));
            if (!isUnchanged && Math.abs(share - ideal) > 1 + ideal * MAX_DEVIATION) {
                warnings.add(member.id() + " owns " + share + " partitions, its weight alone would give it "
                        + Math.round(ideal) + ": owners must be distinct nodes, in different zones if possible");
            }
        }
    }
}
