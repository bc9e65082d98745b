package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import dev.gramme.rate.TokenBucket;
import dev.gramme.transport.frame.BridgeFrames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateHandler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.NetSocketInternal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Guards one connection to this node's bridge. It splits the bytes into frames, and checks them before they reach the
 * bridge. The parser of the bridge has no limits, so this class closes a connection in three cases:
 *
 * <ul>
 *   <li>A client announces a frame that is too long. The bridge would buffer up to two gigabytes; here nothing of it is
 *       kept.
 *   <li>A frame is not valid JSON, has no address, or is of an unknown type. The bridge would log all of it.
 *   <li>A client sends more and more requests and does not read the answers.
 * </ul>
 *
 * <p>It also decodes the body of each frame that a node sends ({@link dev.gramme.transport.frame.BridgeFrames#send}),
 * and passes the frame on without it, because the bridge's JSON parser would copy a long body four times. Event loop
 * only.
 */
final class InboundConnection extends ByteToMessageDecoder {
    /** The shortest JSON object is <code>{}</code>. */
    private static final int MIN_FRAME_BYTES = 2;
    /** The first two bytes of a TLS handshake. As the length of a frame they would be far too much. */
    private static final int START_OF_TLS = 0x1603;

    private static final int MAX_SCRATCH_BYTES = 256 << 10;

    private final long number = ThreadLocalRandom.current().nextLong();
    private final NetSocket socket;
    private final byte[] sendWithoutBody;
    private final int maxFrameBytes;
    private final Predicate<String> onRefusal;
    private final TransportCounts counts;
    private final TokenBucket notices = new TokenBucket(1, System.nanoTime());
    private boolean plain;
    private boolean isProbe;
    private @Nullable NodeId lastSender;
    private byte[] scratch = new byte[4 << 10];
    private @Nullable ByteBuffer body;
    private boolean refused;

    /**
     * @param localAddress the event-bus address to which the frames of nodes are passed on
     * @param onRefusal called once with the reason when the connection is cut; returns whether the other side may be
     *     told the reason
     */
    InboundConnection(
            NetSocket socket,
            String localAddress,
            int maxFrameBytes,
            TransportCounts counts,
            Predicate<String> onRefusal) {
        this.sendWithoutBody = BridgeFrames.sendWithoutBody(localAddress);
        this.counts = counts;
        this.socket = socket;
        this.maxFrameBytes = maxFrameBytes;
        this.onRefusal = onRefusal;
    }

    /** Installs this handler. Call it before the bridge sees the first byte. */
    void guard() {
        ChannelHandlerContext bridge = ((NetSocketInternal) socket).channelHandlerContext();
        bridge.pipeline().addBefore(bridge.name(), "gramme-guard", this);
    }

    /** The decoded body of the current frame, valid until the next one; null if it is in the frame. */
    @Nullable
    ByteBuffer body() {
        return body;
    }

    /** Tells the other side the reason and closes the connection. Data that arrives afterwards is dropped. */
    void refuse(String why) {
        if (refused) {
            return;
        }
        refused = true;
        boolean sendNotice = onRefusal.test(why);
        if (!sendNotice || socket.writeQueueFull()) {
            ((NetSocketInternal) socket).channelHandlerContext().close();
        } else {
            socket.end(BridgeFrames.error(why));
        }
    }

    /**
     * Refuses a frame that can't be read. If a node has sent valid batches over this connection, it has the right key
     * and speaks the protocol, so the bytes have changed on their way.
     */
    void refuseUnreadable(String why) {
        if (lastSender != null && !refused) {
            counts.damagedFrames.add(lastSender, System.nanoTime());
            refuse(DamagedFrames.REASON + ", after valid ones on the same connection");
        } else {
            refuse(why);
        }
    }

    /** With TLS, damage shows before there is a frame. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (ConnectionFailure.isDamage(failure)) {
            refuseUnreadable(DamagedFrames.REASON);
        } else if (refused || isProbe) {
            // The rest of a damaged stream is garbage, and a probe may hang up at any time. Neither is an error here.
            context.close();
        } else {
            context.fireExceptionCaught(failure);
        }
    }

    /** Notes that the connection does not use TLS. */
    void setPlain() {
        plain = true;
    }

    boolean isPlain() {
        return plain;
    }

    /** Tells this connection from the sender's others. */
    long number() {
        return number;
    }

    /** Replaces the server's idle timeout for this connection. */
    void allowSilence(long millis) {
        ChannelPipeline pipeline =
                ((NetSocketInternal) socket).channelHandlerContext().pipeline();
        pipeline.replace(IdleStateHandler.class, "idle", new IdleStateHandler(millis, 0, 0, TimeUnit.MILLISECONDS));
    }

    boolean hasSender() {
        return lastSender != null;
    }

    /** Notes the sender of the last batch, and whether that was a {@link LinkProbe}. */
    void setLastSender(NodeId sender, boolean isProbe) {
        lastSender = sender;
        this.isProbe = isProbe;
    }

    boolean isFrom(NodeId sender) {
        return sender.equals(lastSender) && !refused && !isProbe;
    }

    /**
     * Sends a frame back over this connection.
     *
     * @return false if the other side reads too slowly
     */
    boolean answer(Buffer frame) {
        if (socket.writeQueueFull()) {
            return false;
        }
        socket.write(frame);
        return true;
    }

    /** Tells the other side that messages were skipped, at most once a second. */
    void sendNotice(String notice) {
        if (!refused && !socket.writeQueueFull() && notices.tryTake(System.nanoTime())) {
            socket.write(BridgeFrames.notice(notice));
        }
    }

    boolean refused() {
        return refused;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (refused) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < BridgeFrames.HEADER_BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (length >>> 16 == START_OF_TLS) {
            refuse("the beginning of TLS, and this node has no certificate: start it with --tls");
        } else if (length < MIN_FRAME_BYTES || length > maxFrameBytes) {
            refuseUnreadable(
                    "a frame of " + Integer.toUnsignedString(length) + " bytes announced, but " + MIN_FRAME_BYTES
                            + " to " + maxFrameBytes
                            + " are allowed: this port uses the protocol of the Vert.x event-bus bridge");
        } else if (in.readableBytes() >= BridgeFrames.HEADER_BYTES + length) {
            pass(context, in.readSlice(BridgeFrames.HEADER_BYTES + length));
        }
    }

    /** Hands a frame to the bridge, which handles it before this returns. */
    private void pass(ChannelHandlerContext context, ByteBuf frame) {
        body = decodeBody(frame);
        String fault = body == null ? BridgeFrames.faultOf(frame) : null;
        if (fault != null) {
            refuseUnreadable(fault);
            return;
        }
        context.fireChannelRead(body == null ? frame.retain() : Unpooled.wrappedBuffer(sendWithoutBody));
        body = null;
        if (socket.writeQueueFull()) {
            refuse("many frames without reading the answers");
        }
    }

    /**
     * Returns null if the frame is not a well-formed send, for example a ping. The bridge then gets the whole frame.
     */
    private @Nullable ByteBuffer decodeBody(ByteBuf frame) {
        int length = frame.readableBytes();
        byte[] text = length <= scratch.length ? scratch : new byte[Math.max(length, 2 * scratch.length)];
        scratch = text.length <= MAX_SCRATCH_BYTES ? text : scratch;
        frame.getBytes(frame.readerIndex(), text, 0, length);
        if (!BridgeFrames.isSend(text, length)) {
            return null;
        }
        try {
            return BridgeFrames.decodeSend(text, length);
        } catch (IllegalArgumentException notBase64) {
            return null; // The bridge's hook refuses the frame, and says why.
        }
    }
}
