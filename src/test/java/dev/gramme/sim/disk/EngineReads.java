package dev.gramme.sim.disk;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.hints.Hints.Hint;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.testing.generators.ReferenceTrees;
import dev.gramme.testing.generators.StatePages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;

/** Reads the {@link RealEngine} through the ports that a node uses, in pages of random sizes. */
record EngineReads(NodeStorage storage, int partitions, Randomness dice) {
    /** Reads everything by scans. */
    DiskContents contents() {
        DiskContents contents = new DiskContents();
        ReplicaStore store = storage.store();
        for (int partition = 0; partition < partitions; partition++) {
            contents.apply(new Mutation.Purge(partition, store.purgedFence(partition), List.of()));
            contents.apply(new Mutation.PromiseFence(partition, store.promisedFence(partition), true));
            contents.apply(new Mutation.PromiseFence(partition, store.restoreFence(partition), false));
            scanStates(partition, contents);
            for (NodeId owner : storage.hints().counts().keySet()) {
                for (Hint hint : storage.hints().first(owner, partition, Integer.MAX_VALUE)) {
                    contents.apply(new Mutation.SetHint(partition, hint.key(), owner, hint.state()));
                }
            }
            for (Key entry : storage.outboxStore().list(partition, null, Integer.MAX_VALUE)) {
                VersionSet update = Objects.requireNonNull(storage.outboxStore().read(partition, entry));
                contents.apply(new Mutation.SetPendingUpdate(partition, entry, update));
            }
        }
        return contents;
    }

    private void scanStates(int partition, DiskContents contents) {
        Key after = null;
        ReplicaStore.Page page;
        do {
            page = storage.store().scan(partition, after, pageBytes());
            for (ReplicaStore.Entry entry : page.entries()) {
                after = entry.key();
                contents.apply(new Mutation.SetState(partition, after, entry.state()));
            }
        } while (!page.complete());
    }

    private int pageBytes() {
        return dice.pick(List.of(4 << 10, 1 << 20));
    }

    /**
     * Reads a partition in all ways, and returns those that show something else than {@code expected}. It leaves the
     * Merkle tree and the caches loaded, so that later writes must keep them current.
     *
     * @param everWritten the partition's keys, including those that are gone
     */
    List<String> differences(int partition, DiskContents expected, Collection<Key> everWritten) {
        List<String> wrong = new ArrayList<>();
        SortedMap<Key, VersionSet> states = expected.partition(partition);
        for (Key key : everWritten) {
            if (!storage.store().read(partition, key).equals(expected.state(key))) {
                wrong.add("the state of " + key);
            }
        }
        DiskContents scanned = new DiskContents();
        scanStates(partition, scanned);
        if (!scanned.partition(partition).equals(states)) {
            wrong.add("the scan");
        }
        Map<Key, Long> digests = new HashMap<>();
        states.forEach((key, state) -> digests.put(key, StateDigest.of(state)));
        if (!Fixture.digests(storage, partition, pageBytes()).equals(digests)) {
            wrong.add("the digests");
        }
        MerkleTrees trees = storage.merkleTrees();
        trees.prepareBuild(partition).run();
        if (trees.isReady(partition)
                && trees.root(partition) != new ReferenceTrees(partitions, expected::partition).root(partition)) {
            wrong.add("the Merkle tree");
        }
        everWritten.stream()
                .map(Key::bucket)
                .distinct()
                .filter(bucket -> !isListedRight(partition, bucket, states))
                .forEach(bucket -> wrong.add("the listing of " + bucket));
        if (!expected.hints(partition).isEmpty() && !storage.hints().hasAny(partition)) {
            wrong.add("whether there are hints");
        }
        return wrong;
    }

    private boolean isListedRight(int partition, String bucket, SortedMap<Key, VersionSet> states) {
        KeyRange all = new KeyRange(bucket, Bytes.EMPTY, FullName.of(Bytes.EMPTY), null, true, false);
        int maxKeys = dice.pick(List.of(3, 1_000));
        KeyPage page = storage.store().list(partition, all, maxKeys, true, 0);
        List<KeyPage.ListedKey> listed = new ArrayList<>(page.keys());
        while (page.last() != null) {
            page = storage.store().list(partition, all.behind(page.last()), maxKeys, true, 0);
            listed.addAll(page.keys());
        }
        return listed.equals(
                StatePages.list(states, all, Integer.MAX_VALUE, true, 0).keys());
    }
}
