package dev.gramme.storage.log;

import dev.gramme.model.encoding.Slices;
import java.nio.ByteBuffer;

/**
 * Assembles the next frame of the commit log. Call {@link #begin}, {@link #add}, and then one of the {@code seal}
 * methods. The buffer leaves room in front for the header of a segment, so that a new segment's first write includes
 * it. It grows with the frame.
 */
final class FrameBuffer {
    private ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 18);

    void begin() {
        buffer.clear();
        buffer.position(LogFormat.HEADER_BYTES + LogFormat.FRAME_HEADER_BYTES);
    }

    /** Adds encoded mutations to the frame. */
    void add(Slices mutations) {
        int length = mutations.size();
        if (buffer.remaining() < length) {
            ByteBuffer larger = ByteBuffer.allocateDirect(Math.max(buffer.capacity() * 2, buffer.position() + length));
            larger.put(buffer.flip());
            buffer = larger;
        }
        mutations.writeTo(buffer);
    }

    /** The frame's size, with its header. */
    int frameBytes() {
        return buffer.position() - LogFormat.HEADER_BYTES;
    }

    /**
     * Completes the frame.
     *
     * @param salt the segment's secret number, by which recovery recognizes its frames
     * @param frame the frame's sequence number
     * @param fsynced the last frame of the segment that is known to be fsynced; 0 if none is. By this, recovery tells a
     *     damaged frame from a torn write
     * @return what to write
     */
    ByteBuffer seal(long salt, long frame, long fsynced) {
        LogFormat.sealFrame(buffer, LogFormat.HEADER_BYTES, salt, frame, fsynced);
        return buffer.flip().position(LogFormat.HEADER_BYTES);
    }

    /** Completes the frame as the first one of a segment, and returns it behind the segment's header. */
    ByteBuffer sealFirst(long segment, long salt, long frame) {
        ByteBuffer sealed = seal(salt, frame, /* fsynced= */ 0).position(0);
        LogFormat.putHeader(sealed, segment, salt, frame);
        return sealed.position(0);
    }
}
