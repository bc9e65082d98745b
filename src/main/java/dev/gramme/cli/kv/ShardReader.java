package dev.gramme.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.ChangeList;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.changes.SequenceNumbers;
import dev.gramme.protocol.message.Shard;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the pages of a change stream for {@link WatchCommand}. While no node answers, it waits. Thread-safe. */
final class ShardReader {
    private static final int WAIT_SECONDS = 5;
    static final Duration PATIENCE = Duration.ofSeconds(WAIT_SECONDS + 10);

    /**
     * @param shard its index among the positions
     * @param end a message if the shard ends with this page; null otherwise
     */
    record Page(
            int shard,
            List<WatchedEvent> events,
            String next,
            @Nullable String end) {}

    private final RestClient nodes;
    private final NamedBucket source;
    private final TableClient tables;
    private final boolean showsPositions;
    private final String ifGone;

    /**
     * @param showsPositions whether a table's records get a field that those of Lambda lack
     * @param ifGone follows the error for a position that the stream no longer has
     */
    ShardReader(RestClient nodes, NamedBucket source, boolean showsPositions, String ifGone) {
        this.nodes = nodes;
        this.source = source;
        this.tables =
                TableClient.at(nodes, source.table() instanceof Table table ? table.name() : "", ShardReader::retries);
        this.showsPositions = showsPositions;
        this.ifGone = ifGone;
    }

    private static Retries retries() {
        return Retries.within(Retries.FOREVER).withWarning();
    }

    static String path(String bucket, String position) {
        return "/v1/changes/" + RestPaths.encodeBucket(bucket) + "?values=json&after=" + RestPaths.encode(position);
    }

    Page read(int shard, String position) throws IOException {
        return source.table() instanceof Table table ? records(table, shard, position) : events(shard, position);
    }

    private Page events(int shard, String position) throws IOException {
        HttpResponse<byte[]> response = nodes.sendIdempotent(
                path(source.bucket(), position) + "&wait=" + WAIT_SECONDS, PATIENCE, retries(), get -> get);
        if (response.statusCode() == 200) {
            List<WatchedEvent> events = WatchedEvent.allIn(response.body());
            return new Page(
                    shard,
                    events,
                    events.isEmpty() ? position : events.getLast().position(),
                    null);
        }
        String trouble = ProblemText.describe(response);
        if (response.headers().firstValue(ChangeList.ENDED_HEADER).isPresent()) {
            return new Page(shard, List.of(), position, trouble);
        }
        throw new RequestFailedException(trouble + (response.statusCode() == 410 ? ifGone : ""), false);
    }

    /** A node's shard iterator is the stream's ARN and a position, so a table has the same positions as its bucket. */
    private Page records(Table table, int shard, String position) {
        Shard from = Objects.requireNonNull(Position.parse(source.bucket(), position))
                .shard();
        String arn = table.streamArn(new ChangeStream(true, 1, from.stream()));
        JsonNode page;
        try {
            page = tables.call("GetRecords", TableClient.object().put("ShardIterator", arn + '|' + position));
        } catch (TableClient.RefusedException e) {
            throw e.isGone() ? new RequestFailedException(e.getMessage() + ifGone, false) : e;
        }
        List<WatchedEvent> events = page.path("Records")
                .valueStream()
                .map(each -> forLambda((ObjectNode) each, arn, from))
                .toList();
        String next = page.path("NextShardIterator").textValue();
        return next == null
                ? new Page(
                        shard,
                        events,
                        events.isEmpty() ? position : events.getLast().position(),
                        "the stream of " + source.text() + " has ended" + ifGone)
                : new Page(shard, events, next.substring(arn.length() + 1), null);
    }

    private WatchedEvent forLambda(ObjectNode record, String arn, Shard shard) {
        String number = record.at("/dynamodb/SequenceNumber").asText();
        Position at = SequenceNumbers.parse(shard, number);
        String after = new Position(shard, at.page(), at.index() + 1, at.stamp()).text();
        record.put("eventSourceARN", arn);
        if (record.get("userIdentity") instanceof ObjectNode identity) {
            identity.set("principalId", identity.remove("PrincipalId"));
            identity.set("type", identity.remove("Type"));
        }
        if (showsPositions) {
            record.put("position", after);
        }
        return new WatchedEvent(StoredItems.bytes(record), number, after);
    }
}
