package dev.gramme.protocol.replica;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;

/**
 * Decides which writes a replica still stores while its disk is full. The disk keeps a <em>reserve</em> for them,
 * because deletes are how a full node shrinks. Refusing a write is always safe, as if the node were down.
 */
public final class DiskReserve {
    /** The reserve of an empty node. */
    public static final long BASE_BYTES = 64L << 20;

    private DiskReserve() {}

    /**
     * Whether a full disk stores {@code after} in place of {@code before}. The change must add no value, and must
     * remove one. Other changes without a value, such as Paxos promises and tombstones for unknown keys, would use the
     * reserve up while the rest of the cluster keeps writing. They are admitted only if the other owners can't form a
     * majority, so that no delete could succeed without them.
     */
    public static boolean admits(VersionSet before, VersionSet after, int partition, NodeId self, ClusterView view) {
        List<Dot> held = dotsOfValues(before);
        List<Dot> kept = dotsOfValues(after);
        return held.containsAll(kept) && (kept.size() < held.size() || isNeeded(partition, self, view));
    }

    private static List<Dot> dotsOfValues(VersionSet state) {
        return state.values().stream().map(Version::dot).toList();
    }

    /** Whether the other owners with free space are no majority, in one of the rings. */
    private static boolean isNeeded(int partition, NodeId self, ClusterView view) {
        return view.topology().quorums(partition).stream().anyMatch(owners -> {
            long others = owners.stream()
                    .filter(owner -> !owner.equals(self) && view.isWritable(owner))
                    .count();
            return others <= owners.size() / 2;
        });
    }
}
