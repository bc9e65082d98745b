package dev.gramme.protocol.controlplane.eviction;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.follow.KnownCluster;
import dev.gramme.protocol.message.MemberDescriptor;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Measures for how long each node has been down, or up without a restart. All timers start again when a ring change
 * begins or ends, so that an eviction that was cancelled is not proposed again at once.
 */
final class LivenessTimers {
    private record Spell(boolean isDown, long bootId, long sinceNanos) {}

    private final SortedMap<NodeId, Spell> spells = new TreeMap<>();
    private long epoch;
    private long nowNanos;

    void observe(KnownCluster cluster, long atNanos) {
        nowNanos = atNanos;
        if (cluster.topology().epoch() != epoch) {
            epoch = cluster.topology().epoch();
            spells.clear();
        }
        for (NodeId node : cluster.topology().membersAndEvicted()) {
            long bootId = cluster.records().get(node) instanceof MemberDescriptor record ? record.bootId() : 0;
            spells.merge(
                    node,
                    new Spell(cluster.isDown(node), bootId, atNanos),
                    (old, next) -> old.isDown == next.isDown && old.bootId == next.bootId ? old : next);
        }
    }

    boolean hasBeenDown(NodeId node, Duration period) {
        return spells.get(node) instanceof Spell spell && spell.isDown && hasLasted(spell, period);
    }

    boolean hasBeenUp(NodeId node, Duration period) {
        return spells.get(node) instanceof Spell spell && !spell.isDown && hasLasted(spell, period);
    }

    private boolean hasLasted(Spell spell, Duration period) {
        return nowNanos - spell.sinceNanos >= period.toNanos();
    }
}
