package dev.gramme.transport.frame;

import dev.gramme.model.encoding.WideBase64;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Base64;

/** Converts the body of a frame to base64 and back, without allocating an array of its size. */
enum FrameText {
    /**
     * The JDK's codec, which uses vector instructions on the JVM. It fills only whole arrays, so it gets blocks, and
     * {@link #WIDE} takes what is left.
     */
    JDK {
        @Override
        void encode(byte[] bytes, int start, int end, ByteBuf out) {
            Block block = BLOCK.get();
            int from = start;
            for (; end - from > BLOCK_BYTES; from += BLOCK_BYTES) {
                System.arraycopy(bytes, from, block.bytes, 0, BLOCK_BYTES);
                out.writeBytes(block.text, 0, Base64.getEncoder().encode(block.bytes, block.text));
            }
            WIDE.encode(bytes, from, end, out);
        }

        @Override
        ByteBuffer decodeInPlace(byte[] frame, int start, int end) {
            Block block = BLOCK.get();
            int from = start;
            int to = 0;
            for (; end - from > BLOCK_CHARS; from += BLOCK_CHARS, to += BLOCK_BYTES) {
                System.arraycopy(frame, from, block.text, 0, BLOCK_CHARS);
                if (Base64.getDecoder().decode(block.text, block.bytes) != BLOCK_BYTES) {
                    throw new IllegalArgumentException("padding before the end");
                }
                System.arraycopy(block.bytes, 0, frame, to, BLOCK_BYTES);
            }
            return WideBase64.decodeInPlace(frame, from, end, to);
        }
    },

    /** Faster in a native executable. */
    WIDE {
        @Override
        void encode(byte[] bytes, int start, int end, ByteBuf out) {
            byte[] text = BLOCK.get().text;
            for (int from = start; from < end; from += BLOCK_BYTES) {
                out.writeBytes(text, 0, WideBase64.encode(bytes, from, Math.min(end, from + BLOCK_BYTES), text));
            }
        }

        @Override
        ByteBuffer decodeInPlace(byte[] frame, int start, int end) {
            return WideBase64.decodeInPlace(frame, start, end, 0);
        }
    };

    static final int BLOCK_CHARS = 4 << 10;
    static final int BLOCK_BYTES = BLOCK_CHARS / 4 * 3;

    private static final ThreadLocal<Block> BLOCK = ThreadLocal.withInitial(Block::new);

    /** Scratch space that holds nothing from one call to the next. */
    private static final class Block {
        final byte[] bytes = new byte[BLOCK_BYTES];
        final byte[] text = new byte[BLOCK_CHARS];
    }

    static FrameText fastest() {
        return System.getProperty("org.graalvm.nativeimage.imagecode") == null ? JDK : WIDE;
    }

    static int charsFor(int bytes) {
        return 4 * Math.ceilDiv(bytes, 3);
    }

    /** Appends a range of the bytes to {@code out}. */
    abstract void encode(byte[] bytes, int start, int end, ByteBuf out);

    /**
     * Decodes a range of the array into its beginning.
     *
     * @throws IllegalArgumentException if the range is not base64
     */
    abstract ByteBuffer decodeInPlace(byte[] frame, int start, int end);
}
