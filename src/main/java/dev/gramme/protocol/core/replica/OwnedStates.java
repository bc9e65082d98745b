package dev.gramme.protocol.core.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Port through which background work reads and merges the states that this node holds as an owner, mostly a page of
 * keys at a time. A null result means that the partition's store can't be read now. Any thread may read pages.
 */
public interface OwnedStates {
    /** @param complete whether no wanted key follows the last one */
    record Page(List<Message.KeyState> entries, boolean complete) {
        /**
         * Returns this page as the answer to a request.
         *
         * @param fence this node's fence when it began to read the page. It tells the receiver how recent the page is
         */
        public Message.StatesPage answering(Message.PartitionRequest request, PurgeFence fence, PurgeFences fences) {
            PurgeFence purgedFence = fences.purgedFence(request.partition());
            return new Message.StatesPage(request.id(), ReplicaStatus.OK, entries, complete, fence, purgedFence);
        }
    }

    /**
     * Returns the keys between {@code after} and {@code until}, in key order, with their states: about {@code
     * maxBytes}, and at least one key if there is any.
     *
     * @param after null for the beginning of the partition
     * @param until null for its end
     */
    @Nullable
    Page page(int partition, @Nullable Key after, @Nullable Key until, int maxBytes);

    /** Returns the key's state; empty if this node knows nothing of the key. */
    @Nullable
    VersionSet ownState(int partition, Key key);

    /** Like {@link #ownState}, but for any thread, because it bypasses the loop's cache. */
    default @Nullable VersionSet uncachedState(int partition, Key key) {
        return ownState(partition, key);
    }

    /** Returns the states of these keys, except unknown ones: up to {@code maxBytes}, but at least one state. */
    default @Nullable Page pageOf(int partition, List<Key> keys, int maxBytes) {
        List<Message.KeyState> entries = new ArrayList<>();
        long bytes = 0;
        for (Key key : keys) {
            VersionSet state = uncachedState(partition, key);
            if (state == null) {
                return null;
            }
            if (!state.isEmpty()) {
                bytes += StateCodec.sizeHint(state);
                if (bytes > maxBytes && !entries.isEmpty()) {
                    return new Page(entries, /* complete= */ false);
                }
                entries.add(new Message.KeyState(key, StateDigest.of(state), state));
            }
        }
        return new Page(entries, /* complete= */ true);
    }

    /**
     * Merges these states into those of this node. Returns the ids of the writes to the commit log, for
     * the caller to wait for; none if all states are durable already.
     */
    @Nullable
    List<WriteId> merge(int partition, List<Message.KeyState> entries, EventContext event);

    /** Whether the disk accepts writes now. */
    boolean isWritable();
}
