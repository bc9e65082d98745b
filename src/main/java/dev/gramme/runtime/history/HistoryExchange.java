package dev.gramme.runtime.history;

import dev.gramme.api.cluster.ClusterHistory;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.ClusterReports;
import io.smallrye.mutiny.Uni;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Copies the history between neighbours, and gathers that of the whole cluster. */
public final class HistoryExchange {
    /** The argument is the earliest time wanted. A space and a node's name may follow, to ask for its samples too. */
    private static final ClusterReports.Topic<ClusterHistory> TOPIC =
            new ClusterReports.Topic<>("history", ClusterHistory.class);

    /** How far one boot of a neighbour has been copied. */
    private static final class Copy {
        final long bootId;
        long askedStep = -1;
        volatile long nextSeconds;

        Copy(long bootId) {
            this.bootId = bootId;
        }
    }

    private final LastHour hour;
    private final ClusterReports reports;
    private final Map<NodeId, Copy> copies = new HashMap<>();

    HistoryExchange(LastHour hour, ClusterReports reports, Supplier<Roster> roster) {
        this.hour = hour;
        this.reports = reports;
        reports.provideFor(TOPIC, argument -> report(List.of(argument.split(" ", 2)), roster.get()));
    }

    /** Asks all members, and merges their reports. */
    public static Uni<ClusterHistory> gather(ClusterReports reports, long nowSeconds) {
        return reports.ask(TOPIC, "0", node -> true).map(answers -> {
            LastHour all = new LastHour(() -> nowSeconds);
            answers.values().forEach(answer -> answer.ifPresent(all::merge));
            return all.read(0, node -> true, ClusterReports.silent(answers));
        });
    }

    /** Leaves out the copies of nodes that can answer for themselves. */
    private ClusterHistory report(List<String> arguments, Roster roster) {
        Set<String> others = new HashSet<>();
        roster.up().keySet().forEach(node -> others.add(node.name()));
        others.remove(roster.self().name());
        arguments.stream().skip(1).forEach(others::remove);
        return hour.read(Long.parseLong(arguments.getFirst()), node -> !others.contains(node), List.of());
    }

    /** Asks a new neighbour at once, and the others once per step, just after they have taken their samples. */
    void tick(Roster roster) {
        List<NodeId> neighbours = roster.neighbours();
        copies.keySet().retainAll(neighbours);
        long step = (hour.nowSeconds() - 2) / SampleRing.STEP_SECONDS;
        for (NodeId neighbour : neighbours) {
            long bootId = roster.up().getOrDefault(neighbour, 0L);
            Copy copy = copies.get(neighbour);
            if (copy == null || copy.bootId != bootId) {
                copy = new Copy(bootId);
                copies.put(neighbour, copy);
            }
            if (copy.askedStep != step) {
                copy.askedStep = step;
                fetch(neighbour, copy, roster.self());
            }
        }
    }

    /** The first request also fetches what this node had recorded before its restart. */
    private void fetch(NodeId neighbour, Copy copy, NodeId self) {
        String argument = copy.nextSeconds == 0
                ? "0 " + self.name()
                : Long.toString(Math.min(copy.nextSeconds, hour.nowSeconds()));
        reports.ask(TOPIC, argument, neighbour::equals)
                .subscribe()
                .with(answers -> answers.getOrDefault(neighbour, Optional.empty())
                        .ifPresent(history -> {
                            hour.merge(history);
                            history.nodes().stream()
                                    .filter(samples -> samples.node().equals(neighbour.name()))
                                    .forEach(samples ->
                                            copy.nextSeconds = samples.times().getLast() + 1);
                        }));
    }
}
