package dev.gramme.tools.backup;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.backup.BackupSource.UnavailableException;
import java.io.IOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Produces the states of a partition's backup file by a k-way merge of its replicas. It reads the owners that
 * {@link PartitionBackup} has chosen side by side in key order, and merges the states of each key with each other and
 * with the hints for that key.
 */
final class OwnersMerge {
    /** The next state of one owner. */
    private record Head(Message.KeyState keyState, BackupSource.Cursor cursor) {}

    private final List<BackupSource.Cursor> cursors;
    private final PriorityQueue<Head> heads =
            new PriorityQueue<>(Comparator.comparing(head -> head.keyState().key()));
    private BackupSource lastAsked;

    /** @param leaves the leaves of the partition's Merkle tree whose states are wanted; empty for all */
    OwnersMerge(List<BackupSource> owners, int partition, BitSet leaves) {
        this.cursors =
                owners.stream().map(owner -> owner.states(partition, leaves)).toList();
        this.lastAsked = owners.getFirst();
    }

    /** Returns the owner that failed, after {@link #write} has thrown an {@link UnavailableException}. */
    BackupSource lastAsked() {
        return lastAsked;
    }

    /** @param hints are merged as well, and removed */
    void write(TreeMap<Key, VersionSet> hints, BackupFileWriter writer) throws UnavailableException, IOException {
        for (BackupSource.Cursor cursor : cursors) {
            advance(cursor);
        }
        while (!heads.isEmpty() || !hints.isEmpty()) {
            Key key = heads.isEmpty()
                    ? hints.firstKey()
                    : heads.element().keyState().key();
            if (hints.lowerKey(key) != null) {
                // A key that exists only in a hint comes first.
                key = hints.firstKey();
            }
            VersionSet state = hints.remove(key);
            while (!heads.isEmpty() && heads.element().keyState().key().equals(key)) {
                Head head = heads.remove();
                state = state == null
                        ? head.keyState().state()
                        : state.mergeAndRemember(head.keyState().state());
                advance(head.cursor());
            }
            writer.add(new Message.KeyState(key, StateDigest.of(Objects.requireNonNull(state)), state));
        }
    }

    private void advance(BackupSource.Cursor cursor) throws UnavailableException {
        lastAsked = cursor.source();
        Message.KeyState keyState = cursor.next();
        if (keyState != null) {
            heads.add(new Head(keyState, cursor));
        }
    }
}
