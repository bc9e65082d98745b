package dev.gramme.transport.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.version.Bytes;
import dev.gramme.testing.Allocations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FrameTextTest {
    @ParameterizedTest
    @CsvSource({"JDK, 1200", "JDK, 20000", "WIDE, 1200", "WIDE, 20000"})
    void no_part_of_a_frame_is_copied_to_a_new_array(FrameText codec, int length) {
        byte[] batch = new byte[length];
        ByteBuf frame = Unpooled.buffer(FrameText.charsFor(length));

        long allocated = Allocations.leastBytesOf(() -> {
            codec.encode(batch, 0, length, frame.clear());
            codec.decodeInPlace(frame.array(), 0, frame.writerIndex());
        });

        assertThat(allocated).isLessThan(1_000);
    }

    @ParameterizedTest
    @EnumSource
    void lengths_around_the_ends_of_blocks_are_plain_base64(FrameText codec) {
        byte[] bytes = new byte[4 * FrameText.BLOCK_BYTES];
        new Random(1).nextBytes(bytes);
        for (int end = 0; end < bytes.length; end += FrameText.BLOCK_BYTES) {
            for (int length = Math.max(0, end - 10); length < end + 10; length++) {
                ByteBuf frame = Unpooled.buffer().writeInt(0).skipBytes(4);
                codec.encode(bytes, 0, length, frame);

                assertEquals(FrameText.charsFor(length), frame.readableBytes());
                assertEquals(Base64.getEncoder().encode(ByteBuffer.wrap(bytes, 0, length)), frame.nioBuffer());
                assertEquals(
                        ByteBuffer.wrap(bytes, 0, length), codec.decodeInPlace(frame.array(), 4, frame.writerIndex()));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void padding_at_the_end_of_an_inner_block_is_refused(FrameText codec) {
        byte[] text =
                Bytes.utf8("A".repeat(FrameText.BLOCK_CHARS - 1) + "=AAAA").array();

        assertThrows(IllegalArgumentException.class, () -> codec.decodeInPlace(text, 0, text.length));
    }
}
