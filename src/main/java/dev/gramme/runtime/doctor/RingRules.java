package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.EvictedMember;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.membership.MemberWarnings;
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
        boolean mayHaveWrongRing =
                findings.has(Rule.NOT_ACCEPTED, evidence.status().seenBy());
        if (members > 0 && members < ring.replicas() && !mayHaveWrongRing) {
            findings.add(
                    List.of(),
                    "The ring has only " + Units.count(members, "member") + " for " + ring.replicas() + " replicas",
                    Explanation.of("Keys have fewer copies than intended.")
                            .withRemedy("Add nodes. If fewer copies are enough, run `gramme cluster replicas " + members
                                    + "` and `gramme cluster commit`."));
        }
    }

    /** Such a node has staged no join, and can't until one of the two gives up its ring. */
    private static boolean hasOtherRing(Member member) {
        return member.problem().startsWith(MemberWarnings.OTHER_RING);
    }

    /** A ring of one member is left alone, because it has no place for a second replica. */
    static void singleReplicas(Evidence evidence, Findings findings) {
        RingHead ring = evidence.status().ring();
        int members = ring.members().size();
        if (ring.replicas() == 1 && members > 1) {
            findings.add(
                    List.of(),
                    "Each key has a single copy, although the ring has " + members + " members",
                    Explanation.of("The loss of any disk loses data.")
                            .withRemedy("Run `gramme cluster replicas " + Math.min(members, 3)
                                    + "` and `gramme cluster commit`, or with `--follow`, set `--follow-replicas 3`."));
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
                    Explanation.of("That counts as a separate zone, so two copies of a key may share a real one.")
                            .withRemedy("Set `--zone`, then run" + " `gramme cluster zone " + without.getFirst()
                                    + " ZONE` and `gramme cluster commit`."));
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
                .filter(away -> away.state() != AbsenceStatus.State.RESTARTING)
                .map(AbsenceStatus::id)
                .filter(needed::contains)
                .toList();
    }

    static void changeBlocked(Evidence evidence, Findings findings) {
        List<String> blockers = blockers(evidence);
        if (!blockers.isEmpty()) {
            findings.add(
                    blockers,
                    "The ring change can't finish without " + Findings.names(blockers),
                    Explanation.of("A ring change needs every member. The findings above say why these are away.")
                            .withRemedy("It continues when they are back. " + waysOut(blockers, evidence)));
        }
    }

    /** The steps that lose nothing come first. */
    private static String waysOut(List<String> blockers, Evidence evidence) {
        RingHead ring = evidence.status().ring();
        if (!evidence.reachesMajority()) {
            return "";
        }
        // A change that began with a single member can be cancelled only there.
        if (!evidence.mayCancelChange() || blockers.containsAll(ring.members())) {
            return evidence.removalAdvice();
        }
        String cancel = "To give the change up, run `gramme cluster cancel`. ";
        if (!ring.members().containsAll(blockers)) {
            // A joining node is away. A plan that removes it would change nothing, and be refused.
            return cancel;
        }
        boolean mayEvict = evidence.absentMembers().size() == 1
                && evidence.mayAdviseRemoval(blockers)
                && evidence.status().eviction() == null
                && evidence.status().sites().isEmpty()
                && evidence.status().change() instanceof RingChange change
                && change.to() instanceof RingHead next
                && next.members().contains(blockers.getFirst())
                && Math.min(ring.replicas(), next.replicas()) >= Eviction.MIN_REPLICAS
                && next.members().size() > next.replicas();
        String evict = "To go on without losing its data, run `gramme cluster evict " + blockers.getFirst()
                + "` and `gramme cluster commit`. ";
        return cancel + (mayEvict ? evict : "") + evidence.removalAdvice();
    }

    static void eviction(Evidence evidence, Findings findings) {
        if (evidence.status().eviction() instanceof EvictedMember evicted) {
            findings.add(
                    evicted.node(),
                    evicted.summary(),
                    Findings.quote("", evicted.waitingFor())
                            .alsoObserved(
                                    "Purges of tombstones wait until " + evicted.node() + " is back in the ring."));
        }
    }

    static void change(Evidence evidence, Findings findings) {
        ClusterStatus status = evidence.status();
        if (status.change() != null) {
            if (blockers(evidence).isEmpty()) {
                findings.add(
                        List.of(),
                        "The ring is changing",
                        Explanation.of("").withRemedy("`gramme status --watch` follows the progress."));
            }
            return;
        }
        for (Member member : status.members()) {
            boolean isOutside =
                    !member.inRing() && !member.id().equals(status.ring().evicted());
            boolean isRunning = member.liveness().equals("up") && !AbsenceStatus.hasAnnouncedStop(member);
            if (isOutside && isRunning && !hasOtherRing(member)) {
                String ifLeft = member.storedBytes() == 0
                        ? "you can stop it."
                        : "keep it running until it has handed off or deleted its " + Units.bytes(member.storedBytes())
                                + ".";
                findings.add(
                        member.id(),
                        member.id() + " is not in the ring",
                        Explanation.of("")
                                .possibly(
                                        List.of("It is new.", "It has left."),
                                        "`gramme cluster plan` lists it if it waits to join.")
                                .withRemedy("If it is new, commit the plan to add it. If it has left, " + ifLeft));
            }
        }
        long staged = status.staged().stream()
                .filter(each -> !each.change().equals("join"))
                .count();
        if (staged > 0) {
            findings.add(
                    List.of(),
                    Units.count(staged, "ring change is", "ring changes are") + " staged",
                    Explanation.of("")
                            .withRemedy("Review the plan with `gramme cluster plan`, then commit or cancel it."));
        }
    }
}
