package dev.gramme.protocol.antientropy;

import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.WriteWaiter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The local writes that an {@link Exchange} waits for, by their tokens. It does not end before the states that it has
 * merged are durable.
 */
final class AwaitedWrites {
    private final WriteWaiter waiter;
    private final Set<Long> tokens = new HashSet<>();
    private boolean hasFailed;

    /** @param waiter is told when one of them has ended, and calls {@link #ended} */
    AwaitedWrites(WriteWaiter waiter) {
        this.waiter = waiter;
    }

    void add(List<Long> pendingTokens, Effects out) {
        for (long token : pendingTokens) {
            if (tokens.add(token)) {
                out.await(token, waiter);
            }
        }
    }

    /** Returns whether the exchange waited for this write. */
    boolean ended(long token, boolean durable) {
        boolean isOurs = tokens.remove(token);
        hasFailed |= isOurs && !durable;
        return isOurs;
    }

    boolean isEmpty() {
        return tokens.isEmpty();
    }

    boolean hasFailed() {
        return hasFailed;
    }
}
