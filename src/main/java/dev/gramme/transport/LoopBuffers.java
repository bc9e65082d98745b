package dev.gramme.transport;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.NetSocketInternal;

/**
 * Allocates the buffers for the connections of one event loop. A small frame is usually released before the next one is
 * read or written, so a single buffer serves them all, and stays in the CPU's cache. Netty's pool, whose bookkeeping
 * costs more than such a frame, serves the rest.
 */
final class LoopBuffers extends AbstractByteBufAllocator {
    static final int REUSED_BYTES = 16 << 10;

    private final EventExecutor thread;

    /** This class keeps one reference, so the buffer is free while there is no other. */
    private final ByteBuf reused = Unpooled.directBuffer(REUSED_BYTES);

    LoopBuffers(EventExecutor thread) {
        super(/* preferDirect= */ true);
        this.thread = thread;
    }

    /** Makes a connection of this loop use these buffers. */
    void serve(NetSocket socket) {
        ((NetSocketInternal) socket).channelHandlerContext().channel().config().setAllocator(this);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialBytes, int maxBytes) {
        if (initialBytes > REUSED_BYTES
                || maxBytes < Integer.MAX_VALUE
                || !thread.inEventLoop()
                || reused.refCnt() > 1) {
            return PooledByteBufAllocator.DEFAULT.directBuffer(initialBytes, maxBytes);
        }
        return reused.clear().retain();
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialBytes, int maxBytes) {
        return PooledByteBufAllocator.DEFAULT.heapBuffer(initialBytes, maxBytes);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
