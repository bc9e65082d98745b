package dev.gramme.runtime.history;

import dev.gramme.api.cluster.ClusterHistory.Event;
import dev.gramme.model.ring.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Notices restarts and ring changes. All members give the same id to an event, so it is shown once. */
final class ChangeEvents {
    private final LastHour hour;
    private final Map<NodeId, Long> bootIds = new HashMap<>();
    private Roster last;

    ChangeEvents(LastHour hour, Roster first, boolean isRestart) {
        this.hour = hour;
        this.last = first;
        if (isRestart) {
            bootIds.put(first.self(), 0L);
        }
    }

    void tick(Roster now) {
        now.up().forEach((node, bootId) -> {
            Long before = bootId == 0 ? null : bootIds.put(node, bootId);
            if (before != null && !before.equals(bootId)) {
                add(
                        Event.RESTART,
                        node + " " + Integer.toHexString(bootId.hashCode()),
                        List.of(node.name()),
                        node + " restarted");
            }
        });
        bootIds.keySet()
                .removeIf(node ->
                        !now.up().containsKey(node) && !now.settled().members().contains(node));
        // A node that learns its first ring has witnessed no change.
        if (last.settled().version() > 0) {
            compareRings(now);
        }
        last = now;
    }

    private void compareRings(Roster now) {
        if (now.settled().version() != last.settled().version()) {
            addRing("is complete", last.settled(), now.settled());
        } else if (last.target() instanceof Roster.Membership dropped && now.target() == null) {
            addRing("was withdrawn", last.settled(), dropped);
        }
        if (now.target() instanceof Roster.Membership target && !target.equals(last.target())) {
            addRing("began", now.settled(), target);
        }
    }

    private void addRing(String verb, Roster.Membership from, Roster.Membership to) {
        List<String> added = onlyIn(to, from);
        List<String> removed = onlyIn(from, to);
        String details = Stream.concat(
                        added.stream().map("add "::concat),
                        removed.stream()
                                .map(node -> (new NodeId(node).equals(to.evicted()) ? "evict " : "remove ") + node))
                .collect(Collectors.joining(", "));
        String title = "The change to ring " + to.version() + (details.isEmpty() ? " " : " (" + details + ") ") + verb;
        add(
                Event.RING,
                to.version() + " " + Integer.toHexString(title.hashCode()),
                Stream.concat(added.stream(), removed.stream()).toList(),
                title);
    }

    private static List<String> onlyIn(Roster.Membership one, Roster.Membership other) {
        return one.members().stream()
                .filter(node -> !other.members().contains(node))
                .map(NodeId::name)
                .toList();
    }

    private void add(String kind, String id, List<String> nodes, String title) {
        long now = hour.nowSeconds();
        hour.addEvent(new Event(kind + " " + id, kind, "info", nodes, title, now, now));
    }
}
