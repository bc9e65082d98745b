package dev.gramme.sim.mutants;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.UnreadableFiles;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A store that does what another one does. Mutants override what they break. */
class DelegatingStore implements ReplicaStore {
    private final ReplicaStore store;

    DelegatingStore(ReplicaStore store) {
        this.store = store;
    }

    @Override
    public VersionSet read(int partition, Key key) {
        return store.read(partition, key);
    }

    @Override
    public long digest(int partition, Key key) {
        return store.digest(partition, key);
    }

    @Override
    public long digestOf(int partition, VersionSet state) {
        return store.digestOf(partition, state);
    }

    @Override
    public boolean isInMemory(int partition, Key key) {
        return store.isInMemory(partition, key);
    }

    @Override
    public VersionSet readUncached(int partition, Key key) {
        return store.readUncached(partition, key);
    }

    @Override
    public boolean hasFile(int partition) {
        return store.hasFile(partition);
    }

    @Override
    public int generation(int partition) {
        return store.generation(partition);
    }

    @Override
    public @Nullable Fetched fetch(int partition, int generation, Key key, int maxBytes) {
        return store.fetch(partition, generation, key, maxBytes);
    }

    @Override
    public Runnable fetchAll(int partition, List<Key> keys) {
        return store.fetchAll(partition, keys);
    }

    @Override
    public Page scan(int partition, @Nullable Key after, @Nullable Key until, int maxBytes, int minEntryBytes) {
        return store.scan(partition, after, until, maxBytes, minEntryBytes);
    }

    @Override
    public OwnedStates.Page scanDigests(int partition, @Nullable Key after, @Nullable Key until, int maxBytes) {
        return store.scanDigests(partition, after, until, maxBytes);
    }

    @Override
    public Page scanPlain(int partition, @Nullable Key after, int maxBytes) {
        return store.scanPlain(partition, after, maxBytes);
    }

    @Override
    public Page scanRecords(int partition, int partitions, @Nullable Key after, int maxBytes) {
        return store.scanRecords(partition, partitions, after, maxBytes);
    }

    @Override
    public Candidates purgeCandidates(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis) {
        return store.purgeCandidates(partition, after, maxBytes, maxKeys, wallMillis);
    }

    @Override
    public Candidates expiredValues(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis) {
        return store.expiredValues(partition, after, maxBytes, maxKeys, wallMillis);
    }

    @Override
    public KeyPage expiryCandidates(int partition, KeyRange range, int maxKeys, String attribute, long wallMillis) {
        return store.expiryCandidates(partition, range, maxKeys, attribute, wallMillis);
    }

    @Override
    public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        return store.list(partition, range, maxKeys, withStates, wallMillis);
    }

    @Override
    public KeyPage listSmall(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        return store.listSmall(partition, range, maxKeys, withStates, wallMillis);
    }

    @Override
    public BucketPage buckets(int partition, String after) {
        return store.buckets(partition, after);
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
    public UnreadableFiles unreadableFiles() {
        return store.unreadableFiles();
    }

    @Override
    public FileTransferStore fileTransfers() {
        return store.fileTransfers();
    }

    @Override
    public boolean isWritable() {
        return store.isWritable();
    }

    @Override
    public boolean takesDeletes() {
        return store.takesDeletes();
    }

    /** For mutants that override {@link #read}: the other reads of one key then agree with it. */
    static class OfStates extends DelegatingStore {
        OfStates(ReplicaStore store) {
            super(store);
        }

        @Override
        public VersionSet readUncached(int partition, Key key) {
            return read(partition, key);
        }

        @Override
        public long digest(int partition, Key key) {
            VersionSet state = read(partition, key);
            return state.isEmpty() ? 0 : digestOf(partition, state);
        }
    }

    /** For mutants that override {@link #list}: {@link #listSmall} then returns the same page, unless it fails. */
    static class OfListings extends DelegatingStore {
        OfListings(ReplicaStore store) {
            super(store);
        }

        @Override
        public KeyPage listSmall(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
            super.listSmall(partition, range, maxKeys, withStates, wallMillis);
            return list(partition, range, maxKeys, withStates, wallMillis);
        }
    }
}
