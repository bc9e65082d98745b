package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import org.junit.jupiter.api.Test;

class LoopBuffersTest {
    private final LoopBuffers buffers = new LoopBuffers(ImmediateEventExecutor.INSTANCE);

    @Test
    void small_frames_one_after_the_other_share_a_buffer() {
        ByteBuf first = buffers.directBuffer(100).writeLong(1);
        first.release();

        ByteBuf second = buffers.ioBuffer(LoopBuffers.REUSED_BYTES);

        assertSame(first, second);
        assertEquals(0, second.readableBytes());
    }

    @Test
    void a_frame_that_is_still_held_in_part_is_not_overwritten() {
        ByteBuf first = buffers.directBuffer(100).writeLong(1);
        ByteBuf part = first.retainedSlice();
        first.release();

        buffers.directBuffer(100).writeLong(2).release();

        assertEquals(1, part.readLong());
    }

    @Test
    void another_thread_does_not_get_the_shared_buffer() {
        LoopBuffers ofOtherThread = new LoopBuffers(GlobalEventExecutor.INSTANCE);
        ByteBuf first = ofOtherThread.directBuffer(100);
        ByteBuf second = ofOtherThread.directBuffer(100);

        assertNotSame(first, second);
        assertEquals(1, first.refCnt(), "the shared buffer has two references while it is in use");
        first.release();
        second.release();
    }
}
