package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Explains to operators why a ring change is stuck. When the ring changes, this node copies each partition that it
 * gains from a former owner. That source refuses if its data may include deleted values (OUTDATED), may be incomplete
 * (INCOMPLETE), or can't be read. This class keeps the latest refusal for each partition until data arrives.
 */
public final class TransferRefusals {
    /** Partitions named in one line; the others are only counted. */
    private static final int MAX_NAMED = 8;

    private record Refusal(NodeId source, ReplicaStatus status) {}

    private final SortedMap<Integer, Refusal> refusals = new TreeMap<>();

    public void add(int partition, NodeId source, ReplicaStatus status) {
        refusals.put(partition, new Refusal(source, status));
    }

    /** Some of the partition, or all of it, has arrived. */
    public void resolved(int partition) {
        refusals.remove(partition);
    }

    public void clearAll() {
        refusals.clear();
    }

    /** Returns one line for each member that can't send. */
    public List<String> lines() {
        SortedMap<Refusal, SortedSet<Integer>> partitions =
                new TreeMap<>(Comparator.comparing(Refusal::source).thenComparing(Refusal::status));
        refusals.forEach((partition, refusal) ->
                partitions.computeIfAbsent(refusal, o -> new TreeSet<>()).add(partition));
        return partitions.entrySet().stream()
                .map(each -> line(each.getKey(), each.getValue()))
                .toList();
    }

    private static String line(Refusal refusal, SortedSet<Integer> partitions) {
        NodeId source = refusal.source();
        List<Integer> named = partitions.stream().limit(MAX_NAMED).toList();
        int more = partitions.size() - named.size();
        String which = named + (more > 0 ? " and " + more + " more" : "") + ", which this node is to receive: ";
        if (refusal.status() == ReplicaStatus.OUTDATED) {
            return source + " runs on an older disk, which may hold deleted values of partitions " + which
                    + "it sends them once it has compared them with all their other owners, and each of these must be"
                    + " up";
        }
        return refusal.status() == ReplicaStatus.INCOMPLETE
                ? source + " may have lost some of partitions " + which
                        + "it sends them once it has compared them with all their other owners, even one that is being"
                        + " evicted. These must be up, and " + source + " needs room on its disk"
                : source + " can't read its store of partitions " + which + "see the log of " + source
                        + ", and repair its disk or restart it";
    }
}
