package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Explanation;
import dev.gramme.api.cluster.Member;
import dev.gramme.model.text.Units;
import dev.gramme.runtime.doctor.AbsenceStatus.State;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.transport.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The checks of {@code gramme doctor} for members that are away. They put their {@link AbsenceStatus} into words. */
final class AbsenceRules {
    private static final long MAX_OUTAGE_MILLIS = TimeUnit.MINUTES.toMillis(5);
    private static final int MAX_ERRORS = 3;
    private static final String CRASHED = "It has crashed, or was killed, for example for lack of memory.";
    private static final String READ_LOGS = "Read its log and the kernel's (`dmesg`).";
    private static final String NO_RESTARTS = " Don't restart further members until this is fixed.";

    private AbsenceRules() {}

    /** Whether several members are absent, and enough to take the majority of a partition's owners away. */
    private static boolean areTooManyAbsent(Evidence evidence) {
        int absent = evidence.absentMembers().size();
        return absent > 1 && 2 * absent >= evidence.status().ring().replicas();
    }

    static void refused(Evidence evidence, Findings findings) {
        if (findings.has(Rule.NOT_ACCEPTED, evidence.status().seenBy())) {
            return;
        }
        for (AbsenceStatus away : evidence.absentMembers()) {
            if (away.state() == State.REFUSED) {
                Explanation reported = Findings.quote(
                        away.witness() + " reports: ", away.absence().refusal());
                if (PeerStatus.failsAuthentication(away.absence().refusal())) {
                    reportUnidentified(away, reported, findings);
                } else {
                    findings.add(
                            away.id(),
                            away.id() + " is running, but it and " + away.witness() + " refuse each other",
                            reported.withRemedy(reported.remedy() + NO_RESTARTS));
                }
            }
        }
    }

    /** The node at the member's address has another key or certificate, so it can't prove that it is the member. */
    private static void reportUnidentified(AbsenceStatus away, Explanation reported, Findings findings) {
        String id = away.id();
        findings.add(
                id,
                away.witness() + " and the node at the address of " + id + " refuse each other",
                reported.possibly(
                                List.of(
                                        id + " is running, and the key or certificate of one side is wrong.",
                                        id + " has stopped, and a node of another cluster has taken its address."),
                                "Run `ss -ltnp` on its machine to see which process listens there.")
                        .withRemedy("If it is " + id + ": " + reported.remedy() + NO_RESTARTS));
    }

    static void down(Evidence evidence, Findings findings) {
        boolean restartsCount = areTooManyAbsent(evidence);
        List<Member> unreached = new ArrayList<>();
        for (AbsenceStatus away : evidence.absentMembers()) {
            Member member = away.member();
            if (!away.isDown() && !(restartsCount && away.state() == State.RESTARTING)) {
                continue;
            }
            if (!away.absence().error().isEmpty()) {
                findings.add(
                        away.id(),
                        away.id() + " is down: it stopped because of an error",
                        Explanation.of(lastHeard(member, evidence))
                                .causedBy(Findings.sentence(away.absence().error()))
                                .withRemedy("Fix the cause, and start it again."));
            } else if (away.state() == State.FAILED) {
                findings.add(away.id(), away.id() + " is down", afterRefusal(away));
            } else if (AbsenceStatus.hasAnnouncedStop(member)) {
                findings.add(away.id(), away.id() + " is down", afterStop(member, evidence));
            } else if (evidence.reachesMajority()) {
                reportSilent(member, evidence, findings);
            } else {
                unreached.add(member);
            }
        }
        if (!unreached.isEmpty()) {
            reportFromMinority(unreached, evidence, findings);
        }
    }

    private static Explanation afterRefusal(AbsenceStatus away) {
        return Explanation.of("Before it fell silent, it and " + away.witness() + " refused each other: "
                        + Findings.sentence(away.absence().refusal()))
                .possibly(List.of("It has stopped because it was refused.", CRASHED), READ_LOGS)
                .withRemedy("Fix the cause, and start it again.");
    }

    private static Explanation afterStop(Member member, Evidence evidence) {
        return Explanation.of("It announced a stop, and has not come back. " + lastHeard(member, evidence))
                .alsoObserved(connectionError(member, evidence))
                .possibly(
                        List.of(
                                "Nobody has started it again.",
                                "It can't start, for example because of an invalid flag or an unusable certificate.",
                                "It runs, but can't reach the other members."),
                        "Check on its machine whether it runs, and read its log.")
                .withRemedy("Start it, and it will catch up.");
    }

    private static String lastHeard(Member member, Evidence evidence) {
        String heard = member.lastHeardMillis() < 0
                ? " has not heard from it yet"
                : " last heard from it " + Units.seconds(member.lastHeardMillis() / 1_000) + " ago";
        String hints = member.hints() == 0 ? "" : ", and holds " + Units.count(member.hints(), "hint") + " for it";
        return evidence.status().seenBy() + heard + hints + ".";
    }

    private static String connectionError(Member member, Evidence evidence) {
        String error = evidence.linkError(member.id());
        return error.isEmpty()
                ? ""
                : Findings.sentence("The connection to " + member.id() + " at " + member.bridge() + ": " + error);
    }

    private static void reportSilent(Member member, Evidence evidence, Findings findings) {
        Explanation seen = Explanation.of(lastHeard(member, evidence))
                .alsoObserved(member.lastHeardMillis() < 0 ? "" : "It announced no stop.")
                .alsoObserved(connectionError(member, evidence))
                .alsoObserved(
                        isZoneAway(member, evidence) ? "All members in zone " + member.zone() + " are away." : "");
        if (Vitals.PeerView.isPortClosed(evidence.linkError(member.id()))) {
            List<String> causes =
                    List.of(CRASHED, "It runs at another address, or behind a firewall that rejects connections.");
            findings.add(
                    member.id(),
                    member.id() + " is down",
                    seen.possibly(causes, READ_LOGS).withRemedy("If it has stopped, start it, and it will catch up."));
            return;
        }
        findings.add(
                member.id(),
                member.id() + " is down or cut off",
                seen.possibly(
                                List.of(
                                        "It has crashed or is frozen, or its machine is off.",
                                        "It can't start, because another program has taken its address.",
                                        "It runs, but the network is partitioned."),
                                "Run `gramme doctor` on its machine. If that answers, the network is at fault.")
                        .withRemedy("Restart it or repair the network, and it will catch up. "
                                + (member.lastHeardMillis() < MAX_OUTAGE_MILLIS ? "" : evidence.removalAdvice())));
    }

    private static boolean isZoneAway(Member member, Evidence evidence) {
        List<Member> zone = evidence.ringMembers()
                .filter(other -> other.zone().equals(member.zone()))
                .toList();
        return zone.size() > 1
                && zone.stream().allMatch(other -> other.liveness().equals("down"));
    }

    /** The silent members may be the healthy majority, so none of them is called down. */
    private static void reportFromMinority(List<Member> unreached, Evidence evidence, Findings findings) {
        String asked = evidence.status().seenBy();
        List<String> names = unreached.stream().map(Member::id).toList();
        String errors = unreached.stream()
                .limit(MAX_ERRORS)
                .map(member -> connectionError(member, evidence))
                .collect(Collectors.joining(" "));
        findings.add(
                names,
                asked + " can't reach " + Findings.names(names),
                Explanation.of(asked + " reaches no majority of the members. " + errors)
                        .possibly(
                                List.of(
                                        asked + " is cut off, and the others keep serving.",
                                        "They have stopped, or their machines are off."),
                                "Run `gramme doctor` on the machine of " + names.getFirst() + ".")
                        .withRemedy("Repair the network, or start those that have stopped. Don't change the ring"
                                + " until you know which it is."));
    }

    static void notResponding(Evidence evidence, Findings findings) {
        String asked = evidence.status().seenBy();
        for (Member member : evidence.ringMembers().toList()) {
            boolean isLongSuspect = member.liveness().equals("suspect")
                    && !AbsenceStatus.wasHeardWithin(AbsenceStatus.MAX_SILENCE_MILLIS, member);
            if (isLongSuspect || AbsenceStatus.of(member, evidence).state() == State.UNRESPONSIVE) {
                List<String> connected = evidence.connectedTo(member.id());
                findings.add(
                        member.id(),
                        member.id() + " is not responding to " + asked,
                        Explanation.of("Requests avoid it. " + connectionError(member, evidence))
                                .alsoObserved(
                                        connected.isEmpty()
                                                ? ""
                                                : "It answers the pings of " + Findings.names(connected) + ".")
                                .possibly(
                                        List.of(
                                                "It is overloaded, or keeps pausing.",
                                                "Its link with " + asked
                                                        + " is saturated, or blocked in one direction.",
                                                asked + " is overloaded itself."),
                                        "Run `gramme doctor` at " + member.id() + " and at a third node."));
            }
        }
    }

    /** Whether it comes back is not known yet, so the title says only that it has stopped. */
    static void stopped(Evidence evidence, Findings findings) {
        if (areTooManyAbsent(evidence)) {
            return;
        }
        for (AbsenceStatus away : evidence.absentMembers()) {
            if (away.state() == State.RESTARTING) {
                findings.add(
                        away.id(),
                        away.id() + " has announced a stop or a restart",
                        Explanation.of("Other nodes serve its requests. " + lastHeard(away.member(), evidence))
                                .withRemedy("If it should be back by now, read its log."));
            }
        }
    }
}
