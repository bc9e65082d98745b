package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Member;
import dev.gramme.model.text.Units;
import dev.gramme.runtime.doctor.Whereabouts.State;
import dev.gramme.runtime.vitals.Vitals;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The checks of {@code gramme doctor} for members that are away. They put their {@link Whereabouts} into words. */
final class AbsenceRules {
    private static final long MAX_OUTAGE_MILLIS = TimeUnit.MINUTES.toMillis(5);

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
        for (Whereabouts away : evidence.absentMembers()) {
            if (away.state() == State.REFUSED) {
                findings.add(
                        away.id(),
                        away.id() + " is running, but it and " + away.witness() + " refuse each other",
                        testimony(away) + " Don't restart further members until this is fixed.");
            }
        }
    }

    private static String testimony(Whereabouts away) {
        return away.witness() + " reports: " + Findings.sentence(away.absence().refusal());
    }

    static void down(Evidence evidence, Findings findings) {
        boolean restartsCount = areTooManyAbsent(evidence);
        for (Whereabouts away : evidence.absentMembers()) {
            String title = away.id() + " is down";
            String heard = lastHeard(away.member(), evidence);
            if (!away.absence().error().isEmpty()) {
                findings.add(
                        away.id(),
                        title + ": it stopped because of an error",
                        Findings.sentence(away.absence().error()) + " Fix the cause, and start it again.");
            } else if (away.state() == State.FAILED) {
                findings.add(
                        away.id(), title + ": it was refused", testimony(away) + " Fix the cause, and start it again.");
            } else if (away.state() == State.SILENT || (restartsCount && away.state() == State.RESTARTING)) {
                findings.add(away.id(), title, heard + explainSilence(away.member(), evidence));
            }
        }
    }

    private static String lastHeard(Member member, Evidence evidence) {
        String heard = member.lastHeardMillis() < 0
                ? " has not heard from it yet"
                : " last heard from it " + Units.seconds(member.lastHeardMillis() / 1_000) + " ago";
        String hints = member.hints() == 0 ? "" : ", and holds " + Units.count(member.hints(), "hint") + " for it";
        return evidence.status().seenBy() + heard + hints + ". ";
    }

    private static String explainSilence(Member member, Evidence evidence) {
        if (Whereabouts.hasAnnouncedStop(member)) {
            return "It was asked to stop, and has not come back. Start it, or read in its log why it can't start.";
        }
        String error = evidence.linkError(member.id());
        if (Vitals.PeerView.isPortClosed(error)) {
            String how = member.lastHeardMillis() < 0
                    ? ""
                    : ", and it announced no stop: it has crashed, run out of memory (`--memory`) or been killed";
            return "Nothing listens at " + member.bridge() + how
                    + ". Read its log and the kernel's. Restart it, and it will catch up.";
        }
        String silence = "It is silent" + (error.isEmpty() ? "" : " (" + error + ")")
                + ", so it may be frozen, cut off or switched off. ";
        if (2L * evidence.absentMembers().size() >= evidence.ringMembers().count()) {
            return silence + evidence.status().seenBy()
                    + " reaches no majority, so check its own network first, and run `gramme doctor` at another node.";
        }
        return silence + "Restart it or repair the network, and it will catch up."
                + (member.lastHeardMillis() < MAX_OUTAGE_MILLIS
                        ? ""
                        : " If its machine is permanently lost, replace or remove it.");
    }

    static void notResponding(Evidence evidence, Findings findings) {
        for (Member member : evidence.ringMembers().toList()) {
            boolean isLongSuspect = member.liveness().equals("suspect")
                    && !Whereabouts.wasHeardWithin(Whereabouts.MAX_SILENCE_MILLIS, member);
            if (isLongSuspect || Whereabouts.of(member, evidence).state() == State.UNRESPONSIVE) {
                findings.add(
                        member.id(),
                        member.id() + " is not responding to "
                                + evidence.status().seenBy(),
                        "Requests avoid it. Check its CPU and memory, and the network link to " + member.bridge()
                                + ".");
            }
        }
    }

    static void restarting(Evidence evidence, Findings findings) {
        if (areTooManyAbsent(evidence)) {
            return;
        }
        for (Whereabouts away : evidence.absentMembers()) {
            if (away.state() == State.RESTARTING) {
                findings.add(
                        away.id(),
                        away.id() + " is restarting",
                        "It was asked to stop, and other nodes serve its requests. "
                                + lastHeard(away.member(), evidence) + "If it should be back by now, read its log.");
            }
        }
        // A quick restart is over before anybody asks, but its clients have lost their connections.
        LinkMap links = new LinkMap(evidence);
        List<String> restarted = links.running().stream()
                .filter(node -> links.viewsOf(node).stream().anyMatch(view -> view.restarts() > 0))
                .toList();
        if (!restarted.isEmpty()) {
            findings.add(
                    restarted,
                    Findings.names(restarted) + " restarted a moment ago",
                    "If that was not planned, read the log.");
        }
    }
}
