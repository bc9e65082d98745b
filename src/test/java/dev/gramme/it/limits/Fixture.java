package dev.gramme.it.limits;

import static dev.gramme.it.limits.Request.joined;
import static dev.gramme.it.limits.Row.CLIENTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Buckets and tables with the largest values, each filled at its first use. Clients have their own keys, so they share
 * no value in memory.
 */
final class Fixture {
    static final int MAX_VALUE_BYTES = 1 << 20;
    static final String LARGEST_JSON = "{'tag':'a','text':'" + "x".repeat(MAX_VALUE_BYTES - 100) + "'}";

    /** Control characters take six times their size in JSON. */
    static final String LONGEST_ATTRIBUTE = "{'S':'" + "\\u0001".repeat(409_000) + "'}";

    /** Takes the most memory when it is decoded. */
    static final String HEAVIEST_ATTRIBUTE = "{'L':[" + joined(409_000, i -> "{'S':''}") + "]}";

    static final String PLAIN_ATTRIBUTE = "{'S':'" + "x".repeat(409_000) + "'}";

    /** Small values come first, so that a request that goes by their size begins many reads at once. */
    static final int SMALL_KEYS = 8;

    private final int port;
    private final Set<String> filled = new HashSet<>();

    Fixture(int port) {
        this.port = port;
    }

    /** Repeats a request for as long as the node refuses it. */
    Answer until(Request request, Predicate<Answer> isSuccess) {
        Answer last = Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .pollInSameThread()
                .until(() -> request.sendTo(port), answer -> isSuccess.test(answer) || !answer.isRefusal());
        assertThat(last).as(request.head()).matches(isSuccess);
        return last;
    }

    Answer must(Request request) {
        return until(request, answer -> answer.status() < 300);
    }

    private String bucket(String name, String properties, IntConsumer fill) {
        if (filled.add(name)) {
            must(Request.of("PUT", "/v1/buckets/" + name).json(properties));
            IntStream.range(-SMALL_KEYS, CLIENTS).forEach(fill);
        }
        return name;
    }

    private void put(String prefix, int number) {
        must(Request.of("PUT", "/v1/kv/" + prefix + number).json(number < 0 ? "{'tag':'a'}" : LARGEST_JSON));
    }

    /** Records beneath the key {@code k}, with an index and a stream of keys. */
    String records() {
        return bucket(
                "records",
                "{'conflictPolicy':'last-write-wins','records':true,'changes':'keys','indexes':{'tag':['/tag']}}",
                i -> put("records/k/", i));
    }

    String documents() {
        return bucket("documents", "{'conflictPolicy':'merge'}", i -> put("documents/", i));
    }

    String strong() {
        return bucket("strong", "{'consistency':'strong'}", i -> put("strong/", i));
    }

    /** Has a few changes of one key. */
    String history() {
        return bucket("history", "{'consistency':'strong','changes':'history'}", i -> {
            if (i >= 0 && i < 3) {
                must(Request.of("PUT", "/v1/kv/history/k").body(controlCharacters(MAX_VALUE_BYTES)));
            }
        });
    }

    /** Each key has 4 MiB of siblings. A restore writes them at less than half the cost of puts. */
    String siblings() {
        return bucket("siblings", "{'conflictPolicy':'siblings'}", i -> {
            if (i < 0) {
                put("siblings/", i);
            } else {
                must(restore(Stream.of(Key.of("siblings", "" + i))));
            }
        });
    }

    static Request restore(Stream<Key> keys) {
        Content content = Content.value(Bytes.of(controlCharacters(MAX_VALUE_BYTES - 1_000)), "text/plain");
        VersionSet state = IntStream.rangeClosed(1, 4)
                .mapToObj(actor -> Register.alone(new Version(new Dot(actor, 1), 1, content)))
                .reduce(VersionSet.EMPTY, VersionSet::merge);
        List<Message.KeyState> records =
                keys.sorted().map(key -> new Message.KeyState(key, 0, state)).toList();
        return Request.of("POST", "/v1/restore?stamp=any")
                .header("Content-Type", "application/octet-stream")
                .body(new BackupPage(true, records, true).encode());
    }

    static byte[] controlCharacters(int count) {
        return Bytes.utf8("\1".repeat(count)).array();
    }

    static String key(int number) {
        return "{'id':{'S':'a'},'nr':{'N':'" + number + "'}}";
    }

    static String item(int number, String attribute) {
        return "{'id':{'S':'a'},'nr':{'N':'" + number + "'},'place':{'N':'" + number + "'},'v':" + attribute + "}";
    }

    private String table(String name, String settings, int items, String attribute) {
        if (filled.add(name)) {
            until(
                    Request.dynamo("CreateTable", """
        {'TableName':'%s','BillingMode':'PAY_PER_REQUEST',%s
         'KeySchema':[{'AttributeName':'id','KeyType':'HASH'},{'AttributeName':'nr','KeyType':'RANGE'}],
         'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'},
           {'AttributeName':'nr','AttributeType':'N'},{'AttributeName':'place','AttributeType':'N'}],
         'LocalSecondaryIndexes':[{'IndexName':'places','Projection':{'ProjectionType':'KEYS_ONLY'},'KeySchema':[
           {'AttributeName':'id','KeyType':'HASH'},{'AttributeName':'place','KeyType':'RANGE'}]}]}""".formatted(name, settings)),
                    answer -> answer.status() == 200 || answer.text().contains("ResourceInUse"));
            for (int i = -SMALL_KEYS; i < items; i++) {
                must(Request.dynamo(
                        "PutItem",
                        "{'TableName':'" + name + "','Item':" + item(i, i < 0 ? "{'S':''}" : attribute) + "}"));
            }
        }
        return name;
    }

    String longItems() {
        return table("long", "", CLIENTS, LONGEST_ATTRIBUTE);
    }

    String plainItems() {
        return table("plain", "", 10, PLAIN_ATTRIBUTE);
    }

    String mergedItems() {
        return table("merged", "'Tags':[{'Key':'gramme:always-writable','Value':'true'}],", 25, PLAIN_ATTRIBUTE);
    }

    /** Has two such items, and a stream. */
    String heavyItems() {
        return table(
                "heavy",
                "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'},",
                2,
                HEAVIEST_ATTRIBUTE);
    }

    /** Returns the parameters of GetShardIterator for the shard with the changes of {@link #heavyItems}. */
    String startOfShard() {
        String arn = must(Request.dynamo("ListStreams", "{'TableName':'" + heavyItems() + "'}"))
                .fields("StreamArn")
                .getFirst();
        List<String> starts =
                must(Request.dynamo("DescribeStream", "{'StreamArn':'" + arn + "'}")).fields("ShardId").stream()
                        .map(id ->
                                "{'StreamArn':'" + arn + "','ShardId':'" + id + "','ShardIteratorType':'TRIM_HORIZON'}")
                        .toList();
        return Awaitility.await()
                .atMost(Duration.ofMinutes(4))
                .until(
                        () -> starts.stream()
                                .filter(start -> must(getRecords(start)).text().contains("eventID"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    Request getRecords(String start) {
        String iterator = must(Request.dynamo("GetShardIterator", start))
                .fields("ShardIterator")
                .getFirst();
        return Request.dynamo("GetRecords", "{'ShardIterator':'" + iterator + "'}");
    }
}
