package dev.gramme.protocol.codec;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.List;

/**
 * Encodes the messages about one shard. They all have the same message type. Each consists of the shard (bucket, id of
 * the stream, number), one byte for its kind, and the fields of that kind, which {@link ShardMessage} describes.
 * {@link #read} must mirror {@link #write}.
 */
final class ShardCodec {
    private static final int CHANGED = 0;
    private static final int WATCH = 1;
    private static final int PUBLISHED = 2;
    private static final int FLUSH = 3;
    private static final int FLUSHED = 4;
    private static final int PACE = 5;
    private static final int FLUSH_HINTS = 6;
    private static final int FLUSH_REPAIRS = 7;
    private static final int CHANGED_SINCE = 8;

    private ShardCodec() {}

    static void write(ByteWriter out, ShardMessage message) {
        Shard shard = message.shard();
        out.text(shard.bucket()).int64(shard.stream()).count(shard.number());
        switch (message) {
            case ShardMessage.Changed changed
            when changed.sinceMillis() > 0 ->
                FieldCodec.writeKeys(out.u8(CHANGED_SINCE).varint(changed.id()), changed.keys())
                        .varint(changed.sinceMillis());
            case ShardMessage.Changed changed ->
                FieldCodec.writeKeys(out.u8(CHANGED).varint(changed.id()), changed.keys());
            case ShardMessage.Watch watch -> out.u8(WATCH).varint(watch.page());
            case ShardMessage.Published published -> out.u8(PUBLISHED);
            case ShardMessage.Pace pace -> out.u8(PACE).count(pace.published()).count(pace.millis());
            case ShardMessage.Flush flush -> writeFlush(out, flush);
            case ShardMessage.Flushed flushed ->
                out.u8(FLUSHED)
                        .int64(flushed.id())
                        .count(flushed.loop())
                        .count(flushed.loops())
                        .flag(flushed.isComplete());
        }
    }

    private static void writeFlush(ByteWriter out, ShardMessage.Flush flush) {
        int kind = switch (flush.stage()) {
            case NOTICES -> FLUSH;
            case HINTS -> FLUSH_HINTS;
            case REPAIRS -> FLUSH_REPAIRS;
        };
        out.u8(kind).int64(flush.id()).varint(flush.ring());
        if (kind != FLUSH) {
            out.list(flush.absent(), node -> FieldCodec.writeNode(out, node));
        }
    }

    private static ShardMessage.Flush readFinalFlush(ByteReader in, Shard shard, ShardMessage.Flush.Stage stage) {
        return new ShardMessage.Flush(
                in.int64("an id"),
                shard,
                in.varint("a ring"),
                stage,
                in.list("absent members", 2, () -> FieldCodec.readNode(in)));
    }

    static int sizeHint(ShardMessage message) {
        List<Key> keys = message instanceof ShardMessage.Changed changed ? changed.keys() : List.of();
        return 96
                + keys.stream()
                        .mapToInt(key -> 8 + key.bucket().length() + key.sizeBytes())
                        .sum();
    }

    static ShardMessage read(ByteReader in) {
        Shard shard = new Shard(in.text("bucket"), in.int64("a stream"), in.count("a shard", ChangeStream.MAX_SHARDS));
        return switch (in.count("the kind of a message about a shard", CHANGED_SINCE)) {
            case CHANGED_SINCE ->
                new ShardMessage.Changed(FieldCodec.readId(in), shard, FieldCodec.readKeys(in), in.varint("a time"));
            case CHANGED -> new ShardMessage.Changed(FieldCodec.readId(in), shard, FieldCodec.readKeys(in));
            case WATCH -> new ShardMessage.Watch(shard, in.varint("a page"));
            case FLUSH -> new ShardMessage.Flush(in.int64("an id"), shard, in.varint("a ring"));
            case FLUSH_HINTS -> readFinalFlush(in, shard, ShardMessage.Flush.Stage.HINTS);
            case FLUSH_REPAIRS -> readFinalFlush(in, shard, ShardMessage.Flush.Stage.REPAIRS);
            case FLUSHED ->
                new ShardMessage.Flushed(
                        in.int64("an id"),
                        shard,
                        in.count("a loop", Integer.MAX_VALUE),
                        in.count("loops", Integer.MAX_VALUE),
                        in.flag("complete"));
            case PACE ->
                new ShardMessage.Pace(
                        shard, in.count("changes", Integer.MAX_VALUE), in.count("a duration", Integer.MAX_VALUE));
            // Only PUBLISHED is left, because count() refuses any higher kind.
            default -> new ShardMessage.Published(shard);
        };
    }
}
