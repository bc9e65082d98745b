package dev.gramme.protocol.erasure;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;

/**
 * The result of erasures that a node saves. Times are wall-clock milliseconds.
 *
 * @param millis everything that was deleted before this time is erased on all nodes; 0 if nothing is known to be
 * @param roundMillis when the last finished round began; 0 if another one is needed
 * @param startedMillis when this node first had a confirmed time and a cluster that can erase; 0 before that. Without a
 *     watermark, the deadline counts from then
 * @param isInherited whether the directory was empty, and has yet to take over the other nodes' watermark, as it takes
 *     over their data
 */
public record Watermark(long millis, long roundMillis, long startedMillis, boolean isInherited) {
    /** For a directory without a saved watermark. */
    public static Watermark first(boolean isDirectoryEmpty) {
        return new Watermark(0, 0, 0, isDirectoryEmpty);
    }

    public byte[] encode() {
        return new ByteWriter(32)
                .int64(millis)
                .int64(roundMillis)
                .int64(startedMillis)
                .flag(isInherited)
                .toBytes()
                .array();
    }

    public static Watermark decode(byte[] bytes) {
        ByteReader in = new ByteReader(Bytes.of(bytes));
        return new Watermark(
                in.int64("a watermark"), in.int64("a round"), in.int64("a start"), in.flag("whether it is inherited"));
    }

    Watermark at(long otherMillis, long otherRoundMillis) {
        return new Watermark(otherMillis, otherRoundMillis, startedMillis, /* isInherited= */ false);
    }

    /** Returns the watermark without the results that are dated after this time. */
    Watermark notAfter(long latestMillis) {
        return new Watermark(
                millis > latestMillis ? 0 : millis,
                roundMillis > latestMillis ? 0 : roundMillis,
                Math.min(startedMillis, latestMillis),
                isInherited);
    }
}
