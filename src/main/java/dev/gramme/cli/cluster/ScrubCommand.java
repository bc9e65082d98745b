package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Scrub;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Units;
import dev.gramme.tools.ProgressLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code gramme scrub}: starts, cancels or shows a scrub, in which one node reads its whole disk to find corruption.
 * The node does the work in the background, and {@code --watch} polls it.
 */
@Command(
        name = "scrub",
        description = {
            "Show the damage found on a node's disk, or check the disk now.",
            "By default, show what the node at --url has found since its start. With --now, the node reads everything"
                    + " on its disk and verifies all checksums. Damaged files are set aside, and their data is copied from"
                    + " the other owners."
        },
        exitCodeList = {
            "0:shown, or with --watch: the check is complete",
            "1:with --watch: damage was found",
            "4:no node answered, or with --watch: the check ended early"
        })
public final class ScrubCommand extends ClientCommand {
    private static final String PATH = "/v1/cluster/scrub";
    private static final int BAR_WIDTH = 24;

    @Option(names = "--now", description = "Check everything now.")
    private boolean now;

    @Option(names = "--cancel", description = "Cancel the check that --now has started.")
    private boolean cancel;

    @Option(
            names = {"-w", "--watch"},
            description = "Show the progress until the check is complete.")
    private boolean watch;

    @Override
    public Integer call() throws InterruptedException {
        require(!(now && cancel), "--now and --cancel can't be combined");
        Scrub before = restClient.get(PATH, Scrub.class);
        Scrub begun = before;
        if (cancel) {
            begun = restClient.delete(PATH, Scrub.class);
        }
        if (now) {
            begun = restClient.post(PATH, Scrub.class);
        }
        if (!watch) {
            output.print(begun, text(begun));
            return ExitStatus.OK;
        }
        Scrub after = untilEnded(begun);
        output.print(after, text(after));
        if (after.findings() > before.findings()) {
            return ExitStatus.PROBLEM_FOUND;
        }
        return endedEarly(begun, after) ? ExitStatus.FAILED : ExitStatus.OK;
    }

    /** Whether the check that was in progress is over, and no complete one has ended since. */
    private static boolean endedEarly(Scrub begun, Scrub after) {
        return begun.left() > 0 && after.complete().equals(begun.complete());
    }

    private Scrub untilEnded(Scrub begun) throws InterruptedException {
        ProgressLine line = new ProgressLine();
        Scrub scrub = begun;
        while (scrub.left() > 0) {
            double share = 1 - (double) scrub.left() / Math.max(1, scrub.of());
            line.show(Units.bar(share, BAR_WIDTH) + " " + scrub.left() + " of " + scrub.of() + " parts left, "
                    + read(scrub));
            scrub = restClient.poll(PATH, Scrub.class);
        }
        line.end(
                endedEarly(begun, scrub)
                        ? "the check ended early: it was cancelled, the node was restarted, or a file could not be read"
                                + " (see the node's log)"
                        : Units.bar(1, BAR_WIDTH) + " done, " + read(scrub));
        return scrub;
    }

    private static String read(Scrub scrub) {
        return Units.count(scrub.records(), "record") + ", " + Units.bytes(scrub.bytes())
                + " read since the node's start";
    }

    /** Formats a node's report, with one line for each finding. */
    static String text(Scrub scrub) {
        String head = scrub.node() + ": " + read(scrub) + ", " + scrub.findings() + " findings; last complete check: "
                + scrub.complete() + "\n";
        String left = scrub.left() > 0 ? scrub.left() + " requested parts are left\n" : "";
        TextTable table = new TextTable().row("FOUND", "FILE", "BYTE", "WHAT");
        scrub.found()
                .forEach(found -> table.row(
                        found.at(), found.file(), found.offset() == null ? "-" : found.offset(), found.what()));
        return head + left + (scrub.found().isEmpty() ? "" : table);
    }
}
