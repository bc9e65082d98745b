package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.ContextCodec;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.AttemptTimes;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Stub;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link KeyCommand} and its {@link PutOutcome}, which travel when a put is forwarded to its coordinator.
 *
 * <p>Every command has the layout of a plain put: key, context, content and options. Other actions put their payload
 * into that content ({@link #contentOf}). The fields that later formats ({@link Formats}) have added follow at the end,
 * and last the kind and the arguments of a command for a strong key.
 *
 * <p>In a strong bucket every command goes to the proposer, so even reads, the locks and releases of transactions,
 * restores from a backup and trims travel as puts. Such a command has {@link Preconditions} as its mode: its
 * conditions, and whether the outcome returns the key's content.
 *
 * <p>A causal context is written in two parts: first its version vector, and in later formats the dots beyond that
 * vector ({@link #writeRanges}).
 */
public final class CommandCodec {
    private static final String RESERVED = "application/vnd.gramme.";

    /** A patch is encoded as a value of this content type. */
    private static final String PATCH = RESERVED + "change";

    // The kinds of command for a strong key.
    private static final int WRITE = 0;
    private static final int WRITE_AND_RETURN = 1;
    private static final int READ = 2;
    private static final int CHANGE_ITEM = 3;
    private static final int RESTORE = 4;
    private static final int LOCK = 5;
    private static final int RELEASE = 6;
    private static final int TRIM = 7;
    private static final int SIZED_TRIM = 8;

    private static final int WRITTEN = 0;
    private static final int FAILED = 1;
    private static final int INDETERMINATE = 2;

    /** The failures that have a number on the wire. The others are sent as {@code OVERLOADED}. */
    static final Failure[] FAILURES =
            Arrays.stream(Failure.values()).map(Failure::reported).distinct().toArray(Failure[]::new);

    private static final Action NO_ACTION = new Action.Put(Content.delete());

    /**
     * A failure that has no number on the wire. It is sent as {@code OVERLOADED}, and the receiver recognises it by
     * {@code wireText}, which must therefore never change. Users read the text of {@code outcome} instead. It must be
     * recognised because it is <i>final</i>: after an ordinary overload, the sender would try another coordinator.
     */
    private record FinalOverload(PutOutcome.Failed outcome, String wireText) {}

    private static final List<FinalOverload> FINAL_OVERLOADS = List.of(
            new FinalOverload(
                    PutOutcome.UNSENT_CHANGES_FULL,
                    "the key has 4 MiB of changes that its history has not published yet: try again soon"),
            new FinalOverload(
                    PutOutcome.HISTORY_BEHIND,
                    "the bucket is written faster than its history is published: try again soon"),
            new FinalOverload(
                    PutOutcome.BATCH_FULL,
                    "there is no memory to store this record together with the others of its key: send it again in a"
                            + " smaller batch"));

    private static final Quorum[] QUORUMS = Quorum.values();

    private static final List<RequestOptions.Duplicate> DUPLICATES = List.of(
            RequestOptions.Duplicate.FIRST, RequestOptions.Duplicate.FURTHER, RequestOptions.Duplicate.REMINDER);

    private CommandCodec() {}

    /**
     * Whether a content type marks a patch, a stored document or a stub. No client's value may have it, or nodes would
     * mistake the value for one of those.
     */
    public static boolean isReserved(String contentType) {
        // Most types fail this cheap test. A stub's type has another prefix, which its checksums follow. The other two
        // are compared as in HTTP, whatever their case and parameters.
        if (!contentType.regionMatches(/* ignoreCase= */ true, 0, RESERVED, 0, RESERVED.length())) {
            return contentType.startsWith(Stub.TYPE);
        }
        String type = contentType.split(";", 2)[0].strip();
        return type.equalsIgnoreCase(Content.DOCUMENT) || type.equalsIgnoreCase(PATCH);
    }

    /** Returns the content that stands for an action in a message. */
    public static Content contentOf(Action action) {
        return switch (action) {
            case Action.Put put -> put.content();
            case Action.Patch p ->
                new Content(
                        /* tombstone= */ false, p.change(), PATCH, p.metadata(), p.idempotencyKey(), p.expiresMillis());
            case Action.ItemChange item -> Content.value(item.write(), "").withIdempotencyKey(item.idempotencyKey());
            case Action.Release release -> Objects.requireNonNullElse(release.content(), Content.delete());
            case Action.Repeatable other -> Content.delete();
        };
    }

    private static Action actionOf(Content c) {
        return !c.tombstone() && c.contentType().equals(PATCH)
                ? new Action.Patch(c.value(), c.metadata(), c.idempotencyKey(), c.expiresMillis())
                : new Action.Put(c);
    }

    /** Returns the put whose fields stand for the command in a message. For a read, that is an empty delete. */
    static PutCommand layoutOf(KeyCommand command) {
        return switch (command) {
            case PutCommand put -> put;
            case GetCommand get ->
                new PutCommand(get.key(), CausalContext.EMPTY, 0, NO_ACTION, get.options(), 0, Preconditions.NONE);
        };
    }

    static void writeCommand(ByteWriter out, int format, KeyCommand sent) {
        PutCommand command = layoutOf(sent);
        FieldCodec.writeKey(out, command.key());
        ContextCodec.writeContext(out, command.seen());
        out.int64(command.seenTime());
        StateCodec.writeContent(out, contentOf(command.action()));
        RequestOptions options = command.options();
        out.count(options.r()).count(options.w()).u8(options.quorum().ordinal()).count(options.timeoutMillis());
        if (format >= Formats.EXPIRY) {
            out.count(options.ttlSeconds());
        }
        FieldCodec.writeNodeOrNone(out, options.preferred());
        if (format >= Formats.DOTS) {
            writeRanges(out, format, command.seen());
            out.int64(command.requestTime());
        }
        if (format >= Formats.RANGES) {
            writeMode(out, format, command, sent instanceof GetCommand);
        }
        if (format >= Formats.HEDGED_WRITES) {
            writeAttempt(out, options.attempt());
            out.count(DUPLICATES.indexOf(options.duplicate()));
        }
    }

    private static void writeAttempt(ByteWriter out, @Nullable AttemptTimes attempt) {
        out.flag(attempt != null);
        if (attempt != null) {
            out.int64(attempt.firstMillis()).int64(attempt.hedgeMillis()).int64(attempt.deadlineMillis());
        }
    }

    /** Writes two optional parts: the result of a read, and the preconditions for a strong key. */
    private static void writeMode(ByteWriter out, int format, PutCommand command, boolean isRead) {
        switch (command.mode()) {
            case WriteMode.Direct direct -> out.flag(false).flag(false);
            case WriteMode.AfterRead read -> {
                StateCodec.write(out.flag(true).fence(read.fence()), read.state());
                if (format >= Formats.RETURNED_DOCUMENTS) {
                    out.flag(read.returnsValue());
                }
                if (format >= Formats.DOCUMENT_DELTAS) {
                    out.flag(read.isOutline());
                }
                if (format >= Formats.EXPIRED_READS) {
                    out.flag(read.unexpired() != null);
                    if (read.unexpired() instanceof CausalContext unexpired) {
                        ContextCodec.writeContext(out, unexpired);
                        ContextCodec.writeRanges(out, unexpired);
                    }
                }
                out.flag(false);
            }
            case Preconditions preconditions ->
                writeStrongCommand(out.flag(false).flag(true), preconditions, command.action(), isRead);
        }
    }

    private static void writeStrongCommand(ByteWriter out, Preconditions preconditions, Action action, boolean isRead) {
        int kind = switch (action) {
            case Action.Put put when isRead -> READ;
            case Action.Put put -> preconditions.returnsValue() ? WRITE_AND_RETURN : WRITE;
            case Action.Patch patch -> preconditions.returnsValue() ? WRITE_AND_RETURN : WRITE;
            case Action.ItemChange item -> CHANGE_ITEM;

            case Action.Restore restore -> RESTORE;
            case Action.Lock lock -> LOCK;
            case Action.Release release -> RELEASE;
            case Action.Trim trim -> trim.maxBytes() == 0 ? TRIM : SIZED_TRIM;
        };
        StrongCodec.writeTags(out.count(kind), preconditions.match());
        StrongCodec.writeTags(out, preconditions.noneMatch());
        if (action instanceof Action.Restore restore) {
            StateCodec.write(out.int64(restore.fence().value()).flag(restore.isForeign()), restore.state());
        } else if (action instanceof Action.Lock lock) {
            writeDot(out.flag(preconditions.returnsValue()).bytes(lock.transaction()), lock.attempt())
                    .flag(lock.waits());
        } else if (action instanceof Action.Release release) {
            writeDot(out, release.lock()).flag(release.content() != null);
        } else if (action instanceof Action.Trim trim) {
            out.flag(trim.last() != null);
            Optional.ofNullable(trim.last()).ifPresent(last -> writeDot(out, last));
            if (kind == SIZED_TRIM) {
                out.count(trim.maxBytes());
            }
        }
    }

    /** Estimates the size of the state that a command carries: that of its read, or of a backup. */
    public static int stateBytes(PutCommand command) {
        if (command.action() instanceof Action.Restore restore) {
            return StateCodec.sizeHint(restore.state());
        }
        return command.mode() instanceof WriteMode.AfterRead read ? StateCodec.sizeHint(read.state()) : 0;
    }

    static KeyCommand readCommand(ByteReader in, int format) {
        Key key = FieldCodec.readKey(in);
        CausalContext seen = ContextCodec.readContext(in);
        long seenTime = in.int64("time seen");
        Content content = StateCodec.readContent(in);
        Action action = actionOf(content);
        RequestOptions options = new RequestOptions(
                in.count("r", Integer.MAX_VALUE),
                in.count("w", Integer.MAX_VALUE),
                readQuorum(in, format),
                in.count("timeout", Integer.MAX_VALUE),
                format >= Formats.EXPIRY ? readTtl(in) : TimeToLive.BUCKET_DEFAULT,
                FieldCodec.readNodeOrNone(in));
        boolean dots = format >= Formats.DOTS;
        CausalContext allSeen = dots ? readRanges(in, format, seen) : seen;
        long requestTime = dots ? in.int64("the time of the request") : 0;
        WriteMode mode = WriteMode.DIRECT;
        int kind = WRITE;
        if (format >= Formats.RANGES && in.flag("whether a read came before")) {
            PurgeFence fence = in.fence("the fence of a read");
            mode = new WriteMode.AfterRead(
                    StateCodec.read(in),
                    fence,
                    format >= Formats.RETURNED_DOCUMENTS && in.flag("whether the document is returned"),
                    format >= Formats.DOCUMENT_DELTAS && in.flag("whether the read is an outline"),
                    format >= Formats.EXPIRED_READS && in.flag("whether the client's read hid expired content")
                            ? ContextCodec.readRanges(in, ContextCodec.readContext(in))
                            : null);
        }
        if (format >= Formats.STRONG_BUCKETS && in.flag("whether the bucket is strong")) {
            // Later formats have added kinds, which are malformed in an earlier one.
            int lastKind =
                    format >= Formats.PACED_HISTORIES ? SIZED_TRIM : format >= Formats.TRANSACTIONS ? TRIM : READ;
            kind = in.count("kind of command", lastKind);
            Preconditions.Tags match = StrongCodec.readTags(in);
            Preconditions.Tags noneMatch = StrongCodec.readTags(in);
            mode = new Preconditions(kind == WRITE_AND_RETURN || (kind == LOCK && in.flag("shown")), match, noneMatch);
            action = readStrongAction(in, kind, content);
        }
        if (format >= Formats.HEDGED_WRITES && in.flag("whether the write may be hedged")) {
            options = options.withAttempt(
                    new AttemptTimes(in.int64("the first attempt"), in.int64("the hedge"), in.int64("the deadline")));
        }
        if (format >= Formats.HEDGED_WRITES) {
            options = options.withDuplicate(DUPLICATES.get(in.count("the kind of duplicate", DUPLICATES.size() - 1)));
        }
        return kind == READ
                ? new GetCommand(key, options)
                : new PutCommand(key, allSeen, seenTime, action, options, requestTime, mode);
    }

    private static Action readStrongAction(ByteReader in, int kind, Content content) {
        return switch (kind) {
            case CHANGE_ITEM -> new Action.ItemChange(content.value(), content.idempotencyKey());
            case RESTORE -> {
                PurgeFence fence = PurgeFence.of(in.int64("the fence of a backup"));
                boolean isForeign = in.flag("whether the backup is of another cluster");
                yield new Action.Restore(StateCodec.read(in), fence, isForeign);
            }
            case LOCK -> new Action.Lock(in.bytes("transaction"), readDot(in), in.flag("whether a lock waits"));
            case RELEASE -> new Action.Release(readDot(in), in.flag("whether a release writes") ? content : null);
            case TRIM, SIZED_TRIM ->
                new Action.Trim(
                        in.flag("whether changes are dropped") ? readDot(in) : null,
                        kind == TRIM ? 0 : in.count("bytes of changes", Integer.MAX_VALUE));
            default -> actionOf(content);
        };
    }

    private static void writeRanges(ByteWriter out, int format, CausalContext context) {
        if (format >= Formats.RANGES) {
            ContextCodec.writeRanges(out, context);
        } else {
            ContextCodec.writeDots(out, context);
        }
    }

    private static CausalContext readRanges(ByteReader in, int format, CausalContext vector) {
        return format >= Formats.RANGES ? ContextCodec.readRanges(in, vector) : ContextCodec.readDots(in, vector);
    }

    private static Quorum readQuorum(ByteReader in, int format) {
        Quorum quorum = FieldCodec.readConstant(in, "quorum", QUORUMS);
        if (quorum == Quorum.LOCAL && format < Formats.SITES) {
            throw in.malformed("a local quorum in format " + format);
        }
        return quorum;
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
                if (format >= Formats.EXPIRY) {
                    out.int64(w.expiresMillis());
                }
                if (format >= Formats.DOTS) {
                    writeRanges(out, format, w.context());
                }
                if (format >= Formats.STRONG_BUCKETS) {
                    Content returnedValue = w.returnedValue();
                    out.flag(returnedValue != null);
                    if (returnedValue != null) {
                        StateCodec.writeContent(out, returnedValue);
                    }
                }
            }
            case PutOutcome.Failed f ->
                out.u8(FAILED).u8(f.failure().reported().ordinal()).text(wireText(f));
            case PutOutcome.Indeterminate i ->
                out.u8(INDETERMINATE).count(i.acks()).count(i.needed()).text(i.detail());
        }
    }

    static PutOutcome readOutcome(ByteReader in, int format) {
        int kind = in.u8("kind of outcome");
        return switch (kind) {
            case WRITTEN -> readWritten(in, format);
            case FAILED -> readFailed(in);
            case INDETERMINATE ->
                new PutOutcome.Indeterminate(
                        in.count("acks", Integer.MAX_VALUE),
                        in.count("acks needed", Integer.MAX_VALUE),
                        in.text("detail"));
            default -> throw in.malformed("unknown kind of outcome " + kind);
        };
    }

    public static ByteWriter writeDot(ByteWriter out, Dot dot) {
        return out.int64(dot.actor()).varint(dot.counter());
    }

    public static Dot readDot(ByteReader in) {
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
        long expiresMillis = format >= Formats.EXPIRY ? in.int64("the time of expiry") : 0;
        return new PutOutcome.Written(
                dot,
                time,
                format >= Formats.DOTS ? readRanges(in, format, context) : context,
                coordinator,
                acks,
                hints,
                siblings,
                expiresMillis,
                format >= Formats.STRONG_BUCKETS && in.flag("whether the content is shown")
                        ? StateCodec.readContent(in)
                        : null);
    }

    private static String wireText(PutOutcome.Failed failed) {
        for (FinalOverload known : FINAL_OVERLOADS) {
            if (failed.failure() == known.outcome().failure()) {
                return known.wireText();
            }
        }
        return failed.detail();
    }

    private static PutOutcome.Failed readFailed(ByteReader in) {
        Failure failure = FieldCodec.readConstant(in, "failure", FAILURES);
        String detail = in.text("detail");
        for (FinalOverload known : FINAL_OVERLOADS) {
            if (failure == Failure.OVERLOADED && detail.equals(known.wireText())) {
                return known.outcome();
            }
        }
        return new PutOutcome.Failed(failure, detail);
    }
}
