package dev.gramme.runtime.traffic;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.dataplane.DataEvent;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts, for {@code gramme top}, the operations of one data loop, which serves the keys of some partitions. It finds
 * in fixed memory the hottest keys and buckets, the largest values, and the keys with the most siblings.
 * {@link NodeTraffic} collects the counts once a second.
 *
 * <p>Thread-safe, so that a report needs no help from a loop that is stuck. The lock is hardly ever contended: other
 * threads take it only to collect the counts, and for requests that the loop refuses.
 */
public final class LoopTraffic {
    /** The operations since the last collection. */
    record Sketches(Counts total, HeavyHitters buckets, HeavyHitters keys) {}

    private final Supplier<Catalogue> catalogue;
    private final Ranking largest = new Ranking();
    private final Ranking mostSiblings = new Ranking();
    private @Nullable Sketches sketches;

    LoopTraffic(Supplier<Catalogue> catalogue) {
        this.catalogue = catalogue;
    }

    /** Counts a request that the loop has answered or refused for a client of this node. */
    public synchronized void count(Target target, DataEvent request, Object outcome) {
        if (request instanceof DataEvent.Get get) {
            add(
                    target,
                    false,
                    outcome instanceof GetOutcome.Read read ? note(get.command().key(), read.replicaState()) : 0);
        } else if (request instanceof DataEvent.Put put) {
            // A transaction asks for a lock until it gets it.
            if (!(outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.LOCKED)) {
                count(target, put.command().action());
            }
        } else if (request instanceof DataEvent.PutTogether batch) {
            batch.puts().forEach(put -> count(target, put.command().action()));
        } else if (request instanceof DataEvent.Renew) {
            add(target, true, 0);
        } else if (outcome instanceof ListOutcome.Survey survey) {
            survey.pages().values().forEach(page -> count(target, request, page));
        } else if (outcome instanceof ListOutcome.Keys page && !page.entries().isEmpty()) {
            add(target, false, valueBytes(page));
        } else if (!target.key().isEmpty()) {
            // A listing of a whole bucket asks every partition, so its empty pages do not count.
            add(target, false, 0);
        }
    }

    /**
     * Counts a put by its action, because internal steps on strong keys are sent as puts too. A transaction's
     * {@code Lock} returns the value, so it counts as a read, and its {@code Release} counts as a write if it carries a
     * new value. Other {@code Repeatable} actions do not count, and all the rest are writes.
     */
    private void count(Target target, Action action) {
        if (action instanceof Action.Lock) {
            add(target, false, 0);
        } else if (!(action instanceof Action.Repeatable)
                || (action instanceof Action.Release release && release.content() != null)) {
            add(target, true, InternalClient.sizeBytes(action));
        }
    }

    private void add(Target target, boolean isWrite, long bytes) {
        if (sketches == null) {
            sketches = new Sketches(new Counts(), new HeavyHitters(), new HeavyHitters());
        }
        sketches.total.count(isWrite, bytes);
        sketches.buckets.count(target.bucket(), Bytes.EMPTY, isWrite, bytes);
        if (!target.key().isEmpty()) {
            sketches.keys.count(target.bucket(), target.key(), isWrite, bytes);
        }
    }

    /**
     * Ranks the keys that this node stores. The request alone would not tell the size, because a small patch may grow a
     * large document.
     */
    public synchronized void stored(List<Mutation> mutations) {
        for (int i = 0; i < mutations.size(); i++) {
            if (mutations.get(i) instanceof Mutation.SetState set) {
                note(set.key(), set.state());
            }
        }
    }

    /** Enters a client's key in the rankings by size and by siblings, and returns the size of its values. */
    private long note(Key key, VersionSet state) {
        long bytes = valueBytes(state);
        if (BackupContents.isOfClient(key)) {
            largest.note(key, bytes);
            mostSiblings.note(key, state.siblings().size() > 1 ? visibleSiblings(key, state) : 0);
        }
        return bytes;
    }

    /** Returns 0 unless a reader has several values to merge. */
    private int visibleSiblings(Key key, VersionSet state) {
        BucketProperties bucket = catalogue.get().get(key.bucket());
        if (bucket != null && bucket.policy() != ConflictPolicy.SIBLINGS) {
            return 0;
        }
        int values = state.unexpired(System.currentTimeMillis()).values().size();
        return values > 1 ? values : 0;
    }

    private static long valueBytes(VersionSet state) {
        long bytes = 0;
        for (int i = 0; i < state.siblings().size(); i++) {
            Content content = state.siblings().get(i).content();
            bytes += content.tombstone() ? 0 : content.value().size();
        }
        return bytes;
    }

    private static long valueBytes(ListOutcome.Keys page) {
        long bytes = 0;
        for (ListOutcome.Entry entry : page.entries()) {
            bytes += entry.value() == null ? 0 : valueBytes(entry.value().replicaState());
        }
        return bytes;
    }

    /** Ends a second, and returns its operations; null if there were none. */
    synchronized @Nullable Sketches collect() {
        largest.secondPassed();
        mostSiblings.secondPassed();
        Sketches collected = sketches;
        sketches = null;
        return collected;
    }

    synchronized void addRankingsTo(Map<Target, Long> bytes, Map<Target, Long> siblings) {
        largest.addTo(bytes);
        mostSiblings.addTo(siblings);
    }
}
