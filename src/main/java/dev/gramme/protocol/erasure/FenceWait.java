package dev.gramme.protocol.erasure;

import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.tombstone.TombstonePurge;

/**
 * Leads a purge without keys in one partition, and repeats it until it is committed. Then no node has a request or a
 * hint from before it, and all refuse the messages of such requests, however late they come. Not thread-safe.
 */
final class FenceWait {
    private static final int RETRY_MILLIS = 500;

    private final TombstonePurge purge;
    private final int partition;
    private final Backoff retry = new Backoff(RETRY_MILLIS, RETRY_MILLIS);
    private boolean isCommitted;

    FenceWait(TombstonePurge purge, int partition) {
        this.purge = purge;
        this.partition = partition;
    }

    boolean isOver(EventContext event) {
        if (!isCommitted
                && retry.isDue(event.nanos())
                && purge.purgeMarker(partition, TombstonePurge.NO_KEY, () -> isCommitted = true, event)) {
            retry.failed(event.nanos());
        }
        return isCommitted;
    }
}
