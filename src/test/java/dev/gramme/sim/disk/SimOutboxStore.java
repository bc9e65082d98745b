package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outbox on a node's simulated disk, as the production node reads it. */
public record SimOutboxStore(SimDisk disk) implements OutboxStore {
    @Override
    public boolean hasAny(int partition) {
        return !disk.visible().outbox(partition).isEmpty();
    }

    @Override
    public @Nullable VersionSet read(int partition, Key entry) {
        checkReadable(partition);
        if (disk.quickEvents().isHandled() && hasAny(partition)) {
            disk.quickEvents().diskUsed("reads the outbox of partition " + partition);
        }
        return disk.visible().outbox(partition).get(entry);
    }

    @Override
    public List<Key> list(int partition, @Nullable Key after, int limit) {
        checkReadable(partition);
        return disk.visible().outbox(partition).keySet().stream()
                .filter(entry -> after == null || entry.compareTo(after) > 0)
                .limit(limit)
                .toList();
    }

    private void checkReadable(int partition) {
        if (hasAny(partition)) {
            disk.readErrors().readHints();
        }
    }

    @Override
    public long count() {
        return disk.visible().pendingUpdateCount();
    }

    @Override
    public boolean takeLoss() {
        return disk.takeLossOfHints();
    }
}
