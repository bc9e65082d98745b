package dev.gramme.protocol.outbox;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import java.util.List;
import java.util.function.Supplier;

/**
 * A feature that has follow-up work after a write: indexes, change streams, or the search for abandoned locks. It
 * records that work as entries in the {@link Outbox}. They go into the same log entry as the key's new state, so a
 * crash keeps both or neither.
 */
public interface OutboxConsumer {
    /** Whether the state may cause entries. This is asked for every write, so it must be cheap. */
    boolean isInterestedIn(Mutation.SetState set, ClusterState cluster);

    /**
     * Returns the changes of the outbox that belong in the same log entry as a state.
     *
     * @param before reads the state that it replaces
     * @param writeId identifies the write of that log entry, so that the consumer can wait until it is durable
     */
    List<Mutation> entriesFor(Mutation.SetState set, Supplier<VersionSet> before, WriteId writeId, EventContext event);

    /**
     * Like {@link #entriesFor}, for a hint that is dropped. Normally the owner has stored the write by then, and made
     * the entries itself. But if it has given the partition away, it never will. A change stream then adds its notice
     * here, or readers might never hear of the write.
     */
    default List<Mutation> entriesForDropped(Mutation.DropHint hint, WriteId writeId, EventContext event) {
        return List.of();
    }

    /** Returns the receiver of this consumer's entries when they are read back from disk, as after a restart. */
    ScanTarget scanTarget();
}
