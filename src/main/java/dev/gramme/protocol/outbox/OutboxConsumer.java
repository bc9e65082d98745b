package dev.gramme.protocol.outbox;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import java.util.List;
import java.util.function.Supplier;

/**
 * A feature that keeps follow-up work in the {@link Outbox}: indexes, change streams, or the sweep for abandoned locks.
 */
public interface OutboxConsumer {
    /** Whether the state may cause entries. This is asked for every write, so it must be cheap. */
    boolean isInterestedIn(Mutation.SetState set, ClusterState cluster);

    /**
     * Returns the changes of the outbox that belong in the same log record as a state.
     *
     * @param before reads the state that it replaces
     * @param token of the log record
     */
    List<Mutation> entriesFor(Mutation.SetState set, Supplier<VersionSet> before, long token, EventContext event);

    ScanTarget scanTarget();
}
