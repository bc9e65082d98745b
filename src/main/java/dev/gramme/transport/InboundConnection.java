package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.NetSocketInternal;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the frames on one connection before they reach the bridge. The parser of the bridge has no limits, so this
 * class closes a connection in three cases:
 *
 * <ul>
 *   <li>A client announces a frame that is too long. The bridge would buffer up to two gigabytes; here nothing of it is
 *       kept.
 *   <li>A frame is not valid JSON. The bridge would only log that. This class notices it by counting: a frame that went
 *       in completely was not parsed.
 *   <li>A client sends more and more requests and does not read the answers.
 * </ul>
 *
 * <p>Event loop only.
 */
final class InboundConnection extends ChannelInboundHandlerAdapter {
    /** The shortest JSON object is <code>{}</code>. */
    private static final int MIN_FRAME_BYTES = 2;
    /** The first two bytes of a TLS handshake. As the length of a frame they would be far too much. */
    private static final int START_OF_TLS = 0x1603;

    private final NetSocket socket;
    private final int maxFrameBytes;
    private final Predicate<String> onRefusal;
    private final BodyDecoder bodyDecoder = new BodyDecoder();
    private final PerSecondLimit notices = new PerSecondLimit(1, System::nanoTime);
    private boolean plain;
    private @Nullable NodeId lastSender;
    private int headerBytes;
    private int length;
    private int remainingBytes;
    private long framesIn;
    private long framesParsed;
    private boolean refused;

    /**
     * @param onRefusal called once with the reason when the connection is cut; returns whether the other side may be
     *     told the reason
     */
    InboundConnection(NetSocket socket, int maxFrameBytes, Predicate<String> onRefusal) {
        this.socket = socket;
        this.maxFrameBytes = maxFrameBytes;
        this.onRefusal = onRefusal;
    }

    /** Installs this check, and the {@link BodyDecoder} behind it. Call it before the bridge sees the first byte. */
    void guard() {
        ChannelHandlerContext bridge = ((NetSocketInternal) socket).channelHandlerContext();
        var frames = new LengthFieldBasedFrameDecoder(Integer.MAX_VALUE, 0, BridgeFrames.HEADER_BYTES);
        bridge.pipeline()
                .addBefore(bridge.name(), "gramme-guard", this)
                .addBefore(bridge.name(), "gramme-frames", frames)
                .addBefore(bridge.name(), "gramme-bodies", bodyDecoder);
    }

    /** The decoded body of the frame that the bridge has just parsed; null if it is in the frame. */
    @Nullable
    ByteBuffer body() {
        return bodyDecoder.body();
    }

    /** Notes that the bridge has parsed one more frame. */
    void parsed() {
        framesParsed++;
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

    /** Notes that the connection does not use TLS. */
    void setPlain() {
        plain = true;
    }

    boolean isPlain() {
        return plain;
    }

    /** Notes the sender of the last batch. */
    void setLastSender(NodeId sender) {
        lastSender = sender;
    }

    boolean isFrom(NodeId sender) {
        return sender.equals(lastSender) && !refused;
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
        if (!refused && !socket.writeQueueFull() && notices.tryAcquire()) {
            socket.write(BridgeFrames.notice(notice));
        }
    }

    boolean refused() {
        return refused;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        String fault = !refused && read instanceof ByteBuf bytes ? findFault(bytes) : null;
        if (fault != null) {
            refuse(fault);
        }
        if (refused) {
            ReferenceCountUtil.release(read);
            return;
        }
        context.fireChannelRead(read);
        if (framesParsed < framesIn) {
            refuse("a frame that is not a JSON object of the event-bus bridge");
        } else if (socket.writeQueueFull()) {
            refuse("many frames without reading the answers");
        }
    }

    private @Nullable String findFault(ByteBuf bytes) {
        int at = bytes.readerIndex();
        int end = bytes.writerIndex();
        while (at < end) {
            if (remainingBytes > 0) {
                int step = Math.min(remainingBytes, end - at);
                at += step;
                remainingBytes -= step;
                framesIn += remainingBytes == 0 ? 1 : 0;
                continue;
            }
            length = length << 8 | bytes.getByte(at++) & 0xFF;
            if (++headerBytes == BridgeFrames.HEADER_BYTES) {
                if (length >>> 16 == START_OF_TLS) {
                    return "the beginning of TLS, and this node has no certificate: start it with --tls";
                }
                if (length < MIN_FRAME_BYTES || length > maxFrameBytes) {
                    return "a frame of " + Integer.toUnsignedString(length) + " bytes announced, but "
                            + MIN_FRAME_BYTES + " to " + maxFrameBytes
                            + " are allowed: this port uses the protocol of the Vert.x event-bus bridge";
                }
                remainingBytes = length;
                headerBytes = 0;
                length = 0;
            }
        }
        return null;
    }
}
