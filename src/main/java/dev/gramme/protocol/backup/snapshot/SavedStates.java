package dev.gramme.protocol.backup.snapshot;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The states that strong keys had at a snapshot's cut, for those keys that have changed since. {@link LoopSnapshot}
 * fills it, and uses it to take the pages of a backup back to that moment.
 */
final class SavedStates {
    /** The heap that a key and a decoded state take besides their bytes. */
    private static final int ENTRY_BYTES = 512;

    private static final int MAX_PAGE_BYTES = 1 << 20;
    /** The state of a strong key that was never written. It serves as a placeholder, which a restore ignores. */
    private static final VersionSet NEVER_WRITTEN = Register.promising(VersionSet.EMPTY, Ballot.NONE);

    /** Used only for lookups. */
    private final Map<Key, VersionSet> states = new HashMap<>();

    private long sizeBytes;

    void saveOnce(Key key, Supplier<VersionSet> state) {
        if (!states.containsKey(key)) {
            VersionSet saved = state.get();
            states.put(key, saved);
            sizeBytes += ENTRY_BYTES + key.sizeBytes() + StateCodec.sizeHint(saved);
        }
    }

    long sizeBytes() {
        return sizeBytes;
    }

    boolean hadValue(Key key) {
        return !states.getOrDefault(key, VersionSet.EMPTY).values().isEmpty();
    }

    /** Returns a page as it was at the cut. It ends early if the earlier states are much larger. */
    BackupPage atCut(BackupPage page) {
        List<Message.KeyState> keyStates = new ArrayList<>();
        long bytes = 0;
        for (Message.KeyState keyState : page.keyStates()) {
            if (bytes > MAX_PAGE_BYTES) {
                return new BackupPage(/* states= */ true, keyStates, /* complete= */ false);
            }
            // Null: the key has not changed since the cut. Empty: it did not exist then, and is left out.
            VersionSet saved = states.get(keyState.key());
            if (saved == null) {
                keyStates.add(keyState);
            } else if (!saved.isEmpty()) {
                keyStates.add(new Message.KeyState(keyState.key(), StateDigest.of(saved), saved));
                bytes += StateCodec.sizeHint(saved);
            }
        }
        if (keyStates.isEmpty() && !page.complete()) {
            // No key of this page existed at the cut. But the backup asks for the next page by the last key of this
            // one, so keep that key with a placeholder.
            keyStates.add(new Message.KeyState(
                    page.keyStates().getLast().key(), StateDigest.of(NEVER_WRITTEN), NEVER_WRITTEN));
        }
        return new BackupPage(/* states= */ true, keyStates, page.complete());
    }
}
