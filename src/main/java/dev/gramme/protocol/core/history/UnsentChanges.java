package dev.gramme.protocol.core.history;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one strong key that have not been published to its bucket's history yet. They are stored in the key's
 * own {@link Register}, so the owners agree on a write and on its event together, and neither can be lost without the
 * other.
 *
 * <p>The key's proposer decodes them into an instance of this class, {@linkplain #add adds} a change for each write,
 * and {@linkplain #encode encodes} them into the new state. The stream's publisher reads the {@linkplain #oldest
 * oldest} ones, appends them to the stream, and then has them {@linkplain #trim trimmed} from the key.
 *
 * <p>The encoding is the id of the stream, and then the changes, the oldest first. Each has only its old version,
 * because its new one is the old version of the next change, or else the key's present one.
 *
 * <p>After the end of the stream the id is negative, which also stops a proposer that has yet to hear of the end from
 * adding changes. The first write after the end is still added, under the id {@link #AFTER_END}: it is never published,
 * but has the new version of the last change.
 */
public final class UnsentChanges {
    /** A key takes no writes while its value and its unsent changes have this size, and no value may be larger. */
    public static final int MAX_BYTES = 4 << 20;

    /** Changes of this size nearly fill a page, which also has their new versions. */
    private static final Knob CROWDED_BYTES = new Knob("unsent changes of a crowded key", 384 << 10, 1 << 10);

    /** If a change stays unsent for longer, its stream has stalled, and waiting for it would be in vain. */
    private static final int STALLED_MILLIS = 5_000;

    /** A publisher that names no limit is shown changes until they have this size. */
    private static final int SHOWN_BYTES = 256 << 10;

    /** The id of the first change after the stream's end. It only holds the new version of the change before it. */
    private static final Dot AFTER_END = new Dot(1, 1);

    /**
     * The oldest unsent changes of a key.
     *
     * @param areAll whether no others follow
     * @param rest null if they are all, or if the read had no limit
     */
    public record Oldest(
            List<ValueChange> changes,
            boolean areAll,
            @Nullable Rest rest) {
        private static final int SOME = 0;
        private static final int ALL = 1;
        private static final int WITH_REST = 2;

        public Bytes encode() {
            ByteWriter out = new ByteWriter(256);
            if (rest == null) {
                out.count(areAll ? ALL : SOME);
            } else {
                CommandCodec.writeDot(out.count(WITH_REST).count(rest.nextBytes).count(rest.bytes), rest.newest);
            }
            changes.forEach(change -> change.write(out));
            return out.toBytes();
        }

        public static Oldest decode(Bytes bytes) {
            ByteReader in = new ByteReader(bytes);
            int kind = in.count("the kind of changes", WITH_REST);
            Rest rest = kind == WITH_REST
                    ? new Rest(
                            in.count("a size", Integer.MAX_VALUE),
                            in.count("a size", Integer.MAX_VALUE),
                            CommandCodec.readDot(in))
                    : null;
            Oldest oldest = new Oldest(new ArrayList<>(), kind == ALL, rest);
            while (in.remaining() > 0) {
                oldest.changes.add(ValueChange.read(in));
            }
            return oldest;
        }
    }

    /**
     * The changes that a read had no room for.
     *
     * @param nextBytes the size of the first one
     * @param bytes the size of all
     * @param newest the id of the last one
     */
    public record Rest(int nextBytes, int bytes, Dot newest) {}

    /** The id of the bucket's history; 0 if it has none. */
    private final long stream;

    /** Whether the history was turned off, according to the bucket or to the stored state. */
    private final boolean hasEnded;

    /** The encoded changes, without the stream's id. */
    private ByteWriter changes = new ByteWriter(0);

    /**
     * Reads the changes in {@code state}. Those of a stream that is no longer {@linkplain #isWanted wanted} are
     * dropped. If the state names a newer stream than {@code bucket} does, this node is behind, and continues that
     * stream.
     */
    public UnsentChanges(VersionSet state, BucketProperties bucket) {
        long stored = streamOf(state);
        stream = Math.max(historyOf(bucket), isWanted(stored, bucket) ? stored : 0);
        hasEnded = stream != 0 && (bucket.hasEnded(stream) || signedStreamOf(state) == -stream);
        if (stream != 0 && stream == stored) {
            Bytes encoded = Register.of(state).changes();
            changes.raw(encoded.array(), Long.BYTES, encoded.size() - Long.BYTES);
        }
    }

    /**
     * Whether a stream may still publish changes: it is running, or it has ended and is still the bucket's latest. A
     * bucket's next stream begins only after the last page.
     */
    public static boolean isWanted(long stream, BucketProperties bucket) {
        return !bucket.hasEnded(stream)
                || (bucket.latestStream() instanceof ChangeStream latest && latest.id() == stream);
    }

    /** Returns the id of the bucket's history; 0 if it has none. */
    public static long historyOf(BucketProperties bucket) {
        ChangeStream stream = bucket.stream();
        return stream != null && stream.isHistory() ? stream.id() : 0;
    }

    /** Returns the id of the history for which the state was proposed; 0 if there was none. */
    public static long streamOf(VersionSet state) {
        return Math.abs(signedStreamOf(state));
    }

    private static long signedStreamOf(VersionSet state) {
        Bytes encoded = Register.of(state).changes();
        return encoded.size() < Long.BYTES ? 0 : new ByteReader(encoded).int64("a stream");
    }

    public static boolean areIn(VersionSet state) {
        return Register.of(state).changes().size() > Long.BYTES;
    }

    /**
     * Whether the next change must be {@linkplain #add added}. That is so while the stream runs, and once more after
     * its end if changes are still unsent.
     */
    public boolean areKept() {
        if (!hasEnded) {
            return stream != 0;
        }
        ValueChange last = null;
        for (ByteReader in = reader(); in.remaining() > 0; ) {
            last = ValueChange.readWithoutAfter(in);
        }
        return isPublishable(last);
    }

    private static boolean isPublishable(@Nullable ValueChange change) {
        return change != null && !change.id().equals(AFTER_END);
    }

    /**
     * Whether so many changes have piled up that a write should wait until the publisher has trimmed some. False if the
     * oldest one is so old that the stream has stalled.
     *
     * @param current the key's present version
     */
    public boolean isCrowded(Version current, long wallMillis, Knobs knobs) {
        // The change may be dated by another node's clock. One far in the future must not hold writes up either.
        return (changes.size() >= knobs.of(CROWDED_BYTES) || isFull(current))
                && Math.abs(wallMillis - ValueChange.readWallMillis(reader())) < STALLED_MILLIS;
    }

    /**
     * Whether the key takes no writes until a trim. Without unsent changes it always does, since no trim would come.
     */
    public boolean isFull(Version current) {
        return changes.size() > 0 && changes.size() + current.content().value().size() >= MAX_BYTES;
    }

    /**
     * Refuses a large value while the history runs. After its end, the limit holds only until the last changes are
     * trimmed, since those still travel with the value.
     *
     * @throws RefusedChangeException if a message could not hold this value together with the unsent changes
     */
    public void checkSize(Content content) {
        if ((hasEnded ? changes.size() > 0 : stream != 0) && content.value().size() > MAX_BYTES) {
            throw new RefusedChangeException("a value of a bucket with a history has at most 4 MiB");
        }
    }

    public void add(ValueChange change) {
        ValueChange added = hasEnded
                ? new ValueChange(
                        AFTER_END, /* wallMillis= */ 0, /* isExpiry= */ false, change.before(), change.after())
                : change;
        added.writeWithoutAfter(changes);
    }

    /** Removes this change and all before it. Does nothing if it is gone already, so a late duplicate does no harm. */
    public void trim(Dot last) {
        for (ByteReader in = reader(); in.remaining() > 0; ) {
            if (ValueChange.readWithoutAfter(in).id().equals(last)) {
                changes = new ByteWriter(in.remaining()).raw(changes.array(), in.position(), in.remaining());
                // If only the AFTER_END change is left, it has served its purpose.
                if (hasEnded && in.remaining() > 0 && !isPublishable(ValueChange.readWithoutAfter(in))) {
                    changes = new ByteWriter(0);
                }
                return;
            }
        }
    }

    /**
     * Returns the oldest changes, each with its new version.
     *
     * @param current the key's present version
     * @param maxBytes the most bytes of changes, even if that leaves none; 0 for a publisher that names no limit, which
     *     is shown about {@link #SHOWN_BYTES}
     */
    public Oldest oldest(Version current, int maxBytes) {
        List<ValueChange> all = publishable(current);
        int count = 0;
        long bytes = 0;
        while (count < all.size()
                && (maxBytes == 0 ? bytes < SHOWN_BYTES : bytes + all.get(count).sizeBytes() <= maxBytes)) {
            bytes += all.get(count++).sizeBytes();
        }
        List<ValueChange> others = all.subList(count, all.size());
        Rest rest = maxBytes == 0 || others.isEmpty()
                ? null
                : new Rest(
                        others.getFirst().sizeBytes(),
                        others.stream().mapToInt(ValueChange::sizeBytes).sum(),
                        others.getLast().id());
        return new Oldest(List.copyOf(all.subList(0, count)), others.isEmpty(), rest);
    }

    private List<ValueChange> publishable(Version current) {
        List<ValueChange> all = new ArrayList<>();
        ByteReader in = reader();
        ValueChange next = in.remaining() == 0 ? null : ValueChange.readWithoutAfter(in);
        while (next != null && isPublishable(next)) {
            ValueChange change = next;
            next = in.remaining() == 0 ? null : ValueChange.readWithoutAfter(in);
            all.add(change.leadingTo(next == null ? current : next.before()));
        }
        return all;
    }

    private ByteReader reader() {
        return new ByteReader(changes.array(), 0, changes.size());
    }

    public Bytes encode() {
        return stream == 0
                ? Bytes.EMPTY
                : new ByteWriter(Long.BYTES + changes.size())
                        .int64(hasEnded ? -stream : stream)
                        .raw(changes.array(), 0, changes.size())
                        .toBytes();
    }
}
