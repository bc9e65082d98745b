package dev.gramme.runtime.history;

import dev.gramme.api.cluster.ClusterHistory.Event;
import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.Doctor;
import dev.gramme.runtime.vitals.Vitals;
import java.util.List;
import java.util.Set;

/** Records the doctor's warnings. Only the first member that is up runs it, because it asks everybody. */
final class FindingEvents {
    /** For this long, a node that hears no majority may just not have connected yet. */
    private static final int STARTING_TICKS = 60;

    private static final int FIRST_TICK = 10;
    /** The interval after a member has come or gone. It leaves time to declare a suspect down. */
    private static final int TICKS_AFTER_CHANGE = 8;

    private final LastHour hour;
    private long ticks;
    private final Doctor doctor;
    private int ticksLeft = FIRST_TICK;
    private Set<NodeId> up = Set.of();
    private volatile List<Event> present = List.of();

    FindingEvents(LastHour hour, Doctor doctor) {
        this.hour = hour;
        this.doctor = doctor;
    }

    /** Call it once a second. */
    void tick(Roster roster) {
        if (!up.isEmpty() && !up.equals(roster.up().keySet())) {
            ticksLeft = Math.min(ticksLeft, TICKS_AFTER_CHANGE);
        }
        up = roster.up().keySet();
        boolean isStarting = ++ticks < STARTING_TICKS && !roster.hearsMajority();
        if (isStarting || !roster.isExaminer()) {
            present = List.of();
            return;
        }
        if (--ticksLeft <= 0) {
            // A member's report grows with the cluster, and its traffic should not.
            ticksLeft = Math.max(Vitals.WINDOW_SECONDS, up.size());
            doctor.examine().subscribe().with(diagnosis -> present = eventsOf(diagnosis, roster));
        }
        long now = hour.nowSeconds();
        present.forEach(event -> hour.addEvent(event.during(now, now)));
    }

    private static List<Event> eventsOf(Diagnosis diagnosis, Roster roster) {
        // A member that is cut off blames all others.
        String caveat = roster.hearsMajority() ? "" : ", as seen by " + roster.self();
        return diagnosis.findings().stream()
                .filter(finding -> !finding.level().equals("info"))
                .map(finding -> new Event(
                        finding.rule() + " " + String.join(",", finding.nodes()),
                        finding.rule(),
                        finding.level(),
                        finding.nodes(),
                        finding.title()
                                + (finding.nodes().contains(roster.self().name()) ? "" : caveat),
                        0,
                        0))
                .toList();
    }
}
