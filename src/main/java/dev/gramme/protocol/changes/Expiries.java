package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.history.UnsentChanges;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Makes expired values show up as deletes in a history. Expiry by itself writes nothing, so this class reads each value
 * when it expires. A read that finds an expired value makes the key's replicas agree on a delete, which is a change
 * like any other. Each data loop has an instance for its own partitions.
 *
 * <p>Memory holds only the next expiries. The background search for expired values reads the others later, but it skips
 * small values. When the purge reaches one of those, it calls {@link #keeps}, which schedules the read.
 */
public final class Expiries {
    private static final int MAX_REMEMBERED = 16_384;
    private static final int MAX_READS = 32;

    private record Expiry(long millis, Key key) {}

    private final NodeId self;
    private final TreeSet<Expiry> next =
            new TreeSet<>(Comparator.comparingLong(Expiry::millis).thenComparing(Expiry::key));
    /** One entry for each key, or the renewals of a single lease would crowd out all others. Only for lookups. */
    private final Map<Key, Expiry> byKey = new HashMap<>();

    private int reads;

    public Expiries(NodeId self) {
        this.self = self;
    }

    /**
     * Notes the expiry of a state that is being stored. Only the first replica that is up does, as one read will do.
     */
    void stored(Mutation.SetState set, EventContext event) {
        if (self.equals(event.cluster().view().firstWritableOwner(set.partition()))) {
            remember(set.key(), set.state());
        }
    }

    private void remember(Key key, VersionSet state) {
        Version value = state.latestValue();
        if (value != null && value.content().expiresMillis() != 0) {
            Expiry expiry = new Expiry(value.content().expiresMillis(), key);
            if (byKey.put(key, expiry) instanceof Expiry replaced) {
                next.remove(replaced);
            }
            next.add(expiry);
            if (next.size() > MAX_REMEMBERED) {
                // Forget the farthest expiry. The background search or the purge finds that value later.
                byKey.remove(next.removeLast().key);
            }
        }
    }

    /**
     * Whether the purge must leave this state alone, because it has a value whose expiry a history has yet to show, or
     * changes that are not published yet. Such a value is also scheduled for its read. Only the states of strong keys,
     * which are those with a register, can be needed.
     */
    public boolean keeps(Key key, VersionSet state, ClusterState cluster) {
        if (state.register() == null) {
            return false;
        }
        BucketProperties bucket = cluster.bucket(key.bucket());
        if (UnsentChanges.historyOf(bucket) != 0 && !state.values().isEmpty()) {
            remember(key, state);
            return true;
        }
        return UnsentChanges.areIn(state) && UnsentChanges.isWanted(UnsentChanges.streamOf(state), bucket);
    }

    /** @param read begins a get, and runs its second argument when that has ended */
    public void tick(long wallMillis, BiConsumer<GetCommand, Runnable> read) {
        for (int left = MAX_READS - reads; left > 0 && !next.isEmpty() && next.first().millis <= wallMillis; left--) {
            reads++;
            Key key = next.removeFirst().key;
            byKey.remove(key);
            read.accept(new GetCommand(key, RequestOptions.DEFAULT), () -> reads--);
        }
    }
}
