package dev.gramme.protocol.link;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.Lane;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Joins the fragments into which other nodes split large messages, so that urgent messages can pass between them. A
 * sender splits one message per connection and lane at a time. A message that misses a fragment, because its connection
 * has ended, is lost like any other. Not thread-safe.
 */
public final class Reassembly {
    /** Beyond this, the messages whose last fragment came longest ago are dropped. */
    static final long MAX_BYTES = 32 << 20;

    /** A large array costs fresh pages of memory, so messages up to this size are joined in the same one. */
    private static final int MAX_SCRATCH_BYTES = 512 << 10;

    private record Source(NodeId node, long connection, int lane) {}

    private static final class Partial {
        final long number;
        final List<Bytes> parts = new ArrayList<>();
        int bytes;

        Partial(long number) {
            this.number = number;
        }
    }

    private final SequencedMap<Source, Partial> partials = new LinkedHashMap<>();
    private long bytes;
    private final ByteWriter scratch = new ByteWriter(0);

    /**
     * Returns the message that this fragment completes; null if it completes none.
     *
     * @throws dev.gramme.model.encoding.MalformedException if the joined bytes are no message
     */
    public @Nullable Message add(NodeId from, long connection, Message.Fragment fragment) {
        if (fragment.lane() >= Lane.values().length) {
            throw new MalformedException("a fragment in the unknown lane " + fragment.lane());
        }
        Source source = new Source(from, connection, fragment.lane());
        Partial partial = partials.get(source);
        // The first fragment of another message ends the unfinished one in this lane.
        if (fragment.offset() == 0 && (partial == null || partial.number != fragment.number())) {
            drop(source);
            partial = new Partial(fragment.number());
        }
        // Ignore a fragment that does not continue the message: a duplicate, or one after a gap.
        if (partial == null || partial.number != fragment.number() || partial.bytes != fragment.offset()) {
            return null;
        }
        partial.parts.add(fragment.part());
        partial.bytes += fragment.part().size();
        bytes += fragment.part().size();
        partials.putLast(source, partial);
        if (partial.bytes >= fragment.totalBytes()) {
            drop(source);
            return joined(partial);
        }
        while (bytes > MAX_BYTES) {
            drop(partials.firstEntry().getKey());
        }
        return null;
    }

    /** Drops the unfinished messages of a connection that has ended. */
    public void forget(long connection) {
        partials.keySet().stream()
                .filter(source -> source.connection == connection)
                .toList()
                .forEach(this::drop);
    }

    private Message joined(Partial partial) {
        ByteWriter whole = partial.bytes <= MAX_SCRATCH_BYTES ? scratch.clear() : new ByteWriter(partial.bytes);
        partial.parts.forEach(part -> whole.raw(part.array(), 0, part.size()));
        partial.parts.clear();
        Message message = MessageCodec.decode(new ByteReader(whole.array(), 0, whole.size()));
        if (message instanceof Message.Fragment) {
            throw new MalformedException("a fragment within a fragment");
        }
        return message;
    }

    private void drop(Source source) {
        Partial dropped = partials.remove(source);
        bytes -= dropped == null ? 0 : dropped.bytes;
    }

    /** The size of the unfinished messages. */
    public long bytes() {
        return bytes;
    }
}
