package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.RingChange;
import dev.gramme.model.text.Units;
import java.util.List;
import java.util.stream.Stream;

/** Reports a ring change to a pipe or a file: its first state in full, and then one line for each tenth. */
final class ChangeLog {
    /** Half a minute. A change that is slow or stuck gets a line this often, if there is anything new to say. */
    static final int QUIET_POLLS = 60;

    private int tenths = -1;
    private int quietPolls;
    private String last = "";

    /** Returns the lines to print after one poll. */
    List<String> next(RingChange change, List<String> waitingFor) {
        int gains =
                change.members().stream().mapToInt(RingChange.Progress::gains).sum();
        int received = change.members().stream()
                .mapToInt(RingChange.Progress::received)
                .sum();
        long bytes = change.members().stream()
                .mapToLong(RingChange.Progress::receivedBytes)
                .sum();
        String line = received + " of " + gains + " partitions, " + Units.bytes(bytes) + timeLeft(change);
        int reached = gains == 0 ? 0 : 10 * received / gains;
        if (reached > tenths) {
            boolean isFirst = tenths < 0;
            tenths = reached;
            quietPolls = 0;
            return isFirst ? ChangeWatch.lines(change, waitingFor) : List.of(line);
        }
        line += waitingFor.isEmpty() ? "" : "; waiting: " + String.join("; ", waitingFor);
        if (++quietPolls < QUIET_POLLS || line.equals(last)) {
            return List.of();
        }
        quietPolls = 0;
        last = line;
        return List.of(line);
    }

    private static String timeLeft(RingChange change) {
        return change.members().stream()
                .flatMap(member -> Stream.ofNullable(member.secondsLeft()))
                .max(Long::compare)
                .map(seconds -> ", about " + Units.seconds(seconds) + " left")
                .orElse("");
    }
}
