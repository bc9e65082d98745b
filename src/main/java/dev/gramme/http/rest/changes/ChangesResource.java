package dev.gramme.http.rest.changes;

import dev.gramme.api.ChangeList;
import dev.gramme.http.AcceptHeader;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.Chunks;
import dev.gramme.http.KeyPath;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.access.AccessFilter;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.JsonWeight;
import dev.gramme.http.rest.RequestOptionsParser;
import dev.gramme.http.rest.SiblingsBody;
import dev.gramme.http.rest.ValueForm;
import dev.gramme.http.rest.listing.KeyListings;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Reservation;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.message.Shard;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.Changes;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * {@code GET /v1/changes/BUCKET}: reads one shard of a bucket's change stream from a position on.
 *
 * <p>By default, the request is a long poll that returns one page of events and the next position. With {@code Accept:
 * text/event-stream}, the response stays open and carries server-sent events, whose ids are positions. The node
 * remembers nothing about a reader between requests, so a client can resume at any node.
 *
 * <p>Events can be large, so a request reserves memory for them in {@link BodyMemory}. If there is no room, it tries
 * again for a while before it fails with 503.
 */
@Path("/v1/changes/{bucket}")
@Produces(MediaType.WILDCARD)
public class ChangesResource {
    private static final List<String> PARAMETERS = List.of("after", "shard", "wait", "limit", "values");
    private static final String EVENTS = "text/event-stream";
    private static final int MAX_WAIT_SECONDS = 60;

    /** Proxies close connections that are silent for long. */
    private static final int HEARTBEAT_MILLIS = 15_000;

    private static final int FIRST_PAUSE_MILLIS = 20;
    private static final int MAX_PAUSE_MILLIS = 1_000;

    private final Changes changes;
    private final Buckets buckets;
    private final KeyListings listings;
    private final AccessFilter access;
    private final RequestRunner requestRunner;

    public ChangesResource(
            Changes changes, Buckets buckets, KeyListings listings, AccessFilter access, RequestRunner requestRunner) {
        this.changes = changes;
        this.buckets = buckets;
        this.listings = listings;
        this.access = access;
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> read(@PathParam("bucket") String bucket, @Context RoutingContext http) {
        return answer(bucket, http)
                .map(reply -> mustReconnect(http, reply)
                        ? Reply.of(200, reply.ending())
                                .body(
                                        EVENTS,
                                        (": status " + reply.status() + "\nretry: 1000\n\n")
                                                .getBytes(StandardCharsets.UTF_8))
                                .header("Cache-Control", "no-store")
                        : reply);
    }

    /**
     * Whether to disguise a temporary error as an empty event stream that asks the client to retry. A browser that
     * resumes a stream would give up permanently at any error status.
     */
    private static boolean mustReconnect(RoutingContext http, Reply reply) {
        return (reply.status() == 429 || reply.status() >= 500)
                && http.request().getHeader("Last-Event-ID") != null
                && AcceptHeader.prefers(AcceptHeader.of(http), EVENTS);
    }

    private Uni<Reply> answer(String bucket, RoutingContext http) {
        return requestRunner.run(MeasuredOperation.CHANGES, http, () -> {
            for (String name : http.queryParams().names()) {
                if (!PARAMETERS.contains(name) || http.queryParam(name).size() > 1) {
                    throw ProblemKind.BAD_PARAMETER.exception(
                            "unknown or repeated parameter '" + name + "'; the parameters are " + PARAMETERS);
                }
            }
            Reader reader = new Reader(
                    http,
                    number(http, "limit", 0, ChangeStreams.MAX_LIMIT, ChangeStreams.MAX_LIMIT),
                    ValueForm.parse(
                            Objects.requireNonNullElse(http.queryParams().get("values"), "true")));
            int waitMillis = 1_000 * number(http, "wait", 0, MAX_WAIT_SECONDS, 0);
            Uni<Position> first = firstPosition(http, KeyPath.checkBucketName(bucket));
            // An event stream sends its first answer without waiting for events; continueEvents() sends the later ones.
            return reader.limit > 0 && AcceptHeader.prefers(AcceptHeader.of(http), EVENTS)
                    ? first.chain(
                            from -> reader.answer(from, 0, HEARTBEAT_MILLIS, found -> reader.asEvents(found, true)))
                    : first.chain(from -> reader.answer(from, waitMillis, waitMillis, reader::asPage));
        });
    }

    /**
     * Returns the position to read from. The header {@code Last-Event-ID} overrides the parameter {@code after},
     * because a browser that reconnects repeats its first URL.
     */
    private Uni<Position> firstPosition(RoutingContext http, String bucket) {
        String given = Objects.requireNonNullElse(http.queryParams().get("after"), "now");
        String after = Objects.requireNonNullElse(http.request().getHeader("Last-Event-ID"), given);
        if (!after.equals("now") && !after.equals("start")) {
            Position position = Position.parse(bucket, after);
            if (position == null) {
                throw ProblemKind.BAD_PARAMETER.exception(
                        "after must be now, start, or a position from an earlier answer, not '" + after + "'");
            }
            int shard = position.shard().number();
            if (number(http, "shard", 0, ChangeStream.MAX_SHARDS - 1, shard) != shard) {
                throw ProblemKind.BAD_PARAMETER.exception("the position is of shard " + shard);
            }
            return Uni.createFrom().item(position);
        }
        ChangeStream stream = buckets.properties(bucket).stream();
        if (stream == null) {
            throw ProblemKind.NO_STREAM.exception("the bucket " + bucket + " has no stream of changes");
        }
        if (stream.shards() > 1 && !http.queryParams().contains("shard")) {
            throw ProblemKind.BAD_PARAMETER.exception(
                    "the stream has " + stream.shards() + " shards: read each of them, with shard=0 and so on");
        }
        Shard shard = new Shard(bucket, stream.id(), number(http, "shard", 0, stream.shards() - 1, 0));
        return (after.equals("now")
                        ? changes.end(shard)
                        : changes.start(shard, BodyMemory.of(http).forStream()))
                .map(outcome -> found(outcome).next());
    }

    private static int number(RoutingContext http, String name, int min, int max, int otherwise) {
        String text = http.queryParams().get(name);
        return text == null ? otherwise : RequestOptionsParser.number(name, text, min, max);
    }

    private static ChangesOutcome.Found found(ChangesOutcome outcome) {
        return switch (outcome) {
            case ChangesOutcome.Found found -> found;
            case ChangesOutcome.Gone gone -> throw ProblemKind.POSITION_GONE.exception(gone.detail());
            case ChangesOutcome.Failed failed ->
                throw ProblemReply.of(failed.failure(), failed.detail()).toException();
        };
    }

    /**
     * Fails if the stream has ended and the reader has had the shard's last event. The header tells a client with
     * several shards that the others end too, so that it can finish them first.
     */
    private static void refuseAtEnd(ChangesOutcome.Found found) {
        if (found.isEnd() && found.events().isEmpty()) {
            throw Problem.of(
                            ProblemKind.POSITION_GONE,
                            "the stream of " + found.next().shard().bucket()
                                    + " has ended, and has no events after this position")
                    .withHint("Later writes are not in this stream. To follow a new one, get a position with after=now,"
                            + " copy the bucket with a strict listing, and continue from that position.")
                    .withHeader(ChangeList.ENDED_HEADER, "true")
                    .toException();
        }
    }

    /** One request, with its parameters. */
    private final class Reader {
        private final RoutingContext http;
        private final int limit;
        private final ValueForm values;

        Reader(RoutingContext http, int limit, ValueForm values) {
            this.http = http;
            this.limit = limit;
            this.values = values;
        }

        /**
         * Reads the next events and encodes them. One large write wakes all readers at once, so those that find no
         * memory try again while their clients are willing to wait.
         *
         * @param waitMillis how long to wait for events
         * @param timeoutMillis how long to wait for memory
         */
        Uni<Reply> answer(
                Position from, int waitMillis, int timeoutMillis, Function<ChangesOutcome.Found, Reply> encoding) {
            // One request at a time is allowed to exceed a memory budget. If an earlier read of this event stream took
            // that exemption, it is given up here, so that others can have it during the wait.
            BodyMemory.Share share = BodyMemory.of(http).forStream();
            share.yieldExemptions();
            long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
            Uni<Reply> attempt = BodyMemory.during(
                    share,
                    memory -> read(from, waitMillis, memory)
                            .invoke(found -> BodyMemory.require(memory, weight(found)))
                            .map(encoding)
                            .invoke(share::requireRoomToSend));
            return retryUntilRoom(attempt, share, endNanos, new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS));
        }

        private Uni<Reply> retryUntilRoom(Uni<Reply> attempt, BodyMemory.Share share, long endNanos, Backoff backoff) {
            return attempt.onFailure(failure -> BodyMemory.isExhausted(failure)
                            && System.nanoTime() - endNanos < 0
                            && !http.response().closed())
                    .recoverWithUni(() -> {
                        share.yieldExemptions();
                        long pauseMillis = 1 + ThreadLocalRandom.current().nextLong(backoff.nextMillis());
                        return Uni.createFrom()
                                .<Long>emitter(timer -> http.vertx().setTimer(pauseMillis, timer::complete))
                                .chain(() -> retryUntilRoom(attempt, share, endNanos, backoff));
                    });
        }

        /** Waits for events, and then checks the permission again, because the access key may have been revoked. */
        private Uni<ChangesOutcome.Found> read(Position from, int waitMillis, Reservation memory) {
            return changes.read(new ChangeStreams.Query(from, limit, waitMillis, values != ValueForm.NONE, memory))
                    .invoke(() -> access.requireToRead(http, from.shard().bucket()))
                    .map(ChangesResource::found)
                    .invoke(ChangesResource::refuseAtEnd);
        }

        /** Estimates the memory that is needed to encode the events. */
        private static long weight(ChangesOutcome.Found found) {
            long bytes = 0;
            for (ChangesOutcome.Event event : found.events()) {
                bytes += JsonWeight.of(new ListOutcome.Entry(event.key().fullName(), event.value()));
                if (event.value() != null && event.change() instanceof ValueChange change) {
                    bytes += JsonWeight.ofSiblings(List.of(change.before()));
                }
            }
            return bytes;
        }

        Reply asPage(ChangesOutcome.Found found) {
            Shard shard = found.next().shard();
            ChangeStream stream = buckets.properties(shard.bucket()).streamWith(shard.stream());
            Reply page = Reply.json(
                    200,
                    new ChangeList(
                            found.events().stream().map(this::json).toList(),
                            found.next().text()));
            return stream == null ? page : page.header(ChangeList.SHARDS_HEADER, Integer.toString(stream.shards()));
        }

        private ChangeList.Change json(ChangesOutcome.Event event) {
            GetOutcome.Read value = event.value();
            ValueChange change = event.change();
            boolean hasOld = value != null
                    && change != null
                    && !change.before().content().tombstone();
            // The arguments are the key with its value, whether it is deleted, whether it has expired, the old value,
            // the time and the position. Null leaves a field out.
            return new ChangeList.Change(
                    listings.listed(
                            event.key().bucket(),
                            new ListOutcome.Entry(event.key().fullName(), value),
                            values == ValueForm.JSON),
                    value != null && value.visible().values().isEmpty() ? true : null,
                    change != null && change.isExpiry() ? true : null,
                    change != null && hasOld ? SiblingsBody.json(change.before()) : null,
                    Instant.ofEpochMilli(event.wallMillis()).toString(),
                    event.next().text());
        }

        /** Encodes a part of the event stream. When the connection has taken it, {@link #continueEvents} reads on. */
        Reply asEvents(ChangesOutcome.Found found, boolean isFirst) {
            Position next = found.next();
            return Reply.of(200, Reply.Ending.OK)
                    .body(EVENTS, isFirst && found.events().isEmpty() ? positionEvent(next) : events(found))
                    .header("Cache-Control", "no-cache, no-transform")
                    .header("X-Accel-Buffering", "no")
                    .continuedBy(() -> continueEvents(next));
        }

        /**
         * Returns an event that only tells the client its first position. A bare id would not do: some clients forget
         * an id without data, and would begin at {@code now} again after a broken connection.
         */
        private static Chunks positionEvent(Position first) {
            return new Chunks()
                    .add("event: position\nid: " + first.text() + "\ndata: {\"position\":\"" + first.text()
                            + "\"}\n\n");
        }

        /** The last id has no data: it moves the client's position, and keeps the connection busy. */
        private Chunks events(ChangesOutcome.Found found) {
            Chunks text = new Chunks();
            for (ChangesOutcome.Event event : found.events()) {
                text.add("id: " + event.next().text() + "\ndata: ")
                        .addJson(json(event))
                        .add("\n\n");
            }
            return text.add("id: " + found.next().text() + "\n\n");
        }

        /**
         * Reads the next events once the connection has taken the last ones. Each read counts as a request of the
         * client. Any failure ends the answer, and the client learns the reason when it connects again.
         */
        private void continueEvents(Position from) {

            requestRunner
                    .run(
                            MeasuredOperation.CHANGES,
                            http,
                            () -> answer(from, HEARTBEAT_MILLIS, HEARTBEAT_MILLIS, found -> asEvents(found, false)))
                    .subscribe()
                    .with(reply -> {
                        if (reply.status() == 200) {
                            reply.appendTo(http.response());
                        } else if (!http.response().closed()) {
                            http.response().end();
                        }
                    });
        }
    }
}
