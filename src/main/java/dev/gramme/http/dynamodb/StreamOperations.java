package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.access.Permission;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.changes.SequenceNumbers;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.message.Shard;
import dev.gramme.runtime.beans.Changes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The operations of DynamoDB Streams. A table's stream is its bucket's change stream of the type {@code history}.
 * Unlike at AWS, shards never split.
 *
 * <p>The node keeps no state for readers: a shard iterator is the stream's ARN and a {@link Position}, joined by
 * {@code |}, and is valid at every node.
 *
 * <p>A position names a page and an index within it. AWS calls an event a <i>record</i>, and its sequence number is its
 * position in decimal digits.
 */
@Singleton
class StreamOperations implements Operations {
    private static final int MAX_LISTED = 100;

    /** Longer than a change takes to reach its stream, so a client that polls right after its write finds it. */
    private static final int WAIT_MILLIS = 500;

    private static final Pattern ARN = Pattern.compile("arn:[^:]+:dynamodb:([^:]*):[^:]*:table/([^/]+)/stream/([^/]+)");

    private final Tables tables;
    private final Changes changes;

    StreamOperations(Tables tables, Changes changes) {
        this.tables = tables;
        this.changes = changes;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of(
                "ListStreams", this::list,
                "DescribeStream", this::describe,
                "GetShardIterator", this::iterator,
                "GetRecords", this::records);
    }

    /**
     * Finds the stream with this ARN. Clients take a missing stream for one that has ended, so a node that finds none
     * first catches up with the other members.
     */
    private Uni<TableStream> require(Call call, String arn) {
        Matcher parts = partsOf(arn);
        String name = parts.group(2);
        String label = parts.group(3);
        call.require(Permission.READ, name, null);
        if (tables.stream(name, label) instanceof TableStream known) {
            return Uni.createFrom().item(known);
        }
        return tables.catchUp()
                .map(done -> tables.stream(name, label))
                .onItem()
                .ifNull()
                .failWith(() -> new Refusal(
                        Refusal.Kind.NOT_FOUND, "Requested resource not found: Stream: " + arn + " not found"));
    }

    private static Matcher partsOf(String arn) {
        Matcher parts = ARN.matcher(arn);
        if (!parts.matches()) {
            throw Refusal.invalid("Invalid StreamArn");
        }
        return parts;
    }

    private Uni<ObjectNode> list(Call call) {
        Input input = call.input();
        String start = input.get("ExclusiveStartStreamArn").length(37, 1_024).text();
        long limit = input.get("Limit").number(1, MAX_LISTED, MAX_LISTED);
        input.check();
        Matcher after = start.isEmpty() ? null : partsOf(start);
        List<TableStream> all =
                input.has("TableName") ? streamsOf(call, call.tableName()) : tables.streams(TableBuckets.PREFIX);
        ObjectNode answer = Replies.object();
        ArrayNode streams = answer.putArray("Streams");
        for (TableStream stream : all) {
            if (call.maySee(stream.table().name()) && (after == null || isAfter(stream, after))) {
                if (streams.size() == limit) {
                    answer.set(
                            "LastEvaluatedStreamArn",
                            streams.get(streams.size() - 1).get("StreamArn"));
                    break;
                }
                streams.add(summary(stream.table(), stream.stream()));
            }
        }
        return Uni.createFrom().item(answer);
    }

    private List<TableStream> streamsOf(Call call, String name) {
        call.requireToSee(name);
        List<TableStream> streams = tables.streams(TableBuckets.prefix(name)).stream()
                .filter(stream -> stream.table().name().equals(name))
                .toList();
        // A table without streams gives an empty list, but a missing table is an error.
        if (streams.isEmpty()) {
            tables.require(call, name);
        }
        return streams;
    }

    private static boolean isAfter(TableStream stream, Matcher arn) {
        int order = stream.table().name().compareTo(arn.group(2));
        return order > 0 || (order == 0 && stream.label().compareTo(arn.group(3)) > 0);
    }

    private static ObjectNode summary(Table table, ChangeStream stream) {
        return Replies.object()
                .put("StreamArn", table.streamArn(stream))
                .put("StreamLabel", stream.label())
                .put("TableName", table.name());
    }

    private Uni<ObjectNode> describe(Call call) {
        Input input = call.input();
        String arn = input.get("StreamArn").required().text();
        String after = shardId(input.get("ExclusiveStartShardId"));
        if (input.has("ShardFilter")) {
            Input filter = input.get("ShardFilter").object();
            filter.get("Type").required().oneOf("CHILD_SHARDS");
            shardId(filter.get("ShardId").required());
        }
        long limit = input.get("Limit").number(1, MAX_LISTED, MAX_LISTED);
        input.check();
        return require(call, arn)
                .chain(found -> ends(found).map(ends -> {
                    ObjectNode description = description(found, ends);
                    ArrayNode shards = description.putArray("Shards");
                    List<String> ids = found.shardIds();
                    // The only ShardFilter asks for the children of a shard. Shards never split, so it matches none.
                    for (int number = 0; number < ids.size() && !input.has("ShardFilter"); number++) {
                        if (shards.size() == limit) {
                            description.put("LastEvaluatedShardId", ids.get(number - 1));
                            break;
                        }
                        if (ids.get(number).compareTo(after) > 0) {
                            shards.addObject()
                                    .put("ShardId", ids.get(number))
                                    .set("SequenceNumberRange", range(found.shard(number), ends));
                        }
                    }
                    return Replies.object().set("StreamDescription", description);
                }));
    }

    private static String shardId(Input.Member given) {
        return given.length(28, 65).text();
    }

    /**
     * Returns the position after the last event of each closed shard. When a stream is disabled, each shard closes once
     * its last events are published, and the stream is DISABLING until all have.
     */
    private Uni<List<Position>> ends(TableStream found) {
        if (!found.hasEnded()) {
            return Uni.createFrom().item(List.of());
        }
        return changes.ends(found.bucket(), found.stream())
                .map(all -> all.stream()
                        .map(StreamOperations::found)
                        .filter(ChangesOutcome.Found::isEnd)
                        .map(ChangesOutcome.Found::next)
                        .toList());
    }

    private static ObjectNode description(TableStream found, List<Position> ends) {
        Table table = found.table();
        String ifEnded = ends.size() == found.stream().shards() ? "DISABLED" : "DISABLING";
        return summary(table, found.stream())
                .put("StreamStatus", found.hasEnded() ? ifEnded : "ENABLED")
                .put(StreamSettings.VIEW, table.streamView())
                .put(
                        "CreationRequestDateTime",
                        BigDecimal.valueOf(found.stream().beganMillis(), 3))
                .set("KeySchema", table.definition().path(Table.DESCRIPTION).path("KeySchema"));
    }

    private static ObjectNode range(Shard shard, List<Position> ends) {
        ObjectNode range = Replies.object().put("StartingSequenceNumber", SequenceNumbers.of(Position.first(shard)));
        for (Position end : ends) {
            if (end.shard().equals(shard)) {
                range.put("EndingSequenceNumber", SequenceNumbers.ofLastPage(end));
            }
        }
        return range;
    }

    private Uni<ObjectNode> iterator(Call call) {
        Input input = call.input();
        String arn = input.get("StreamArn").required().text();
        String id = shardId(input.get("ShardId").required());
        String number = input.get("SequenceNumber").length(21, 40).text();
        String type = input.get("ShardIteratorType")
                .required()
                .oneOf("AFTER_SEQUENCE_NUMBER", "LATEST", "AT_SEQUENCE_NUMBER", "TRIM_HORIZON");
        input.check();
        if (type.endsWith("NUMBER") != input.has("SequenceNumber")) {
            throw Refusal.invalid(
                    "SequenceNumber must be given with AT_SEQUENCE_NUMBER and AFTER_SEQUENCE_NUMBER, and only then");
        }

        return require(call, arn)
                .chain(stream ->
                        position(stream, id, type, number, call.memory().forStream()))
                .map(at -> Replies.object().put("ShardIterator", arn + '|' + at.text()));
    }

    private Uni<Position> position(TableStream stream, String id, String type, String number, Reservation memory) {
        if (!stream.shardIds().contains(id)) {
            throw new Refusal(Refusal.Kind.NOT_FOUND, "Requested resource not found: Shard does not exist");
        }
        Shard shard = stream.shard(stream.shardIds().indexOf(id));
        return switch (type) {
            case "LATEST" -> changes.end(shard).map(outcome -> found(outcome).next());
            case "TRIM_HORIZON" ->
                changes.start(shard, memory).map(outcome -> found(outcome).next());
            case "AT_SEQUENCE_NUMBER" -> checked(SequenceNumbers.parse(shard, number), memory);
            default -> after(SequenceNumbers.parse(shard, number), memory);
        };
    }

    /**
     * Returns the position after the record at {@code at}. A shard's StartingSequenceNumber may be lower than that of
     * its first record. It then names no record to skip, and is returned as it is.
     */
    private Uni<Position> after(Position at, Reservation memory) {
        Uni<Position> next = checked(new Position(at.shard(), at.page(), at.index() + 1, at.stamp()), memory);
        return at.equals(Position.first(at.shard()))
                ? next.onFailure(Refusal.class).recoverWithUni(() -> checked(at, memory))
                : next;
    }

    /** Fails if the stream no longer has the position. */
    private Uni<Position> checked(Position position, Reservation memory) {
        // Reads at most one event, without waiting.
        return changes.read(new ChangeStreams.Query(position, 1, 0, /* wantsValues= */ false, memory))
                .invoke(StreamOperations::found)
                .replaceWith(position);
    }

    private static ChangesOutcome.Found found(ChangesOutcome outcome) {
        return switch (outcome) {
            case ChangesOutcome.Found found -> found;
            case ChangesOutcome.Gone gone -> throw new Refusal(Refusal.Kind.TRIMMED, gone.detail());
            case ChangesOutcome.Failed failed ->
                throw ProblemReply.of(failed.failure(), failed.detail()).toException();
        };
    }

    private Uni<ObjectNode> records(Call call) {
        String[] parts = call.input()
                .get("ShardIterator")
                .required()
                .length(1, 2_048)
                .text()
                .split("\\|", 2);
        int limit = (int) call.input().get("Limit").number(1, ChangeStreams.MAX_LIMIT, ChangeStreams.MAX_LIMIT);
        call.input().check();
        if (parts.length != 2) {
            throw Refusal.invalid("Invalid ShardIterator");
        }
        return require(call, parts[0]).chain(stream -> {
            Position from = Position.parse(stream.bucket(), parts[1]);
            if (from == null || from.shard().stream() != stream.stream().id()) {
                throw Refusal.invalid("Invalid ShardIterator");
            }
            Reservation memory = call.memory().forStream();
            return changes.read(new ChangeStreams.Query(from, limit, WAIT_MILLIS, /* wantsValues= */ false, memory))
                    .map(StreamOperations::found)
                    .invoke(found -> BodyMemory.require(memory, weight(found)))
                    .map(found -> page(parts[0], stream.table(), found));
        });
    }

    /** Estimates the memory for the answer: its JSON three times, and both items of one event decoded. */
    private static long weight(ChangesOutcome.Found found) {
        long jsonBytes = 0;
        long decodedBytes = 0;
        for (ChangesOutcome.Event event : found.events()) {
            ValueChange change = Objects.requireNonNull(event.change());
            jsonBytes += change.sizeBytes();
            decodedBytes = Math.max(
                    decodedBytes,
                    StoredItems.weight(change.before().content().value())
                            + StoredItems.weight(change.after().content().value()));
        }
        return 3 * jsonBytes + decodedBytes;
    }

    private static ObjectNode page(String arn, Table table, ChangesOutcome.Found found) {
        ObjectNode answer = Replies.object();
        if (!found.isEnd()) {
            answer.put("NextShardIterator", arn + '|' + found.next().text());
        }
        String region = partsOf(arn).group(1);
        found.events().stream()
                .map(event -> record(table, region, event))
                .filter(Objects::nonNull)
                .forEach(answer.putArray("Records")::add);
        return answer;
    }

    /** Returns null for a write that has changed nothing. */
    private static @Nullable JsonNode record(Table table, String region, ChangesOutcome.Event event) {
        ValueChange change = Objects.requireNonNull(event.change());
        Item before = table.itemIn(change.before().content().value());
        Item after = table.itemIn(change.after().content().value());
        if (Objects.equals(before, after)) {
            return null;
        }
        byte[] id = Bytes.utf8(event.at().text()).sha256().array();
        ObjectNode record = Replies.object()
                .put("eventID", HexFormat.of().formatHex(id, 0, 16))
                .put("eventName", before == null ? "INSERT" : after == null ? "REMOVE" : "MODIFY")
                .put("eventVersion", "1.1")
                .put("eventSource", "aws:dynamodb")
                .put("awsRegion", region);
        if (change.isExpiry()) {
            record.putObject("userIdentity")
                    .put("PrincipalId", "dynamodb.amazonaws.com")
                    .put("Type", "Service");
        }
        String view = table.streamView();
        ObjectNode shown = record.putObject("dynamodb")
                .put("ApproximateCreationDateTime", change.wallMillis() / 1_000)
                .put("SequenceNumber", SequenceNumbers.of(event.at()))
                .put(StreamSettings.VIEW, view);
        Item key = Objects.requireNonNullElse(after, before).only(table.key().names());
        int bytes = show(shown, "Keys", key)
                + show(shown, "NewImage", view.contains("NEW") ? after : null)
                + show(shown, "OldImage", view.contains("OLD") ? before : null);
        shown.put("SizeBytes", bytes);
        return record;
    }

    /** Adds the item, unless it is null, and returns its size. */
    private static int show(ObjectNode into, String name, @Nullable Item item) {
        if (item == null) {
            return 0;
        }
        into.set(name, WireItems.json(item));
        return item.itemBytes();
    }
}
