package dev.gramme.protocol.transaction;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.ContextCodec;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.codec.StateCodec;

/**
 * The stored form of a {@link PutOutcome} in a {@link TransactionStatus}. Statuses have no format number, and every
 * release reads them from replicas and backups. So this layout is frozen, however the outcomes in messages change.
 */
final class StoredOutcome {
    private static final int WRITTEN = 0;
    private static final int FAILED = 1;
    private static final int INDETERMINATE = 2;

    private static final Failure[] FAILURES = Failure.values();

    private StoredOutcome() {}

    static void write(ByteWriter out, PutOutcome outcome) {
        switch (outcome) {
            case PutOutcome.Written written -> writeWritten(out.u8(WRITTEN), written);
            // Some failures exist only within a node, and other releases would not know their ordinals.
            case PutOutcome.Failed failed ->
                out.u8(FAILED).u8(failed.failure().reported().ordinal()).text(failed.detail());
            case PutOutcome.Indeterminate unknown ->
                out.u8(INDETERMINATE)
                        .count(unknown.acks())
                        .count(unknown.needed())
                        .text(unknown.detail());
        }
    }

    static PutOutcome read(ByteReader in) {
        int kind = in.u8("kind of outcome");
        return switch (kind) {
            case WRITTEN -> readWritten(in);
            case FAILED -> new PutOutcome.Failed(FieldCodec.readConstant(in, "failure", FAILURES), in.text("detail"));
            case INDETERMINATE ->
                new PutOutcome.Indeterminate(
                        in.count("acks", Integer.MAX_VALUE),
                        in.count("acks needed", Integer.MAX_VALUE),
                        in.text("detail"));
            default -> throw in.malformed("unknown kind of outcome " + kind);
        };
    }

    private static void writeWritten(ByteWriter out, PutOutcome.Written written) {
        CommandCodec.writeDot(out, written.dot()).int64(written.time());
        ContextCodec.writeContext(out, written.context());
        FieldCodec.writeNode(out, written.coordinator());
        out.count(written.acks()).count(written.hints()).count(written.siblings());
        out.int64(written.expiresMillis());
        // The context's dots beyond its vector stand apart from it, as in the message from which this layout stems.
        ContextCodec.writeRanges(out, written.context());
        out.optional(written.returnedValue(), value -> StateCodec.writeContent(out, value));
    }

    private static PutOutcome readWritten(ByteReader in) {
        Dot dot = CommandCodec.readDot(in);
        long time = in.int64("time");
        CausalContext vector = ContextCodec.readContext(in);
        NodeId coordinator = FieldCodec.readNode(in);
        int acks = in.count("acks", Integer.MAX_VALUE);
        int hints = in.count("hints", Integer.MAX_VALUE);
        int siblings = in.count("siblings", Integer.MAX_VALUE);
        long expiresMillis = in.int64("the time of expiry");
        CausalContext context = ContextCodec.readRanges(in, vector);
        Content value = in.flag("whether a value is returned") ? StateCodec.readContent(in) : null;
        return new PutOutcome.Written(dot, time, context, coordinator, acks, hints, siblings, expiresMillis, value);
    }
}
