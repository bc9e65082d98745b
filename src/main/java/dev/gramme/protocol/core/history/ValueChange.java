package dev.gramme.protocol.core.history;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.codec.StateCodec;

/**
 * One write to a strong key with its old and new version, as the bucket's history (its stream of all changes) shows
 * it. The key keeps it among its {@link UnsentChanges} until it is published.
 *
 * @param id names this change and no other. The id of the new version would not, because a write that only extends the
 *     expiry keeps it
 * @param wallMillis when the write was applied, by the clock of the node that applied it
 * @param isExpiry whether the store has deleted the value because it had expired. Readers of the stream are told, so
 *     that they can tell this from a client's delete
 * @param before a tombstone if the key had no value
 * @param after a tombstone if the value was deleted
 */
public record ValueChange(Dot id, long wallMillis, boolean isExpiry, Version before, Version after) {
    public void write(ByteWriter out) {
        writeWithoutAfter(out);
        StateCodec.write(out, Register.alone(after));
    }

    void writeWithoutAfter(ByteWriter out) {
        CommandCodec.writeDot(out, id).int64(wallMillis).flag(isExpiry);
        StateCodec.write(out, Register.alone(before));
    }

    public static ValueChange read(ByteReader in) {
        return readWithoutAfter(in).leadingTo(readVersion(in));
    }

    /**
     * Reads a change that was stored without its new version, which is the old version of the key's next change. Until
     * {@link #leadingTo} supplies it, {@code after} is the same as {@code before}.
     */
    static ValueChange readWithoutAfter(ByteReader in) {
        Dot id = CommandCodec.readDot(in);
        long wallMillis = in.int64("the time of a change");
        boolean isExpiry = in.flag("expiry");
        Version before = readVersion(in);
        return new ValueChange(id, wallMillis, isExpiry, before, before);
    }

    /** Reads a change only as far as its time. */
    static long readWallMillis(ByteReader in) {
        CommandCodec.readDot(in);
        return in.int64("the time of a change");
    }

    private static Version readVersion(ByteReader in) {
        return StateCodec.read(in).siblings().getFirst();
    }

    ValueChange leadingTo(Version next) {
        return new ValueChange(id, wallMillis, isExpiry, before, next);
    }

    /** Estimates the size of both versions, by which a publisher's read is limited to the memory that it has. */
    public int sizeBytes() {
        return StateCodec.sizeHint(before.content()) + StateCodec.sizeHint(after.content());
    }
}
