package dev.gramme.storage.hint;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the outbox. Like hints, pending updates are states that wait for delivery, so they are stored as hints for
 * {@code NodeId.NOBODY}, an owner that no node can be.
 *
 * <p>{@code entry} is the key that an update changes. {@code partition} is that of the value whose write caused the
 * update, and not that of the entry. So the value's data loop stores both in one log entry, and a crash can't keep the
 * value while losing its update.
 */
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

    @Override
    public boolean takeLoss() {
        return hints.takeLoss();
    }
}
