package dev.gramme.protocol.erasure;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the updates that a partition's outbox has now. The outbox of a busy partition is never empty, so each entry
 * only has to be gone, or to have a newer update and be past the awaited one. Not thread-safe.
 */
final class OutboxWait {
    private static final int PAGE_ENTRIES = 64;

    private record Waiting(Key entry, long digest, long time) {}

    private final OutboxStore outbox;
    private final LoopErasure.Deliveries deliveries;
    private final int partition;
    private final List<Waiting> page = new ArrayList<>();
    private @Nullable Key last;
    private boolean isAtEnd;

    OutboxWait(OutboxStore outbox, LoopErasure.Deliveries deliveries, int partition) {
        this.deliveries = deliveries;
        this.outbox = outbox;
        this.partition = partition;
    }

    boolean isOver() {
        try {
            page.removeIf(this::isDelivered);
            if (page.isEmpty() && !isAtEnd) {
                List<Key> entries = outbox.hasAny(partition) ? outbox.list(partition, last, PAGE_ENTRIES) : List.of();
                page.addAll(entries.stream()
                        .flatMap(entry -> Stream.ofNullable(stored(entry)))
                        .toList());
                isAtEnd = entries.size() < PAGE_ENTRIES;
                last = isAtEnd ? null : entries.getLast();
            }
            return page.isEmpty() && isAtEnd;
        } catch (UnreadableException alreadyReported) {
            return false;
        }
    }

    private boolean isDelivered(Waiting awaited) {
        Waiting now = stored(awaited.entry);
        return now == null
                || (now.digest != awaited.digest && deliveries.isPast(partition, awaited.entry, awaited.time));
    }

    private @Nullable Waiting stored(Key entry) {
        return outbox.read(partition, entry) instanceof VersionSet state
                ? new Waiting(entry, StateDigest.of(state), state.latestTime())
                : null;
    }
}
