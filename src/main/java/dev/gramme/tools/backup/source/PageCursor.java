package dev.gramme.tools.backup.source;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Iterates over the states or digests of a {@link BackupSource}, and fetches the next page when it is needed. */
public final class PageCursor {
    private final BackupSource source;
    /** The request for the first page. Those for later pages are derived from it. */
    private final PageRequest first;

    private List<Message.KeyState> keyStates = List.of();
    private int taken;
    /** The position of the next page: empty for the first one, and null after the last one. */
    private @Nullable String next = "";

    /** The key that was returned last, to check the order. */
    private @Nullable Key last;

    PageCursor(BackupSource source, PageRequest first) {
        this.source = source;
        this.first = first;
    }

    /** Returns the next state, or null after the last one. */
    public Message.@Nullable KeyState next() throws UnavailableException {
        while (taken == keyStates.size()) {
            if (next == null) {
                return null;
            }
            fetch(first.next(next));
        }
        Message.KeyState keyState = keyStates.get(taken++);
        if (last != null && first.only().order().compare(last, keyState.key()) >= 0) {
            throw new UnavailableException(source.id() + " sent the records of " + first.path() + " out of order");
        }
        last = keyState.key();
        return keyState;
    }

    private void fetch(PageRequest request) throws UnavailableException {
        PageClient.Answer answer = source.fetch(request);
        BackupPage page = source.page(first.partition(), answer);
        keyStates = source.usableStates(page).stream()
                .filter(each -> first.only().accepts(each.key()))
                .sorted(Comparator.comparing(Message.KeyState::key, first.only().order()))
                .toList();
        taken = 0;
        next = answer.headers().firstValue("Gramme-Next").orElse(null);
        if ((next == null) != page.complete()) {
            throw new UnavailableException(
                    source.id() + " sent a page of " + first.path() + " that contradicts its headers");
        }
    }

    public BackupSource source() {
        return source;
    }
}
