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
import dev.gramme.protocol.core.UnsentChanges;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Makes expired values show up as deletes in a <em>history</em>, the change stream that has every change of a strong
 * bucket. Expiry by itself writes nothing, so this class reads each value of its loop when it expires. The read makes
 * the owners agree on a delete, which is a change like any other.
 *
 * <p>Memory holds only the next expiries. The tombstone purge comes across the others, and reports them through {@link
 * #keeps}.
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
                byKey.remove(next.removeLast().key);
            }
        }
    }

    /** Whether a history still needs this state, so that the purge must leave it alone. */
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
