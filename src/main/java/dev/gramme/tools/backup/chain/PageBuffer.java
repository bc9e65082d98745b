package dev.gramme.tools.backup.chain;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.message.Message;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects states in any order, and passes them on as pages. */
final class PageBuffer {
    static final int PAGE_BYTES = 256 << 10;

    private final SortedMap<Key, Message.KeyState> states = new TreeMap<>();
    private long bytes;

    void add(Message.KeyState keyState, Chain.Pages pages) throws IOException {
        long size = (long) keyState.key().sizeBytes() + StateCodec.sizeHint(keyState.state());
        // A key has two states if it changed while the backup fetched another key with the same token.
        if (bytes + size > PAGE_BYTES || states.containsKey(keyState.key())) {
            flush(pages);
        }
        states.put(keyState.key(), keyState);
        bytes += size;
    }

    Collection<Message.KeyState> states() {
        return states.values();
    }

    long bytes() {
        return bytes;
    }

    void flush(Chain.Pages pages) throws IOException {
        if (!states.isEmpty()) {
            BackupPage page = new BackupPage(/* states= */ true, List.copyOf(states.values()), /* complete= */ true);
            states.clear();
            bytes = 0;
            pages.page(page, page.encode());
        }
    }
}
