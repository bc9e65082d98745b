package dev.gramme.transport;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;

/**
 * Lets a {@link Batch} of received messages cross the local Vert.x event bus, which requires a codec for every custom
 * type. The batch is passed as an object and never leaves the process, so nothing is encoded.
 */
final class LocalBatchCodec implements MessageCodec<Batch, Batch> {
    @Override
    public void encodeToWire(Buffer buffer, Batch batch) {
        throw new UnsupportedOperationException("a batch crosses the local event bus only");
    }

    @Override
    public Batch decodeFromWire(int position, Buffer buffer) {
        throw new UnsupportedOperationException("a batch crosses the local event bus only");
    }

    @Override
    public Batch transform(Batch batch) {
        return batch;
    }

    @Override
    public String name() {
        return "gramme.batch";
    }

    @Override
    public byte systemCodecID() {
        return -1;
    }
}
