package dev.gramme.runtime.metrics;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Registers a gauge for each member that tells whether it is up, and one for the number of partitions that have fewer
 * than N writable owners. The gauges read the latest {@link ClusterView}, this node's picture of the ring and of who is
 * up. The gauge of a member that has left is removed.
 */
public final class MemberMetrics {
    private static final String AVAILABLE = "gramme.member.available";

    private final NodeMetrics metrics;
    private Set<NodeId> registered = Set.of();
    private volatile ClusterView view;

    public MemberMetrics(NodeMetrics metrics, ClusterView first) {
        this.metrics = metrics;
        this.view = first;
        update(first);
        metrics.gauge(
                "gramme.partitions.under.replicated",
                "Partitions of the whole ring with fewer than N owners that can store writes, as seen from this node",
                () -> underReplicated(view));
        metrics.gauge(
                "gramme.members.evicted",
                "1 while a member is evicted, so that no tombstones are purged, else 0",
                () -> view.topology().evicted() == null ? 0 : 1);
    }

    /** Calls must not overlap. */
    public void update(ClusterView now) {
        Set<NodeId> members = now.topology().requiredMembers();
        registered.stream().filter(member -> !members.contains(member)).forEach(this::remove);
        view = now;
        members.stream().filter(member -> !registered.contains(member)).forEach(this::register);
        registered = members;
    }

    private void register(NodeId member) {
        metrics.gauge(
                AVAILABLE,
                "For each member of the ring: 1 while this node sees it up, else 0",
                () -> view.isReadable(member) ? 1 : 0,
                "member",
                member.name());
    }

    private void remove(NodeId member) {
        MeterRegistry registry = metrics.registry();
        registry.find(AVAILABLE).tag("member", member.name()).gauges().forEach(registry::remove);
    }

    private static long underReplicated(ClusterView view) {
        Ring ring = view.ring();
        if (ring.members().isEmpty()) {
            return 0;
        }
        return IntStream.range(0, ring.partitions())
                .filter(partition ->
                        ring.owners(partition).stream().filter(view::isWritable).count() < ring.replicas())
                .count();
    }
}
