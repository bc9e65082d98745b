package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.hints.Hints;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The hints on a node's simulated disk, as the production node reads them. */
public record SimHints(SimDisk disk) implements Hints {
    @Override
    public VersionSet read(int partition, Key key) {
        checkRead(partition);
        VersionSet merged = VersionSet.EMPTY;
        for (Hint hint : disk.visible().hintsOf(key).values()) {
            merged = merged.mergeAndRemember(hint.state());
        }
        return merged;
    }

    @Override
    public @Nullable VersionSet read(int partition, Key key, NodeId owner) {
        checkRead(partition);
        Hint hint = disk.visible().hintsOf(key).get(owner);
        return hint == null ? null : hint.state();
    }

    /** A node knows without its disk where it has no hints. */
    private void checkRead(int partition) {
        if (disk.visible().hasHints(partition)) {
            disk.readErrors().readHints();
        }
        if (disk.quickEvents().isHandled() && hasAny(partition)) {
            disk.quickEvents().diskUsed("reads hints of partition " + partition);
        }
    }

    @Override
    public List<Hint> next(NodeId owner, int partition, int limit, long maxBytes) {
        List<Hint> next = new ArrayList<>();
        long bytes = 0;
        for (SortedMap<NodeId, Hint> byOwner : disk.visible().hints(partition)) {
            Hint hint = byOwner.get(owner);
            if (hint != null && next.size() < limit && bytes < maxBytes) {
                next.add(hint);
                bytes += StateCodec.sizeHint(hint.state());
            }
        }
        return next;
    }

    @Override
    public boolean hasAny(int partition) {
        return disk.visible().hasHints(partition) || mayReappear(partition);
    }

    @Override
    public boolean mayReappear(int partition) {
        return disk.mayBringBackHints(partition);
    }

    @Override
    public long bytes(NodeId owner) {
        long bytes = 0;
        for (SortedMap<NodeId, Hint> byOwner : disk.visible().hints()) {
            Hint hint = byOwner.get(owner);
            bytes += hint == null
                    ? 0
                    : hint.key().name().size() + StateCodec.encode(hint.state()).size();
        }
        return bytes;
    }

    @Override
    public SortedMap<NodeId, Long> counts() {
        return disk.visible().hintCounts();
    }
}
