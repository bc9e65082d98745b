package dev.gramme.tools.backup;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.KeyFilter;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.backup.source.BackupSource;
import dev.gramme.tools.backup.source.PageCursor;
import dev.gramme.tools.backup.source.UnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the owners that {@link PartitionBackup} has chosen side by side, and brings the copies of each key together.
 */
final class OwnersMerge {
    /** Receives the copies of one key. */
    interface Replicas {
        /** Returns whether to go on. */
        boolean accept(List<Message.KeyState> replicas) throws IOException;
    }

    /** @param cursor null for a hint */
    private record Head(Message.KeyState keyState, @Nullable PageCursor cursor) {}

    private final List<BackupSource> owners;
    private final List<Message.KeyState> hints = new ArrayList<>();
    private BackupSource lastAsked;

    OwnersMerge(List<BackupSource> owners, SortedMap<Key, VersionSet> hinted) {
        this.owners = owners;
        this.lastAsked = owners.getFirst();
        hinted.forEach((key, state) -> hints.add(new Message.KeyState(key, StateDigest.of(state), state)));
    }

    /** Returns the owner that failed, after {@link #read} has thrown an {@link UnavailableException}. */
    BackupSource lastAsked() {
        return lastAsked;
    }

    /** Merges the owners' answers to a request, and the hints that pass its filter. */
    void read(KeyFilter filter, Function<BackupSource, PageCursor> request, Replicas receiver)
            throws UnavailableException, IOException {
        Queue<Head> heads = new PriorityQueue<>(
                Comparator.comparing((Head head) -> head.keyState().key(), filter.order()));
        hints.stream().filter(hint -> filter.accepts(hint.key())).forEach(hint -> heads.add(new Head(hint, null)));
        for (BackupSource owner : owners) {
            advance(request.apply(owner), heads);
        }
        boolean goesOn = true;
        while (goesOn && !heads.isEmpty()) {
            Key key = heads.element().keyState().key();
            List<Message.KeyState> replicas = new ArrayList<>(owners.size());
            while (!heads.isEmpty() && heads.element().keyState().key().equals(key)) {
                Head head = heads.remove();
                replicas.add(head.keyState());
                advance(head.cursor(), heads);
            }
            goesOn = receiver.accept(replicas);
        }
    }

    private void advance(@Nullable PageCursor cursor, Queue<Head> heads) throws UnavailableException {
        if (cursor != null) {
            lastAsked = cursor.source();
            if (cursor.next() instanceof Message.KeyState keyState) {
                heads.add(new Head(keyState, cursor));
            }
        }
    }
}
