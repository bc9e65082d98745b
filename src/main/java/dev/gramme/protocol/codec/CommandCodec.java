package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.ContextCodec;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;

/** Encodes commands and their outcomes. */
final class CommandCodec {
    private static final int WRITTEN = 0;
    private static final int FAILED = 1;
    private static final int INDETERMINATE = 2;

    private static final Failure[] FAILURES = Failure.values();

    private CommandCodec() {}

    static void writePut(ByteWriter out, int format, PutCommand command) {
        FieldCodec.writeKey(out, command.key());
        ContextCodec.writeContext(out, command.seen());
        out.int64(command.seenTime());
        StateCodec.writeContent(out, command.content());
        RequestOptions options = command.options();
        out.count(options.r()).count(options.w()).flag(options.strict()).count(options.timeoutMillis());
        if (format > 1) {
            out.count(options.ttlSeconds());
        }
        FieldCodec.writeNodeOrNone(out, options.preferred());
        if (format >= MessageCodec.FORMAT_OF_DOTS) {
            writeRanges(out, format, command.seen());
            out.int64(command.requestTime());
        }
        if (format >= MessageCodec.FORMAT_OF_RANGES) {
            PutCommand.Found found = command.found();
            out.flag(found != null);
            if (found != null) {
                StateCodec.write(out.varint(found.fence()), found.state());
            }
            StrongCodec.writeTerms(out, command.terms());
        }
    }

    static PutCommand readPut(ByteReader in, int format) {
        Key key = FieldCodec.readKey(in);
        CausalContext seen = ContextCodec.readContext(in);
        long seenTime = in.int64("time seen");
        Content content = StateCodec.readContent(in);
        RequestOptions options = new RequestOptions(
                in.count("r", Integer.MAX_VALUE),
                in.count("w", Integer.MAX_VALUE),
                in.flag("strict"),
                in.count("timeout", Integer.MAX_VALUE),
                format > 1 ? readTtl(in) : TimeToLive.BUCKET_DEFAULT,
                FieldCodec.readNodeOrNone(in));
        boolean dots = format >= MessageCodec.FORMAT_OF_DOTS;
        return new PutCommand(
                key,
                dots ? readRanges(in, format, seen) : seen,
                seenTime,
                content,
                options,
                dots ? in.int64("the time of the request") : 0,
                format >= MessageCodec.FORMAT_OF_RANGES && in.flag("whether a read came before") ? readFound(in) : null,
                format >= MessageCodec.FORMAT_OF_STRONG_BUCKETS ? StrongCodec.readTerms(in) : null);
    }

    private static PutCommand.Found readFound(ByteReader in) {
        long fence = in.varint("the fence of a read");
        return new PutCommand.Found(StateCodec.read(in), fence);
    }

    private static void writeRanges(ByteWriter out, int format, CausalContext context) {
        if (format >= MessageCodec.FORMAT_OF_RANGES) {
            ContextCodec.writeRanges(out, context);
        } else {
            ContextCodec.writeDots(out, context);
        }
    }

    private static CausalContext readRanges(ByteReader in, int format, CausalContext vector) {
        return format >= MessageCodec.FORMAT_OF_RANGES
                ? ContextCodec.readRanges(in, vector)
                : ContextCodec.readDots(in, vector);
    }

    private static int readTtl(ByteReader in) {
        int seconds = in.count("seconds to live", Integer.MAX_VALUE);
        if (!TimeToLive.isValidForRequest(seconds)) {
            throw in.malformed("an invalid time to live of " + seconds + " seconds");
        }
        return seconds;
    }

    static void writeOutcome(ByteWriter out, int format, PutOutcome outcome) {
        switch (outcome) {
            case PutOutcome.Written w -> {
                out.u8(WRITTEN).int64(w.dot().actor()).varint(w.dot().counter()).int64(w.time());
                ContextCodec.writeContext(out, w.context());
                FieldCodec.writeNode(out, w.coordinator())
                        .count(w.acks())
                        .count(w.hints())
                        .count(w.siblings());
                if (format > 1) {
                    out.int64(w.expiresMillis());
                }
                if (format >= MessageCodec.FORMAT_OF_DOTS) {
                    writeRanges(out, format, w.context());
                }
                if (format >= MessageCodec.FORMAT_OF_STRONG_BUCKETS) {
                    Content shown = w.shown();
                    out.flag(shown != null);
                    if (shown != null) {
                        StateCodec.writeContent(out, shown);
                    }
                }
            }
            case PutOutcome.Failed f -> out.u8(FAILED).u8(f.failure().ordinal()).text(f.detail());
            case PutOutcome.Indeterminate i ->
                out.u8(INDETERMINATE).count(i.acks()).count(i.needed()).text(i.detail());
        }
    }

    static PutOutcome readOutcome(ByteReader in, int format) {
        int kind = in.u8("kind of outcome");
        return switch (kind) {
            case WRITTEN -> readWritten(in, format);
            case FAILED -> new PutOutcome.Failed(FieldCodec.readConstant(in, "failure", FAILURES), in.text("detail"));
            case INDETERMINATE ->
                new PutOutcome.Indeterminate(
                        in.count("acks", Integer.MAX_VALUE),
                        in.count("acks needed", Integer.MAX_VALUE),
                        in.text("detail"));
            default -> throw in.malformed("unknown kind of outcome " + kind);
        };
    }

    static Dot readDot(ByteReader in) {
        long actor = in.int64("the dot's actor");
        long counter = in.varint("the dot's counter");
        if (counter < 1) {
            throw in.malformed("a dot's counter must be 1 or more and less than 2^63");
        }
        return new Dot(actor, counter);
    }

    private static PutOutcome readWritten(ByteReader in, int format) {
        Dot dot = readDot(in);
        long time = in.int64("time");
        CausalContext context = ContextCodec.readContext(in);
        NodeId coordinator = FieldCodec.readNode(in);
        int acks = in.count("acks", Integer.MAX_VALUE);
        int hints = in.count("hints", Integer.MAX_VALUE);
        int siblings = in.count("siblings", Integer.MAX_VALUE);
        long expiresMillis = format > 1 ? in.int64("the time of expiry") : 0;
        return new PutOutcome.Written(
                dot,
                time,
                format >= MessageCodec.FORMAT_OF_DOTS ? readRanges(in, format, context) : context,
                coordinator,
                acks,
                hints,
                siblings,
                expiresMillis,
                format >= MessageCodec.FORMAT_OF_STRONG_BUCKETS && in.flag("whether the content is shown")
                        ? StateCodec.readContent(in)
                        : null);
    }
}
