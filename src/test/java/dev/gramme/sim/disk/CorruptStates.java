package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The states of one disk whose bits have flipped. Their checksums no longer match, so a node that reads one notices.
 */
public final class CorruptStates {
    private record Corrupt(int partition, VersionSet state) {}

    private final SortedMap<Key, Corrupt> byKey = new TreeMap<>();

    /** @param state what a reader would get that ignored the checksum */
    public void add(int partition, Key key, VersionSet state) {
        byKey.put(key, new Corrupt(partition, state));
    }

    /** Returns what a reader would get that ignored the checksum; null if the state is intact. */
    @Nullable
    public VersionSet find(Key key) {
        Corrupt corrupt = byKey.get(key);
        return corrupt == null ? null : corrupt.state();
    }

    public boolean isAny(int partition) {
        return byKey.values().stream().anyMatch(corrupt -> corrupt.partition() == partition);
    }

    public boolean isAny() {
        return !byKey.isEmpty();
    }

    /** Forgets the corrupt states that this mutation replaces or removes. */
    void apply(Mutation mutation) {
        switch (mutation) {
            case Mutation.SetState set -> byKey.remove(set.key());
            case Mutation.DropPartition drop -> removePartition(drop.partition());
            case Mutation.QuarantinePartition quarantine -> removePartition(quarantine.partition());
            case Mutation.Barrier ignored -> {}
            case Mutation.SetPendingUpdate ignored -> {}
            case Mutation.DropPendingUpdate ignored -> {}
            case Mutation.Purge purge -> purge.keys().forEach(purged -> byKey.remove(purged.key()));
            case Mutation.SetHint ignored -> {}
            case Mutation.DropHint ignored -> {}
            case Mutation.PromiseFence ignored -> {}
        }
    }

    void removePartition(int partition) {
        byKey.values().removeIf(corrupt -> corrupt.partition() == partition);
    }

    void clear() {
        byKey.clear();
    }
}
