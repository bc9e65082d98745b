package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Member;
import dev.gramme.runtime.vitals.Absence;
import dev.gramme.runtime.vitals.Vitals;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Why a member is away, by what all members know. The failure detector's "down" only says that requests avoid it.
 *
 * @param witness the member that has reported the {@code absence}
 */
record AbsenceStatus(Member member, State state, String witness, Absence absence) {
    private static final long MAX_RESTART_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /** A busy machine is silent for a moment now and then. */
    static final long MAX_SILENCE_MILLIS = 10_000;

    enum State {
        PRESENT,
        /** It runs, but answers too late or too seldom to count as up. */
        UNRESPONSIVE,
        /** It runs, but it and the witness don't accept each other. */
        REFUSED,
        /** Somebody has asked it to stop. */
        RESTARTING,
        /** It has stopped on an error, or after it was refused. */
        FAILED,
        SILENT
    }

    static AbsenceStatus of(Member member, Evidence evidence) {
        String asked = evidence.status().seenBy();
        if (!member.liveness().equals("down") && !hasAnnouncedStop(member)) {
            return new AbsenceStatus(member, State.PRESENT, asked, Absence.SILENT);
        }
        Map<String, Absence> reports = new LinkedHashMap<>(Map.of(asked, Absence.SILENT));
        evidence.vitals()
                .forEach((node, vitals) ->
                        reports.put(node, vitals.absences().getOrDefault(member.id(), Absence.SILENT)));
        Map.Entry<String, Absence> best = Collections.max(
                reports.entrySet(),
                Map.Entry.comparingByValue(
                        Comparator.comparing((Absence each) -> each.reason().isPresent())
                                .thenComparing(Absence::isRunning)));
        return new AbsenceStatus(member, stateOf(member, best.getValue(), evidence), best.getKey(), best.getValue());
    }

    private static State stateOf(Member member, Absence absence, Evidence evidence) {
        // A witness that was cut off still remembers a stop or an error, although the member may be back.
        boolean hasReported = evidence.facts().containsKey(member.id());
        boolean isReached = hasReported || !evidence.connectedTo(member.id()).isEmpty();
        boolean isBack = isReached && !wasHeardWithin(MAX_SILENCE_MILLIS, member);
        if (!absence.error().isEmpty() && !(isBack && hasReported)) {
            return State.FAILED;
        }
        if (!absence.refusal().isEmpty()) {
            return absence.isRunning() ? State.REFUSED : isReached ? State.UNRESPONSIVE : State.FAILED;
        }
        if (hasAnnouncedStop(member) && wasHeardWithin(MAX_RESTART_MILLIS, member) && !isBack) {
            return State.RESTARTING;
        }
        boolean wasJustHeard = wasHeardWithin(MAX_SILENCE_MILLIS, member)
                && !Vitals.PeerView.isPortClosed(evidence.linkError(member.id()));
        return absence.isRunning() || wasJustHeard || isReached ? State.UNRESPONSIVE : State.SILENT;
    }

    static boolean hasAnnouncedStop(Member member) {
        return member.standing().equals("leaving-for-restart");
    }

    static boolean wasHeardWithin(long millis, Member member) {
        return member.lastHeardMillis() >= 0 && member.lastHeardMillis() < millis;
    }

    String id() {
        return member.id();
    }

    /** Whether trouble on its links says anything about the network. */
    boolean hasLinks() {
        return state == State.PRESENT || state == State.UNRESPONSIVE;
    }

    boolean isDown() {
        return state == State.FAILED || state == State.SILENT;
    }
}
