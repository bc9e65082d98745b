package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.api.cluster.EvictedMember;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.PurgeSums;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.api.cluster.Site;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Formats the output of {@code gramme status}: the ring, pending changes and problems, and tables of the sites and the
 * members, all as the node that was asked sees them.
 */
final class StatusText {
    private StatusText() {}

    static String of(ClusterStatus status) {
        StringBuilder text = new StringBuilder();
        text.append(status.standing()).append('\n');
        text.append(ring(status)).append('\n');
        if (status.clusterId() != null) {
            text.append("cluster id " + status.clusterId() + "\n");
        }
        if (status.clusterVersion() != null) {
            text.append(status.clusterVersion().summary()).append('\n');
        }
        text.append(incomplete(status));
        if (status.eviction() instanceof EvictedMember evicted) {
            text.append(evicted.summary() + "; purges of tombstones wait until it is back in the ring\n");
            text.append(evicted.waitingFor().isEmpty() ? "" : "  waiting: " + evicted.waitingFor() + "\n");
        }
        text.append(waitingPurges(status.collection()));
        if (status.erasure() instanceof ErasureStatus erasure) {
            // Recent tombstones and events always hold the watermark back a little.
            text.append(EraseCommand.text(
                    erasure, hold -> erasure.late() || !hold.remedy().isEmpty()));
        }
        if (status.changesLagMillis() > 0) {
            text.append("streams of changes lag by " + status.changesLagMillis() + " ms at " + status.seenBy() + "\n");
        }
        List<String> lines = new ArrayList<>();
        if (status.change() != null) {
            ChangeWatch.lines(status.change(), status.waitingFor()).forEach(line -> lines.add("  " + line));
        }
        status.staged().forEach(change -> lines.add("staged: " + PlanTable.change(change)));
        status.problems().forEach(problem -> lines.add("problem: " + problem));
        status.members().stream()
                .filter(member -> member.problem() != null && !member.problem().isEmpty())
                .forEach(member -> lines.add("problem with " + member.id() + ": " + member.problem()));
        lines.forEach(line -> text.append(line).append('\n'));
        if (!status.sites().isEmpty()) {
            text.append('\n').append(sites(status.sites()));
        }
        return text.append('\n').append(table(status)).toString();
    }

    private static String sites(List<Site> sites) {
        TextTable table = new TextTable().row("SITE", "MEMBERS UP", "OWNERS PER KEY", "ROUND TRIP", "HINTS", "LAG");
        for (Site site : sites) {
            table.row(
                    site.zone(),
                    site.up() + " of " + site.members(),
                    site.owners(),
                    site.roundTripMillis() == 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", site.roundTripMillis()),
                    site.hints(),
                    site.lagMillis() / 1_000 + " s");
        }
        return table.toString();
    }

    private static String replicas(RingHead ring) {
        int owners = Math.min(ring.replicas(), ring.members().size());
        return owners + " replicas of each" + (owners < ring.replicas() ? " instead of N = " + ring.replicas() : "");
    }

    /** Describes the ring in one line. */
    static String ring(ClusterStatus status) {
        RingHead ring = status.ring();
        String settled = ring.version() == 0
                ? "no ring is known yet"
                : "ring " + ring.version() + ": " + Units.count(ring.members().size(), "member") + ", "
                        + ring.partitions() + " partitions, " + replicas(ring);
        RingChange change = status.change();
        return change == null || change.to() == null
                ? settled
                : settled + "; change " + change.id() + " to ring "
                        + change.to().version() + " is in progress";
    }

    /** Returns a line if the asked node has incomplete partitions, else nothing. */
    private static String incomplete(ClusterStatus status) {
        return status.partitionsLacking() == 0
                ? ""
                : status.seenBy() + " is comparing "
                        + Units.count(status.partitionsLacking(), "partition")
                        + " with their other owners. Until that is done, it does not count towards their read"
                        + " quorums\n";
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
        TextTable table = new TextTable()
                .row("NODE", "STATE", "REST", "BRIDGE", "ZONE", "WEIGHT", "PARTITIONS", "HINTS", "LAST SEEN");
        for (Member member : status.members()) {
            long heard = member.lastHeardMillis();
            table.row(
                    member.id(),
                    member.id().equals(status.ring().evicted()) ? member.liveness() + ", evicted" : state(member),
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
        boolean wasStopped = member.standing().equals("leaving-for-restart")
                && Objects.requireNonNullElse(member.problem(), "").isEmpty();
        if (wasStopped && !member.inRing() && member.partitionsAfter() == 0) {
            return "left";
        }
        return member.liveness()
                + (wasStopped ? ", restarting" : "")
                + (member.writable() ? "" : ", read-only")
                + (member.inRing() ? "" : ", not in the ring");
    }

    /** Returns the current number of partitions, and the number after the change in progress if it differs. */
    private static String partitions(Member member) {
        return member.partitionsAfter() == member.partitions()
                ? Integer.toString(member.partitions())
                : member.partitions() + " -> " + member.partitionsAfter();
    }
}
