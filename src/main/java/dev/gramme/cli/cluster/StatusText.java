package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.PurgeSums;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.cli.Table;
import dev.gramme.cli.Units;

/** The state of the cluster for people, as one node sees it. */
final class StatusText {
    private StatusText() {}

    static String of(ClusterStatus status) {
        StringBuilder text = new StringBuilder();
        text.append(status.standing()).append('\n');
        text.append(ring(status)).append('\n');
        text.append(incomplete(status));
        text.append(waitingPurges(status.collection()));
        if (status.change() != null) {
            ChangeWatch.lines(status.change(), status.waitingFor())
                    .forEach(line -> text.append("  ").append(line).append('\n'));
        }
        status.staged()
                .forEach(change ->
                        text.append("staged: ").append(PlanTable.change(change)).append('\n'));
        status.problems()
                .forEach(problem -> text.append("problem: ").append(problem).append('\n'));
        status.members().stream()
                .filter(member -> member.problem() != null && !member.problem().isEmpty())
                .forEach(member -> text.append("problem with ")
                        .append(member.id())
                        .append(": ")
                        .append(member.problem())
                        .append('\n'));
        return text.append('\n').append(table(status)).toString();
    }

    /** Describes the ring in one line. */
    static String ring(ClusterStatus status) {
        RingHead ring = status.ring();
        String settled = ring.version() == 0
                ? "no ring is known yet"
                : "ring " + ring.version() + ": " + Units.count(ring.members().size(), "member") + ", "
                        + ring.partitions() + " partitions, " + ring.replicas() + " replicas of each";
        RingChange change = status.change();
        return change == null || change.to() == null
                ? settled
                : settled + "; change " + change.id() + " to ring "
                        + change.to().version() + " is under way";
    }

    /** Returns a line if the asked node has incomplete partitions, else nothing. */
    private static String incomplete(ClusterStatus status) {
        return status.partitionsLacking() == 0
                ? ""
                : status.seenBy() + " is comparing "
                        + Units.count(status.partitionsLacking(), "partition")
                        + " with their other owners. Until then its answers do not count for reads there\n";
    }

    /** Returns a line if tombstone purges led by the asked node are waiting, else nothing. */
    private static String waitingPurges(PurgeSums purges) {
        return purges.partitionsHeldUp() == 0
                ? ""
                : "the purge of tombstones in " + Units.count(purges.partitionsHeldUp(), "partition")
                        + " has been waiting since "
                        + purges.heldUpSince()
                        + (purges.waitedFor().isEmpty() ? "" : " for " + String.join(", ", purges.waitedFor())) + "\n";
    }

    private static String table(ClusterStatus status) {
        Table table = new Table()
                .row("NODE", "STATE", "REST", "BRIDGE", "ZONE", "WEIGHT", "PARTITIONS", "HINTS FOR IT", "HEARD");
        for (Member member : status.members()) {
            long heard = member.lastHeardMillis();
            table.row(
                    member.id(),
                    state(member),
                    member.http(),
                    member.bridge(),
                    member.zone(),
                    member.weight(),
                    partitions(member),
                    member.hints(),
                    heard < 0 ? "never" : heard == 0 ? "now" : heard + " ms ago");
        }
        return table.toString();
    }

    private static String state(Member member) {
        return member.liveness()
                + (member.standing().equals("leaving-for-restart") ? ", restarting" : "")
                + (member.writable() ? "" : ", read-only")
                + (member.inRing() ? "" : ", not in the ring");
    }

    /** Returns the current number of partitions, and the number after the change under way if it differs. */
    private static String partitions(Member member) {
        return member.partitionsAfter() == member.partitions()
                ? Integer.toString(member.partitions())
                : member.partitions() + " -> " + member.partitionsAfter();
    }
}
