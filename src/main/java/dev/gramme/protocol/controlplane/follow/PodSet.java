package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The names of a Kubernetes StatefulSet's pods, which are also their node ids: gramme-0, gramme-1 and so on. The number
 * is the pod's <em>ordinal</em>. A set of <em>size</em> 3 wants the pods 0 to 2, and any higher one is
 * <em>surplus</em>. With {@code --follow}, wanted pods join the ring and surplus pods leave it.
 *
 * <p>A ring may also have members that are not of this set, such as those of another data centre.
 *
 * @param name the name of the StatefulSet
 */
public record PodSet(String name) {
    private static final Pattern POD = Pattern.compile("(.+)-(0|[1-9][0-9]{0,8})");

    /** By ordinal, so that gramme-10 follows gramme-9. It is a total order of other ids too. */
    static final Comparator<NodeId> ORDER =
            Comparator.<NodeId>comparingInt(id -> id.name().length()).thenComparing(Comparator.naturalOrder());

    /** @throws IllegalArgumentException if the node is not named like a pod */
    public static PodSet of(NodeId pod) {
        Matcher parts = POD.matcher(pod.name());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "--follow needs node ids that count from 0, such as gramme-0 and gramme-1, but --node-id is "
                            + pod);
        }
        return new PodSet(parts.group(1));
    }

    public NodeId pod(int ordinal) {
        return new NodeId(name + "-" + ordinal);
    }

    /** Returns -1 for a node of another set. */
    public int ordinal(NodeId id) {
        Matcher parts = POD.matcher(id.name());
        return parts.matches() && parts.group(1).equals(name) ? Integer.parseInt(parts.group(2)) : -1;
    }

    boolean contains(NodeId id) {
        return ordinal(id) >= 0;
    }

    public List<NodeId> wanted(int size) {
        return IntStream.range(0, size).mapToObj(this::pod).toList();
    }

    /** Whether this size asks the pod to leave. Zero only stops the cluster, and an unknown size asks nothing. */
    public boolean isSurplus(NodeId id, int size) {
        return size > 0 && ordinal(id) >= size;
    }
}
