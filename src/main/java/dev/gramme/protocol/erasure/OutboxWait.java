package dev.gramme.protocol.erasure;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the updates that a partition's outbox has now. The outbox of a busy partition is never empty, so each entry
 * only has to be gone, or replaced by a newer update. Not thread-safe.
 */
final class OutboxWait {
    private static final int PAGE_ENTRIES = 64;

    private record Waiting(Key entry, long digest) {}

    private final OutboxStore outbox;
    private final int partition;
    private final List<Waiting> page = new ArrayList<>();
    private @Nullable Key last;
    private boolean isAtEnd;

    OutboxWait(OutboxStore outbox, int partition) {
        this.outbox = outbox;
        this.partition = partition;
    }

    boolean isOver() {
        try {
            page.removeIf(waiting -> digestOf(waiting.entry) != waiting.digest);
            if (page.isEmpty() && !isAtEnd) {
                List<Key> entries = outbox.hasAny(partition) ? outbox.list(partition, last, PAGE_ENTRIES) : List.of();
                page.addAll(entries.stream()
                        .map(entry -> new Waiting(entry, digestOf(entry)))
                        .toList());
                page.removeIf(waiting -> waiting.digest == 0);
                isAtEnd = entries.size() < PAGE_ENTRIES;
                last = isAtEnd ? null : entries.getLast();
            }
            return page.isEmpty() && isAtEnd;
        } catch (UnreadableException alreadyReported) {
            return false;
        }
    }

    private long digestOf(Key entry) {
        return outbox.read(partition, entry) instanceof VersionSet state ? StateDigest.of(state) : 0;
    }
}
