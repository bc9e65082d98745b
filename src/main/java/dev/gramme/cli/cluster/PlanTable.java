package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.NodeChange;
import dev.gramme.api.cluster.Plan;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Units;

/**
 * Formats the plan of a ring change for the terminal: the staged changes, each node's share of the partitions before
 * and after, and how much data has to move.
 */
final class PlanTable {
    private PlanTable() {}

    static String of(Plan plan) {
        long replicas = plan.shares().stream().mapToLong(Plan.Share::before).sum();
        long replicasAfter = plan.shares().stream().mapToLong(Plan.Share::after).sum();
        TextTable table = new TextTable().row("NODE", "ZONE", "WEIGHT", "PARTITIONS NOW", "AFTER", "TO RECEIVE");
        for (Plan.Share share : plan.shares()) {
            table.row(
                    share.id(),
                    share.zone(),
                    share.weight(),
                    partitions(share.before(), replicas),
                    partitions(share.after(), replicasAfter),
                    received(share));
        }
        StringBuilder text = new StringBuilder("plan " + plan.plan() + ": ring "
                + plan.from().version() + " becomes ring " + plan.to().version() + "\n");
        plan.changes()
                .forEach(change -> text.append("  ").append(change(change)).append('\n'));
        text.append('\n').append(table).append('\n');
        text.append(moves(plan)).append('\n');
        plan.warnings()
                .forEach(warning -> text.append("WARNING: ").append(warning).append('\n'));
        return text.toString();
    }

    private static String partitions(long partitions, long all) {
        return partitions == 0 ? "-" : partitions + " (" + Units.share(partitions, all) + ")";
    }

    private static String received(Plan.Share share) {
        return share.gains() == 0 ? "-" : share.gains() + ", about " + Units.bytes(share.bytesToReceive());
    }

    private static String moves(Plan plan) {
        return plan.moves() == 0
                ? "nothing moves"
                : plan.moves() + " partition replicas move (the least possible: " + plan.leastMoves() + "), about "
                        + Units.bytes(plan.bytesToMove());
    }

    /** Formats a change, for example {@code weight n1 200} or {@code replace n3 by n6}. */
    static String change(NodeChange change) {
        return change.change() + " " + (change.replicas() == null ? change.node() : change.replicas())
                + (change.zone() == null ? "" : " " + change.zone())
                + (change.weight() == null ? "" : " " + change.weight())
                + (change.successor() == null ? "" : " by " + change.successor());
    }
}
