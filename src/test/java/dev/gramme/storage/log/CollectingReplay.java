package dev.gramme.storage.log;

import dev.gramme.protocol.core.Mutation;
import java.util.List;

/** Collects the mutations of a log that has no deltas. */
record CollectingReplay(List<Mutation> into) implements LogRecovery.Replay {
    @Override
    public boolean replay(long segment, Mutation mutation) {
        return into.add(mutation);
    }

    @Override
    public boolean replay(long segment, LoggedDelta delta) {
        throw new AssertionError("unexpected " + delta);
    }
}
