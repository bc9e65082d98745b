package dev.gramme.transport.frame;

import dev.gramme.model.encoding.WideBase64;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Base64;

/** Converts the body of a frame to base64 and back, without allocating an array of its size. */
enum FrameText {
    /** The JDK's codec, which uses vector instructions on the JVM. It fills only whole arrays, so it gets blocks. */
    JDK {
        @Override
        void encode(byte[] bytes, int length, ByteBuf out) {
            int from = 0;
            if (length > BLOCK_BYTES) {
                byte[] block = new byte[BLOCK_BYTES];
                byte[] text = new byte[BLOCK_CHARS];
                for (; length - from > BLOCK_BYTES; from += BLOCK_BYTES) {
                    System.arraycopy(bytes, from, block, 0, BLOCK_BYTES);
                    out.writeBytes(text, 0, Base64.getEncoder().encode(block, text));
                }
            }
            out.writeBytes(Base64.getEncoder().encode(ByteBuffer.wrap(bytes, from, length - from)));
        }

        @Override
        ByteBuffer decodeInPlace(byte[] frame, int start, int end) {
            ByteBuffer in = ByteBuffer.wrap(frame, start, end - start);
            ByteBuffer out = ByteBuffer.wrap(frame);
            if (in.remaining() > BLOCK_CHARS) {
                byte[] block = new byte[BLOCK_BYTES];
                byte[] text = new byte[BLOCK_CHARS];
                while (in.remaining() > BLOCK_CHARS) {
                    in.get(text);
                    if (Base64.getDecoder().decode(text, block) != BLOCK_BYTES) {
                        throw new IllegalArgumentException("padding before the end");
                    }
                    out.put(block);
                }
            }
            return out.put(Base64.getDecoder().decode(in)).flip();
        }
    },

    /** Faster in a native executable. */
    WIDE {
        @Override
        void encode(byte[] bytes, int length, ByteBuf out) {
            byte[] text = new byte[Math.min(BLOCK_CHARS, charsFor(length))];
            for (int from = 0; from < length; from += BLOCK_BYTES) {
                out.writeBytes(text, 0, WideBase64.encode(bytes, from, Math.min(length, from + BLOCK_BYTES), text));
            }
        }

        @Override
        ByteBuffer decodeInPlace(byte[] frame, int start, int end) {
            return WideBase64.decodeInPlace(frame, start, end);
        }
    };

    static final int BLOCK_CHARS = 4 << 10;
    static final int BLOCK_BYTES = BLOCK_CHARS / 4 * 3;

    static FrameText fastest() {
        return System.getProperty("org.graalvm.nativeimage.imagecode") == null ? JDK : WIDE;
    }

    static int charsFor(int bytes) {
        return 4 * Math.ceilDiv(bytes, 3);
    }

    /** Appends the first {@code length} bytes to {@code out}. */
    abstract void encode(byte[] bytes, int length, ByteBuf out);

    /**
     * Decodes a range of the array into its beginning.
     *
     * @throws IllegalArgumentException if the range is not base64
     */
    abstract ByteBuffer decodeInPlace(byte[] frame, int start, int end);
}
