package dev.gramme.protocol.antientropy;

import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.WriteWaiter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The writes to this node's disk that an anti-entropy {@link Exchange} waits for. The exchange stores the states that
 * it fetches from its peer, and must not end before they are durable. Each write is identified by a <i>token</i>, a
 * number that has nothing to do with the ring.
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
