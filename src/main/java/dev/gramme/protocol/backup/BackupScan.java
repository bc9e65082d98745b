package dev.gramme.protocol.backup;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.LeafScan;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayList;
import java.util.List;

/** Reads the page of states or digests that a {@link BackupRequest} asks for. Any thread may use it. */
final class BackupScan {
    private BackupScan() {}

    static BackupPage page(ReplicaStore store, BackupRequest asked, int partitions, int mostBytes) {
        int partition = asked.partition();
        OwnedStates.Page page = switch (asked.only()) {
            case KeyFilter.Tokens tokens -> ofTokens(store, asked, tokens, mostBytes);
            case KeyFilter.Kind kind ->
                switch (kind) {
                    case ALL -> ofLeaves(store, asked, partitions, mostBytes);
                    case PLAIN ->
                        store.scanPlain(partition, asked.after(), mostBytes).withDigests(/* withStates= */ true);
                    case RECORDS ->
                        store.scanRecords(partition, partitions, asked.after(), mostBytes)
                                .withDigests(/* withStates= */ true);
                };
        };
        return new BackupPage(asked.section() != BackupSection.DIGESTS, page.entries(), page.complete());
    }

    private static OwnedStates.Page ofLeaves(ReplicaStore store, BackupRequest asked, int partitions, int mostBytes) {
        int partition = asked.partition();
        LeafScan.Source stored = (after, until, maxBytes) -> asked.section() == BackupSection.DIGESTS
                ? store.scanDigests(partition, after, until, maxBytes)
                : store.scan(partition, after, until, maxBytes, ReplicaStore.LEAST_ENTRY_BYTES)
                        .withDigests(/* withStates= */ true);
        return asked.leaves().isEmpty()
                ? stored.page(asked.after(), /* until= */ null, mostBytes)
                : LeafScan.page(partition, partitions, asked.leaves(), asked.after(), mostBytes, stored);
    }

    private static OwnedStates.Page ofTokens(
            ReplicaStore store, BackupRequest asked, KeyFilter.Tokens tokens, int mostBytes) {
        List<Message.KeyState> found = new ArrayList<>();
        Key after = asked.after();
        int left = mostBytes;
        for (long token : tokens.highs()) {
            // Each request names all tokens again. Those before the last key of the previous page are done, and that
            // key's own token may have more keys, because the records of a key share it.
            int order = after == null
                    ? 1
                    : Long.compareUnsigned(token, after.token().high());
            if (order < 0) {
                continue;
            }
            if (left <= 0) {
                return new OwnedStates.Page(found, /* complete= */ false);
            }
            Key from = order == 0 ? after : Key.positionBefore(token);
            // Tokens are unsigned, so -1 is the highest one, and its keys reach to the end of the ring.
            Key until = token == -1 ? null : Key.positionBefore(token + 1);
            ReplicaStore.Page page = store.scan(asked.partition(), from, until, left, ReplicaStore.LEAST_ENTRY_BYTES);
            found.addAll(page.withDigests(/* withStates= */ true).entries());
            if (!page.complete()) {
                return new OwnedStates.Page(found, /* complete= */ false);
            }
            for (ReplicaStore.Entry entry : page.entries()) {
                left -= Math.max(ReplicaStore.LEAST_ENTRY_BYTES, StateCodec.sizeHint(entry.state()));
            }
        }
        return new OwnedStates.Page(found, /* complete= */ true);
    }
}
