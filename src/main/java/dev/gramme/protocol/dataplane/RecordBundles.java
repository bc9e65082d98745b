package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps together the writes of a batch of records beneath one key, so that a crash or a lost message takes all of them
 * or none. Not thread-safe.
 *
 * <p>Each record has a put of its own, and the puts of a batch take each step in the same event. At the end of that
 * event, {@link DataPlane} passes the effects through {@link #bundle}, which joins their mutations into one log entry,
 * and their messages to each node into one message. When the joined write ends, {@link #ended} says which puts were
 * waiting for it.
 *
 * <p>A joined write takes the id of its last part.
 */
final class RecordBundles {
    /** A frame between two nodes holds 12 MiB. More than this is sent in several messages. */
    static final int MAX_MESSAGE_BYTES = 10 << 20;

    private record Destination(NodeId node, String bucket, Bytes key) {}

    /** A bundle of replies is delivered to one data loop of its node. */
    private record Requester(NodeId node, int loop) {}

    /** By the id of a joined write, the ids of all its parts. */
    private final Map<WriteId, List<WriteId>> joinedWrites = new HashMap<>();

    /** Whether several writes end with this id. */
    boolean isJoined(WriteId writeId) {
        return !joinedWrites.isEmpty() && joinedWrites.containsKey(writeId);
    }

    /** Returns the ids of the writes that end with a {@linkplain #isJoined joined} one, in their order. */
    List<WriteId> ended(WriteId writeId) {
        return Objects.requireNonNull(joinedWrites.remove(writeId));
    }

    /**
     * Returns the effects with the writes and messages of each batch joined. Writes keep their order among each other,
     * and joined messages come last.
     *
     * @param withReplies whether the event was about a bundle, so that its replies belong together too
     */
    List<DataEffect> bundle(List<DataEffect> effects, boolean withReplies) {
        if (!withReplies && !hasSeveralRecords(effects)) {
            return effects;
        }
        List<DataEffect> bundled = new ArrayList<>();
        List<DataEffect.Persist> writes = new ArrayList<>();
        Map<Destination, List<Message.KeyRequest>> requests = new LinkedHashMap<>();
        long lastDeadline = Long.MIN_VALUE;
        Map<Requester, List<Message.KeyReply>> replies = new LinkedHashMap<>();
        for (DataEffect effect : effects) {
            Key record = recordOf(effect);
            if (effect instanceof DataEffect.Persist write) {
                // Only consecutive writes beneath the same key are joined. Any other write ends the bundle. Joining
                // across it would change the order of the log.
                Key before = writes.isEmpty() ? null : recordOf(writes.getFirst());
                if (record == null || before == null || !record.isBeside(before)) {
                    join(writes, bundled);
                }
                writes.add(write);
            } else if (record != null
                    && effect instanceof DataEffect.Send(NodeId to, Message.KeyRequest request, long deadline)) {
                requests.computeIfAbsent(
                                new Destination(to, record.bucket(), record.name()), first -> new ArrayList<>())
                        .add(request);
                // A joined message is dropped as a whole, so it must last as long as any part is of use.
                lastDeadline = Math.max(lastDeadline, deadline);
            } else if (withReplies
                    && effect instanceof DataEffect.Send(NodeId to, Message.KeyReply reply, long deadline)) {
                Requester requester = new Requester(to, RequestIds.loopOf(reply.id(), Integer.MAX_VALUE));
                replies.computeIfAbsent(requester, first -> new ArrayList<>()).add(reply);
            } else {
                bundled.add(effect);
            }
        }
        join(writes, bundled);
        long deadlineNanos = lastDeadline;
        requests.forEach((to, all) -> send(to.node(), all, deadlineNanos, bundled));
        replies.forEach((to, all) -> bundled.add(
                new DataEffect.Send(to.node(), all.size() == 1 ? all.getFirst() : new Message.Replies(all))));
        return bundled;
    }

    private static boolean hasSeveralRecords(List<DataEffect> effects) {
        Key first = null;
        for (int i = 0; i < effects.size(); i++) {
            Key record = recordOf(effects.get(i));
            if (first == null) {
                first = record;
            } else if (record != null && !record.equals(first)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the record that the effect writes; null if it does anything else. */
    private static @Nullable Key recordOf(DataEffect effect) {
        Key key = null;
        if (effect instanceof DataEffect.Send send) {
            if (send.message() instanceof Message.ReplicaPut put) {
                key = put.key();
            } else if (send.message() instanceof Message.CoordinatePut put) {
                key = put.key();
            }
        } else if (effect instanceof DataEffect.Persist write) {
            for (int i = 0; i < write.mutations().size(); i++) {
                if (!(write.mutations().get(i) instanceof Mutation.KeyMutation change)
                        || !change.key().isBeside(key == null ? change.key() : key)) {
                    return null;
                }
                key = change.key();
            }
        }
        return key != null && key.isRecord() ? key : null;
    }

    /** Moves the writes to the effects, as one. */
    private void join(List<DataEffect.Persist> writes, List<DataEffect> effects) {
        if (writes.size() > 1) {
            WriteId writeId = writes.getLast().writeId();
            joinedWrites.put(
                    writeId, writes.stream().map(DataEffect.Persist::writeId).toList());
            effects.add(new DataEffect.Persist(
                    writeId,
                    writes.stream().flatMap(write -> write.mutations().stream()).toList()));
        } else {
            effects.addAll(writes);
        }
        writes.clear();
    }

    /** Adds the requests to the effects, in as few messages as {@link #MAX_MESSAGE_BYTES} allows. */
    private static void send(
            NodeId to, List<Message.KeyRequest> requests, long deadlineNanos, List<DataEffect> effects) {
        for (int from = 0, end = 0; from < requests.size(); from = end) {
            long bytes = MessageCodec.sizeHint(requests.get(end++));
            while (end < requests.size() && (bytes += MessageCodec.sizeHint(requests.get(end))) <= MAX_MESSAGE_BYTES) {
                end++;
            }
            List<Message.KeyRequest> part = List.copyOf(requests.subList(from, end));
            effects.add(new DataEffect.Send(
                    to, part.size() == 1 ? part.getFirst() : new Message.Requests(part), deadlineNanos));
        }
    }
}
