package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Output;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Units;
import dev.gramme.tools.rest.RestClient;
import java.util.ArrayList;
import java.util.List;

/**
 * Implements {@code --watch} for {@code commit} and {@code status}: polls the cluster's status, and shows the progress
 * of a ring change until it is complete or withdrawn. On a terminal the lines are redrawn in place; elsewhere
 * {@link ChangeLog} chooses a few.
 */
final class ChangeWatch {
    /**
     * The number of answers without the change that show its withdrawal. Behind a load balancer, one such answer may
     * come from a node that has not heard of the change yet.
     */
    private static final int ANSWERS_WITHOUT_CHANGE = 6;

    private static final int BAR_WIDTH = 24;

    private final RestClient restClient;
    private final Output output;
    private final long target;
    private final boolean terminal = System.console() != null && !"dumb".equals(System.getenv("TERM"));
    private final ChangeLog log = new ChangeLog();
    private int linesDrawn;
    private String shown = "";

    /** @param target the version of the next ring */
    ChangeWatch(RestClient restClient, Output output, long target) {
        this.restClient = restClient;
        this.output = output;
        this.target = target;
    }

    /** Watches until the change is complete or withdrawn, and returns the exit status. */
    int untilDone() throws InterruptedException {
        int without = 0;
        ClusterStatus status = restClient.get(StatusCommand.PATH, ClusterStatus.class);
        while (true) {
            RingChange change = status.change();
            if (change != null && terminal) {
                draw(lines(change, status.waitingFor()));
            } else if (change != null) {
                log.next(change, status.waitingFor()).forEach(output.remarks()::println);
            }
            if (status.ring().version() >= target) {
                output.print(status, "done: " + StatusText.ring(status) + "\n" + status.standing() + "\n");
                return ExitStatus.OK;
            }
            without = change == null ? without + 1 : 0;
            if (without == ANSWERS_WITHOUT_CHANGE) {
                output.print(status, "the change was withdrawn: " + StatusText.ring(status) + "\n");
                return ExitStatus.NOT_COMPLETED;
            }
            status = restClient.poll(StatusCommand.PATH, ClusterStatus.class);
        }
    }

    /**
     * Returns one line for each member that receives partitions, one with the phases of all members, and one for each
     * thing that the change waits for.
     */
    static List<String> lines(RingChange change, List<String> waitingFor) {
        TextTable table = new TextTable();
        StringBuilder phases = new StringBuilder("phases:");
        for (RingChange.Progress member : change.members()) {
            phases.append(' ').append(member.id()).append(' ').append(member.phase());
            if (member.gains() > 0) {
                table.row(progress(member));
            }
        }
        List<String> lines = new ArrayList<>(table.toString().lines().toList());
        lines.add(phases.toString());
        waitingFor.forEach(wait -> lines.add("waiting: " + wait));
        return lines;
    }

    private static Object[] progress(RingChange.Progress member) {
        int gains = member.gains();
        int received = member.received();
        long bytes = member.receivedBytes();
        long expected = Math.max(1, member.expectedBytes());
        // The bytes also grow within a partition, but only the partitions show for certain what is done.
        double share = received == gains ? 1 : Math.max((double) received / gains, (double) bytes / expected);
        return new Object[] {
            member.id(),
            Units.bar(received == gains ? 1 : Math.min(share, 0.99), BAR_WIDTH),
            received + " of " + gains + " partitions",
            Units.bytes(bytes),
            Units.bytes(member.bytesPerSecond()) + "/s",
            member.secondsLeft() == null ? "" : "about " + Units.seconds(member.secondsLeft()) + " left"
        };
    }

    private void draw(List<String> lines) {
        String text = String.join("\n", lines);
        if (text.equals(shown)) {
            return;
        }
        shown = text;

        StringBuilder out = new StringBuilder(linesDrawn == 0 ? "" : "\u001b[" + linesDrawn + "A\u001b[J");
        lines.forEach(line -> out.append(line).append('\n'));
        output.remarks().print(out);
        output.remarks().flush();
        linesDrawn = lines.size();
    }
}
