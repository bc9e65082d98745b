package dev.gramme.storage.hint;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Debts;
import dev.gramme.protocol.core.Mutation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The debts of indexes. They lie among the hints, under an owner that no node can be. */
public record DebtStore(HintStore hints) implements Debts {
    public void set(Mutation.SetDebt debt) {
        hints.set(debt.partition(), debt.entry(), NodeId.NOBODY, debt.state());
    }

    public void drop(Mutation.DropDebt debt) {
        hints.drop(debt.partition(), debt.entry(), NodeId.NOBODY);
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
