package dev.gramme.protocol.changes;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changed keys that wait for the {@link Publisher} of one shard. Every owner of a key sends its own notice, so
 * notices of the same key are combined. An owner's message names many keys, and is answered when all of them are
 * published, or one has failed.
 */
final class WaitingKeys {
    /**
     * A key waits at most this long, plus a round trip between data centres, for the notices of its other owners. So a
     * write is mostly one event.
     */
    private static final long HOLD_NANOS = 60 * EventContext.NANOS_PER_MILLI;

    /** The notices of one message, which has one answer. */
    private static final class Batch {
        private final Consumer<Boolean> answer;
        private final Runnable progress;
        private final long sinceMillis;
        /** The number of its keys that are not published yet; 0 once the message is answered. */
        private int left;

        Batch(ShardMessage.Changed changed, Consumer<Boolean> answer, Runnable progress) {
            this.progress = progress;
            this.sinceMillis = changed.sinceMillis();
            this.left = changed.keys().size();
            this.answer = answer;
        }
    }

    /** One key with all its notices. */
    static final class Waiting {
        final Key key;
        private final long sinceNanos;
        private final Set<NodeId> senders = new HashSet<>();
        private final List<Batch> batches = new ArrayList<>();

        /**
         * In a history, {@link PageFill} reads a key's unsent changes in portions. This describes the ones that its
         * last read has left; null if they are not known.
         */
        UnsentChanges.@Nullable Rest rest;

        /**
         * In a history, the id of the newest change at the first read after all notices; null before that read. The key
         * is done once this change is published, because later ones bring notices of their own.
         */
        @Nullable
        Dot lastNoticed;

        private Waiting(Key key, long sinceNanos) {
            this.key = key;
            this.sinceNanos = sinceNanos;
        }

        /** See {@link ShardMessage.Changed#sinceMillis}. */
        long sinceMillis() {
            return batches.stream().mapToLong(batch -> batch.sinceMillis).min().orElse(0);
        }

        /** A failure is answered at once, and the owner sends all notices of that message again. */
        void end(boolean isPublished) {
            for (Batch batch : batches) {
                if (batch.left > 0) {
                    batch.left = isPublished ? batch.left - 1 : 0;
                    if (batch.left == 0) {
                        batch.answer.accept(isPublished);
                    }
                }
            }
            batches.clear();
        }
    }

    private final SequencedMap<Key, Waiting> all = new LinkedHashMap<>();

    /**
     * @param answer is told once whether all keys are in pages
     * @param progress tells the sender to keep waiting
     */
    void add(NodeId from, ShardMessage.Changed changed, Consumer<Boolean> answer, Runnable progress, long nowNanos) {
        Batch batch = new Batch(changed, answer, progress);
        for (Key key : changed.keys()) {
            Waiting waiting = all.computeIfAbsent(key, first -> new Waiting(key, nowNanos));
            waiting.senders.add(from);
            waiting.batches.add(batch);
            // This notice may be for a later change than the last read has seen, so the next read must find the newest
            // one again.
            waiting.lastNoticed = null;
        }
    }

    /**
     * Lets a key that was taken wait for a later page. If further notices of the key have come meanwhile, they are
     * combined with it.
     */
    void putBack(Waiting taken) {
        Waiting newer = all.put(taken.key, taken);
        if (newer != null) {
            taken.batches.addAll(newer.batches);
            taken.lastNoticed = null;
        }
    }

    /** Lets a key that has not had its turn come first in the next page. */
    void putBackFirst(Waiting taken) {
        putBack(taken);
        all.putFirst(taken.key, taken);
    }

    /** How long the next key has waited; 0 if there is none. */
    long delayNanos(long nowNanos) {
        return all.isEmpty() ? 0 : nowNanos - all.firstEntry().getValue().sinceNanos;
    }

    /** Keeps the owners from sending their notices again. */
    void reportProgress() {
        all.values().stream()
                .flatMap(waiting -> waiting.batches.stream())
                .distinct()
                .filter(batch -> batch.left > 0)
                .forEach(batch -> batch.progress.run());
    }

    int size() {
        return all.size();
    }

    /** Removes the keys for the next page. Notices that arrive from now on wait for a later one. */
    List<Waiting> take(int maxKeys, ClusterView view, long nowNanos) {
        List<Waiting> taken = new ArrayList<>();
        int bytes = 0;
        Iterator<Waiting> each = all.values().iterator();
        while (each.hasNext() && taken.size() < maxKeys && bytes < Page.MAX_BYTES) {
            Waiting waiting = each.next();
            if (isReady(waiting, view, nowNanos)) {
                each.remove();
                taken.add(waiting);
                bytes += waiting.key.sizeBytes();
            }
        }
        return taken;
    }

    /** Whether all owners that are up have sent their notices, or the key has waited long enough for them. */
    private static boolean isReady(Waiting waiting, ClusterView view, long nowNanos) {
        long holdNanos = HOLD_NANOS + view.sites().roundTripMillis() * EventContext.NANOS_PER_MILLI;
        return nowNanos - waiting.sinceNanos >= holdNanos
                || view.topology().owners(view.ring().partitionOf(waiting.key)).stream()
                        .allMatch(owner -> waiting.senders.contains(owner) || !view.isWritable(owner));
    }

    void failAll() {
        all.values().forEach(waiting -> waiting.end(/* isPublished= */ false));
        all.clear();
    }
}
