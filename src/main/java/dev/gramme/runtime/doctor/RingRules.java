package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.EvictedMember;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.text.Units;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The checks of {@code gramme doctor} for the ring: too few members, and changes that are staged, in progress or
 * blocked. Each check implements one {@link Rule}.
 */
final class RingRules {
    private RingRules() {}

    static void tooFewMembers(Evidence evidence, Findings findings) {
        RingHead ring = evidence.status().ring();
        int members = ring.members().size();
        if (members > 0 && members < ring.replicas()) {
            findings.add(
                    List.of(),
                    "The ring has only " + Units.count(members, "member") + " for " + ring.replicas() + " replicas",
                    "Keys have fewer copies than intended. Add nodes, or lower the number of replicas.");
        }
    }

    /** A ring of one member is left alone, because it has no place for a second copy. */
    static void singleCopies(Evidence evidence, Findings findings) {
        RingHead ring = evidence.status().ring();
        int members = ring.members().size();
        if (ring.replicas() == 1 && members > 1) {
            findings.add(
                    List.of(),
                    "Each key has a single copy, although the ring has " + members + " members",
                    "The loss of any disk loses data. Run `gramme cluster replicas " + Math.min(members, 3)
                            + "` and commit it, or with `--follow`, set `--follow-replicas 3`.");
        }
    }

    static void missingZones(Evidence evidence, Findings findings) {
        List<String> without = evidence.ringMembers()
                .filter(member -> RingMember.isNoZone(member.zone()))
                .map(Member::id)
                .toList();
        if (!without.isEmpty() && without.size() < evidence.ringMembers().count()) {
            findings.add(
                    without,
                    "No zone is set for " + Findings.names(without) + ", although other members have one",
                    "That counts as a separate zone, so two copies of a key may share a real one. Set `--zone`, then run"
                            + " `gramme cluster zone " + without.getFirst() + " ZONE` and commit it.");
        }
    }

    /** The members that are away although the change in progress needs them. */
    private static List<String> blockers(Evidence evidence) {
        RingChange change = evidence.status().change();
        if (change == null) {
            return List.of();
        }
        Set<String> needed =
                change.members().stream().map(RingChange.Progress::id).collect(Collectors.toSet());
        return evidence.absentMembers().stream()
                .filter(away -> away.state() != Whereabouts.State.RESTARTING)
                .map(Whereabouts::id)
                .filter(needed::contains)
                .toList();
    }

    static void changeBlocked(Evidence evidence, Findings findings) {
        List<String> blockers = blockers(evidence);
        if (!blockers.isEmpty()) {
            findings.add(
                    blockers,
                    "The ring change can't finish without " + Findings.names(blockers),
                    evidence.absentMembers().stream().allMatch(Whereabouts::isDown)
                            ? "Start each of these nodes, or run `gramme cluster remove --force` if one is permanently lost."
                                    + (blockers.size() == 1 && evidence.status().eviction() == null
                                            ? " To go on without losing its data, run `gramme cluster evict "
                                                    + blockers.getFirst() + "`."
                                            : "")
                            : "It continues when they are back. The findings above say why they are away.");
        }
    }

    static void eviction(Evidence evidence, Findings findings) {
        if (evidence.status().eviction() instanceof EvictedMember evicted) {
            String waiting = evicted.waitingFor().isEmpty() ? "" : Findings.sentence(evicted.waitingFor()) + " ";
            findings.add(
                    evicted.node(),
                    evicted.summary(),
                    waiting + "Purges of tombstones wait until " + evicted.node() + " is back in the ring.");
        }
    }

    static void change(Evidence evidence, Findings findings) {
        ClusterStatus status = evidence.status();
        if (status.change() != null) {
            if (blockers(evidence).isEmpty()) {
                findings.add(List.of(), "The ring is changing", "`gramme status --watch` follows the progress.");
            }
            return;
        }
        for (Member member : status.members()) {
            if (!member.inRing()
                    && !member.id().equals(status.ring().evicted())
                    && member.liveness().equals("up")
                    && !member.standing().equals("leaving-for-restart")) {
                String ifLeft = member.storedBytes() == 0
                        ? "you can stop it."
                        : "it still has " + Units.bytes(member.storedBytes()) + " to hand off or delete.";
                findings.add(
                        member.id(),
                        member.id() + " is not in the ring",
                        "If it is new, commit the plan to add it. If it has left, " + ifLeft);
            }
        }
        long staged = status.staged().stream()
                .filter(each -> !each.change().equals("join"))
                .count();
        if (staged > 0) {
            findings.add(
                    List.of(),
                    Units.count(staged, "ring change is", "ring changes are") + " staged",
                    "Review the plan with `gramme cluster plan`, then commit or cancel it.");
        }
    }
}
