package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.table.TableClient;
import dev.gramme.tools.table.TableClient.Answer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Spoils the answers of an {@link AwsModel}, as AWS's API reference allows, or as emulators and proxies do.
 *
 * <p>No client can cope with a source that keeps giving the same plausible but false answer. So this one ends a closed
 * shard early, or denies a position, at most twice before it returns a record of that shard or its true end, and omits
 * a shard from at most one of any three listings.
 */
final class SourceFaults implements TableClient.Transport {
    enum Fault {
        OUTAGE,
        EXPIRED_CREDENTIALS,
        /** Status 200 with {@code {}}, several times in a row. */
        BLANK_ANSWERS,
        WRONG_TYPES,
        SHORT_SCAN_PAGE,
        NO_ITERATOR_IN_OPEN_SHARD,
        NO_ITERATOR_IN_CLOSED_SHARD,
        FALSELY_GONE,
        OMITTED_SHARD,
        ONE_ITEM_PER_BATCH,
        NO_ENDING_SEQUENCE,
        NO_PARENT,
        NO_STATUS,
        NO_RECORD_TIME,
        RECORD_TIME_IN_MILLIS,
        IMAGE_WITHOUT_KEYS,
        OVERSIZED_PAGE
    }

    final Set<Fault> enabled = EnumSet.noneOf(Fault.class);
    private final AwsModel aws;
    private final Random random;
    private final Map<String, Integer> liesByShard = new HashMap<>();
    private int honestListings;
    private long downUntilMillis;
    private int blankAnswers;
    private boolean haveExpired;

    SourceFaults(AwsModel aws, Random random) {
        this.aws = aws;
        this.random = random;
    }

    private boolean strikes(Fault fault, int oneIn) {
        if (!enabled.contains(fault) || random.nextInt(oneIn) != 0) {
            return false;
        }
        aws.seen.add(fault.name());
        return true;
    }

    @Override
    public boolean renewCredentials(boolean expired) {
        // The script that replaces them may be late.
        haveExpired = random.nextBoolean();
        return true;
    }

    @Override
    public Answer send(String target, String id, Bytes body) {
        if (strikes(Fault.OUTAGE, 400)) {
            downUntilMillis = aws.nowMillis + random.nextInt(300_000);
        }
        if (aws.nowMillis < downUntilMillis) {
            aws.step(10_000);
            if (random.nextBoolean()) {
                throw new RequestFailedException("no connection", false);
            }
            return new Answer(502, Bytes.utf8("<html>Bad Gateway</html>"));
        }
        haveExpired |= strikes(Fault.EXPIRED_CREDENTIALS, 200);
        if (haveExpired) {
            aws.step(2_000);
            return error("ExpiredTokenException");
        }
        blankAnswers += strikes(Fault.BLANK_ANSWERS, 100) ? 1 + random.nextInt(12) : 0;
        if (blankAnswers > 0) {
            blankAnswers--;
            return new Answer(200, Bytes.utf8("{}"));
        }
        return spoil(target, (ObjectNode) StoredItems.parse(body));
    }

    private static Answer error(String type) {
        return new Answer(400, StoredItems.bytes(TableClient.object().put("__type", "com.amazon#" + type)));
    }

    private Answer spoil(String target, ObjectNode request) {
        String shard = request.path("ShardIterator").asText().split("/", 2)[0];
        if (!shard.isEmpty() && mayLie(shard, Fault.FALSELY_GONE, 20)) {
            return error(random.nextBoolean() ? "TrimmedDataAccessException" : "ResourceNotFoundException");
        }
        if (request.has("Limit") && strikes(Fault.OVERSIZED_PAGE, 10)) {
            request.put("Limit", 1_000);
        }
        ArrayNode withheld = withhold(request);
        Answer answer = aws.send(target, "", StoredItems.bytes(request));
        if (answer.status() != 200 || !(StoredItems.parse(answer.body()) instanceof ObjectNode json)) {
            return answer;
        }
        if (strikes(Fault.WRONG_TYPES, 40) && !json.isEmpty()) {
            List<String> names = json.propertyStream().map(Map.Entry::getKey).toList();
            json.putArray(names.get(random.nextInt(names.size()))).add(7);
            return new Answer(200, StoredItems.bytes(json));
        }
        if (!withheld.isEmpty()) {
            json.withArray("/UnprocessedKeys/orders/Keys").addAll(withheld);
        } else if (!shard.isEmpty()) {
            spoilRecords(shard, json);
        } else if (json.path("StreamDescription") instanceof ObjectNode description) {
            spoilShards(request, description);
        } else if (json.path("Items") instanceof ArrayNode items && strikes(Fault.SHORT_SCAN_PAGE, 10)) {
            items.remove(0);
        }
        return new Answer(200, StoredItems.bytes(json));
    }

    private ArrayNode withhold(ObjectNode request) {
        ArrayNode withheld = request.arrayNode();
        if (request.at("/RequestItems/orders/Keys") instanceof ArrayNode keys && strikes(Fault.ONE_ITEM_PER_BATCH, 1)) {
            while (keys.size() > 1) {
                withheld.add(keys.remove(1));
            }
        }
        return withheld;
    }

    private boolean mayLie(String shard, Fault fault, int oneIn) {
        if (liesByShard.getOrDefault(shard, 0) >= 1 + (fault == Fault.FALSELY_GONE ? 1 : 0) || !strikes(fault, oneIn)) {
            return false;
        }
        liesByShard.merge(shard, 1, Integer::sum);
        return true;
    }

    private void spoilRecords(String shard, ObjectNode page) {
        if (aws.isOpen(shard)
                ? strikes(Fault.NO_ITERATOR_IN_OPEN_SHARD, page.has("Records") ? 6 : 2)
                : mayLie(shard, Fault.NO_ITERATOR_IN_CLOSED_SHARD, 3)) {
            page.remove("NextShardIterator");
            page.putArray("Records");
        } else if (page.has("Records")) {
            liesByShard.remove(shard);
        } else if (random.nextInt(4) > 0) {
            page.putArray("Records");
        }
        each(page.path("Records"), record -> {
            ObjectNode change = record.withObjectProperty("dynamodb");
            if (strikes(Fault.NO_RECORD_TIME, 3)) {
                change.remove("ApproximateCreationDateTime");
            } else if (strikes(Fault.RECORD_TIME_IN_MILLIS, 1)) {
                change.put(
                        "ApproximateCreationDateTime",
                        1_000 * change.path("ApproximateCreationDateTime").asLong());
            }
            if (strikes(Fault.IMAGE_WITHOUT_KEYS, 2)) {
                ObjectNode image = change.withObjectProperty("Keys");
                image.putObject("version").put("S", "stale");
                change.set("OldImage", change.remove("Keys"));
            }
        });
    }

    private void spoilShards(ObjectNode request, ObjectNode description) {
        if (!description.has("LastEvaluatedShardId")) {
            honestListings++;
        }
        if (description.path("Shards") instanceof ArrayNode shards
                && honestListings > 2
                && strikes(Fault.OMITTED_SHARD, 3)) {
            shards.remove(shards.size() - 1);
            honestListings = description.has("LastEvaluatedShardId") ? -1 : 0;
        }
        if (!request.has("ExclusiveStartShardId") && description.has("Shards") && strikes(Fault.NO_STATUS, 4)) {
            description.remove("StreamStatus");
        }
        each(description.path("Shards"), shard -> {
            if (strikes(Fault.NO_ENDING_SEQUENCE, 1)) {
                shard.remove("SequenceNumberRange");
            }
            if (strikes(Fault.NO_PARENT, 1)) {
                shard.remove("ParentShardId");
            }
        });
    }

    private static void each(JsonNode list, Consumer<ObjectNode> task) {
        list.forEach(element -> task.accept((ObjectNode) element));
    }
}
