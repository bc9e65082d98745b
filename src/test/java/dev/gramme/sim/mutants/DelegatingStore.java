package dev.gramme.sim.mutants;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.UnreadableFiles;
import dev.gramme.storage.due.SearchingStore;
import org.jspecify.annotations.Nullable;

/** A store that does what another one does. Mutants override what they break. */
class DelegatingStore implements SearchingStore {
    private final ReplicaStore store;

    DelegatingStore(ReplicaStore store) {
        this.store = store;
    }

    @Override
    public VersionSet read(int partition, Key key) {
        return store.read(partition, key);
    }

    @Override
    public Page scan(int partition, @Nullable Key after, @Nullable Key until, int maxBytes, int minEntryBytes) {
        return store.scan(partition, after, until, maxBytes, minEntryBytes);
    }

    @Override
    public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        return store.list(partition, range, maxKeys, withStates, wallMillis);
    }

    @Override
    public BucketPage buckets(int partition, String after) {
        return store.buckets(partition, after);
    }

    @Override
    public UnreadableFiles unreadableFiles() {
        return store.unreadableFiles();
    }

    @Override
    public boolean holds(int partition) {
        return store.holds(partition);
    }

    @Override
    public PurgeFence purgedFence(int partition) {
        return store.purgedFence(partition);
    }

    @Override
    public PurgeFence promisedFence(int partition) {
        return store.promisedFence(partition);
    }

    @Override
    public PurgeFence restoreFence(int partition) {
        return store.restoreFence(partition);
    }

    @Override
    public boolean isWritable() {
        return store.isWritable();
    }

    @Override
    public boolean takesDeletes() {
        return store.takesDeletes();
    }
}
