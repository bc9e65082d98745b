package dev.gramme.protocol.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.changes.SequenceNumbers;
import dev.gramme.protocol.message.Shard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the shards of a bucket's or a table's stream, and gives each event the position from which to go on after it.
 * Its methods throw {@link IncompleteAnswerException}, and whatever the {@link StreamApi} throws. It has no state.
 */
public final class ShardReader {
    public static final String START = "start";

    private static final String ITERATOR = "NextShardIterator";

    private final StreamApi api;
    private final String bucket;
    private final @Nullable Table table;
    private final boolean showsPositions;

    /**
     * @param table null unless the bucket is to be read as this table
     * @param showsPositions whether a table's records get a field that those of Lambda lack
     */
    public ShardReader(StreamApi api, String bucket, @Nullable Table table, boolean showsPositions) {
        this.api = api;
        this.bucket = bucket;
        this.table = table;
        this.showsPositions = showsPositions;
    }

    public static boolean isKeyword(String position) {
        return position.equals("now") || position.equals(START);
    }

    /** @param given one keyword for all shards, or a list of positions and keywords, separated by commas */
    public List<String> resolve(String given, int shards) {
        List<String> positions =
                new ArrayList<>(isKeyword(given) ? Collections.nCopies(shards, given) : List.of(given.split(",")));
        for (int shard = 0; shard < positions.size(); shard++) {
            if (isKeyword(positions.get(shard))) {
                positions.set(shard, locate(positions.get(shard), shard).text());
            }
        }
        return positions;
    }

    private Position locate(String keyword, int shard) {
        return parse(ChangesJson.parse(api.locate(keyword, shard)).next());
    }

    /** Returns the oldest position of this shard; null if it does not belong to the present stream. */
    public @Nullable Position startOf(Shard shard) {
        try {
            Position start = locate(START, shard.number());
            return start.shard().equals(shard) ? start : null;
        } catch (StreamApi.GoneException noSuchShard) {
            return null;
        }
    }

    public Shard shardOf(String position) {
        return Objects.requireNonNull(Position.parse(bucket, position)).shard();
    }

    public ShardRead read(String position) {
        try {
            return table == null ? changes(position, /* withValues= */ true) : records(table, position);
        } catch (StreamApi.GoneException gone) {
            String reason = String.valueOf(gone.getMessage());
            if (!gone.isEnd()) {
                return new ShardRead.Gone(reason);
            }
            return new ShardRead.Ended(table == null ? reason : "the stream of table " + table.name() + " has ended");
        }
    }

    /** Parses all positions only to check them, so that an incomplete answer is repeated instead of being saved. */
    private ShardRead.Events changes(String position, boolean withValues) {
        ShardRead.Events page = ChangesJson.parse(api.changes(position, withValues));
        page.events().forEach(event -> parse(event.position()));
        parse(page.next());
        return page;
    }

    private Position parse(String position) {
        if (Position.parse(bucket, position) instanceof Position parsed) {
            return parsed;
        }
        throw new IncompleteAnswerException("it lacks a position");
    }

    /** A node's shard iterator is the stream's ARN and a position, so a table has the same positions as its bucket. */
    private ShardRead.Events records(Table of, String position) {
        Shard shard = shardOf(position);
        // Only the stream's id goes into the ARN, so the other two arguments do not matter.
        String arn = of.streamArn(new ChangeStream(/* isHistory= */ true, /* shards= */ 1, shard.stream()));
        JsonNode page = api.records(arn + '|' + position, ChangeStreams.MAX_LIMIT);
        if (!page.hasNonNull(ITERATOR)) {
            // Either the shard ends here or the answer is incomplete. The REST API reports an end explicitly. If it has
            // changes instead, ask for just that many, which stops before the end and so yields an iterator.
            int left = changes(position, /* withValues= */ false).events().size();
            page = api.records(arn + '|' + position, Math.max(1, left));
        }
        String iterator = page.path(ITERATOR).asText();
        String next = parse(iterator.substring(iterator.indexOf('|') + 1)).text();
        if (!page.path("Records").isArray()) {
            throw new IncompleteAnswerException("it has no list of records");
        }
        // A record does not tell whether it is the last of its page, and a position inside a page expires with that
        // page, even if no event follows for days. So each event leads to the next one, and the last to the iterator.
        List<StreamEvent> events = new ArrayList<>();
        String after = next;
        for (JsonNode record : page.path("Records").valueStream().toList().reversed()) {
            String number = record.at("/dynamodb/SequenceNumber").asText();
            String at = positionOf(number, shard);
            events.add(new StreamEvent(StoredItems.bytes(forLambda((ObjectNode) record, arn, after)), number, after));
            after = at;
        }
        return new ShardRead.Events(events.reversed(), next);
    }

    private static String positionOf(String sequenceNumber, Shard shard) {
        try {
            return SequenceNumbers.parse(shard, sequenceNumber).text();
        } catch (Refusal e) {
            throw new IncompleteAnswerException("a record lacks its sequence number");
        }
    }

    private ObjectNode forLambda(ObjectNode record, String arn, String after) {
        record.put("eventSourceARN", arn);
        // Lambda spells these two fields in lower case, unlike GetRecords.
        if (record.get("userIdentity") instanceof ObjectNode identity) {
            identity.set("principalId", identity.remove("PrincipalId"));
            identity.set("type", identity.remove("Type"));
        }
        return showsPositions ? record.put("position", after) : record;
    }
}
