package dev.gramme.storage.hint;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outbox on disk. Its updates lie among the hints, under an owner that no node can be. */
public final class StoredOutbox implements OutboxStore {
    private final HintStore hints;

    public StoredOutbox(HintStore hints) {
        this.hints = hints;
    }

    public void set(Mutation.SetPendingUpdate update) {
        hints.set(update.partition(), update.entry(), NodeId.NOBODY, update.state());
    }

    public void drop(Mutation.DropPendingUpdate update) {
        hints.drop(update.partition(), update.entry(), NodeId.NOBODY);
    }

    @Override
    public boolean hasAny(int partition) {
        return hints.hasAny(NodeId.NOBODY, partition);
    }

    @Override
    public @Nullable VersionSet read(int partition, Key entry) {
        return hints.read(partition, entry, NodeId.NOBODY);
    }

    @Override
    public List<Key> list(int partition, @Nullable Key after, int limit) {
        return hints.keys(NodeId.NOBODY, partition, after, limit);
    }

    @Override
    public long count() {
        return hints.total(NodeId.NOBODY);
    }
}
