package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.model.text.Units;
import dev.gramme.tools.ProgressLine;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code gramme erase}: asks for a round of erasure, follows it, and says what must still wait. */
@Command(
        name = "erase",
        description = {
            "Erase deleted data from the files of all nodes now.",
            "Nodes do that by themselves within --erase-after. This moves the watermark as far as it can without"
                    + " weakening retries or change streams, and says what must still wait, and until when. It deletes"
                    + " no live data, and goes on if you stop the command."
        },
        exitCodeList = {
            "0:the round has finished; what is left only needs time",
            "1:something needs an operator, such as a member that is down",
            "4:no node answered"
        })
public final class EraseCommand extends ClientCommand {
    private static final String PATH = "/v1/cluster/erasure";
    private static final int BAR_WIDTH = 24;

    /** A node that has just started, or a short pause, blocks a round only briefly. */
    private static final int MAX_BLOCKED_POLLS = 20;

    @Override
    public Integer call() throws InterruptedException {
        ErasureStatus status = restClient.post(PATH, ErasureStatus.class);
        Instant requested = requestedIn(status);
        ProgressLine line = new ProgressLine();
        for (int blocked = 0; !isDone(status, requested) && blocked < MAX_BLOCKED_POLLS; ) {
            show(status, line);
            status = restClient.poll(PATH, ErasureStatus.class);
            blocked = status.holds().stream()
                            .anyMatch(hold -> hold.blocking() && !hold.remedy().isEmpty())
                    ? blocked + 1
                    : 0;
            // The node has restarted and forgotten the request, another node has answered, or the clocks went back.
            if (status.round() == null && !isDone(status, requested) && !isSince(status.requested(), requested)) {
                status = restClient.post(PATH, ErasureStatus.class);
                requested = isSince(status.requested(), requested) ? requested : requestedIn(status);
            }
        }
        line.clear();
        boolean isDone = isDone(status, requested);
        output.print(status, text(status, any -> true) + (isDone ? "" : "the round runs as soon as it can\n"));
        return isDone && status.holds().stream().allMatch(hold -> hold.remedy().isEmpty())
                ? ExitStatus.OK
                : ExitStatus.PROBLEM_FOUND;
    }

    private static Instant requestedIn(ErasureStatus status) {
        return Instant.parse(Objects.requireNonNull(status.requested()));
    }

    private static boolean isDone(ErasureStatus status, Instant requested) {
        return isSince(status.lastRound(), requested);
    }

    private static boolean isSince(@Nullable String time, Instant requested) {
        return time != null && !Instant.parse(time).isBefore(requested);
    }

    private static void show(ErasureStatus status, ProgressLine line) {
        line.waitingFor(status.holds().stream()
                .filter(ErasureStatus.Hold::blocking)
                .map(ErasureStatus.Hold::observed)
                .findFirst()
                .orElse(null));
        if (status.round() instanceof ErasureStatus.Round round) {
            line.show(Units.bar((round.step() - 1.0) / round.steps(), BAR_WIDTH) + " step " + round.step() + " of "
                    + round.steps() + ": " + round.activity() + ", " + Units.count(round.left(), "partition")
                    + " left");
        }
    }

    /** Formats the watermark, and a line for each of these holds. */
    static String text(ErasureStatus status, Predicate<ErasureStatus.Hold> isShown) {
        StringBuilder text = new StringBuilder(status.summary()).append('\n');
        status.holds().stream()
                .filter(isShown)
                .forEach(hold -> text.append("  held back: " + hold.observed())
                        .append(hold.bucket() == null ? "" : ", the oldest in " + hold.bucket())
                        .append(hold.until() == null ? "" : "; erase again after " + hold.until())
                        .append(hold.remedy().isEmpty() ? "\n" : ". " + hold.remedy() + "\n"));
        return text.toString();
    }
}
