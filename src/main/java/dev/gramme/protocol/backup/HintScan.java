package dev.gramme.protocol.backup;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a node's hints of one partition for a backup. The pages follow {@link Key#compareEncoded}, in which hints are
 * stored, and each key comes once, with its hints for all owners merged. An empty hint is a
 * pointer (see {@code protocol.hints}).
 *
 * @param ownStates resolves the hints that only point to this node's own state of their key
 * @param isOwner whether the backup reads those states anyway, so that such pointers can be left out
 */
public record HintScan(Hints hints, int partition, Function<Key, VersionSet> ownStates, boolean isOwner) {
    static final Knob PAGE_BYTES = new Knob("page of hints in a backup", 1 << 20, 128);

    /** Bounds the work for a page that has little but pointers. */
    static final int MAX_KEYS = 8_192;

    private static final int KEYS_AT_ONCE = 256;

    /**
     * @param after the last key of the previous page; null for the first
     * @throws dev.gramme.protocol.core.UnreadableException if a hint can't be read now
     */
    public BackupPage page(@Nullable Key after, int mostBytes) {
        Set<NodeId> owners = hints.counts().keySet();
        List<Message.KeyState> found = new ArrayList<>();
        long bytes = 0;
        int scanned = 0;
        for (List<Key> keys = keys(owners, after); !keys.isEmpty(); keys = keys(owners, keys.getLast())) {
            for (Key key : keys) {
                boolean isLast = ++scanned >= MAX_KEYS;
                // The page ends here, and the backup will ask for the next one by this page's last key. So this key is
                // included even if its hints only point to this node's own state.
                VersionSet state = state(owners, key, /* followsPointers= */ !isOwner || isLast);
                if (!state.isEmpty()) {
                    found.add(new Message.KeyState(key, StateDigest.of(state), state));
                    bytes += key.sizeBytes() + StateCodec.sizeHint(state);
                    if (isLast || bytes >= mostBytes) {
                        return new BackupPage(
                                /* states= */ true, found, keys(owners, key).isEmpty());
                    }
                }
            }
        }
        return new BackupPage(/* states= */ true, found, /* complete= */ true);
    }

    private List<Key> keys(Set<NodeId> owners, @Nullable Key after) {
        return owners.stream()
                .flatMap(owner -> hints.keys(owner, partition, after, KEYS_AT_ONCE).stream())
                .sorted(Key::compareEncoded)
                .distinct()
                .limit(KEYS_AT_ONCE)
                .toList();
    }

    private VersionSet state(Set<NodeId> owners, Key key, boolean followsPointers) {
        VersionSet merged = VersionSet.EMPTY;
        for (NodeId owner : owners) {
            if (hints.read(partition, key, owner) instanceof VersionSet hint) {
                merged = merged.mergeAndRemember(hint.isEmpty() && followsPointers ? ownStates.apply(key) : hint);
            }
        }
        return merged;
    }
}
