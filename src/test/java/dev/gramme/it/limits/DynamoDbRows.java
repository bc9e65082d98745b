package dev.gramme.it.limits;

import static dev.gramme.it.limits.Fixture.item;
import static dev.gramme.it.limits.Fixture.key;
import static dev.gramme.it.limits.Request.joined;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The data operations of DynamoDB's API. Rows that delete come after those that need the items. */
final class DynamoDbRows {
    /** Operations that read and write no items. */
    static final List<String> WITHOUT_VALUES = List.of("""
        CreateTable DescribeTable ListTables UpdateTable DeleteTable TagResource UntagResource ListTagsOfResource
        UpdateTimeToLive DescribeTimeToLive DescribeContinuousBackups DescribeEndpoints DescribeLimits ListStreams
        DescribeStream UpdateContinuousBackups ListBackups ListExports ListImports ListGlobalTables
        ListContributorInsights DescribeBackup DescribeExport DescribeImport DescribeGlobalTable
        DescribeGlobalTableSettings DescribeTableReplicaAutoScaling DescribeKinesisStreamingDestination
        DisableKinesisStreamingDestination DescribeContributorInsights UpdateContributorInsights GetResourcePolicy
        DeleteResourcePolicy""".split("\\s+"));

    private static final String QUERY =
            "'KeyConditionExpression':'id = :a','ExpressionAttributeValues':{':a':{'S':'a'}}";
    private static final String BY_INDEX = QUERY + ",'IndexName':'places','Select':'ALL_ATTRIBUTES','Limit':12";
    private static final String ADD =
            ",'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'1'}},'ReturnValues':'ALL_NEW'";
    private static final String FAILING =
            ",'ConditionExpression':'attribute_not_exists(id)','ReturnValuesOnConditionCheckFailure':'ALL_OLD'";

    private final Fixture data;

    DynamoDbRows(Fixture data) {
        this.data = data;
    }

    Stream<Row> all() {
        return Stream.of(reads(), rejected(), writes()).flatMap(List::stream);
    }

    private List<Row> reads() {
        return List.of(
                each("GetItem", "longest", i -> onKey(data.longItems(), i, "")),
                each("GetItem", "heaviest", i -> onKey(data.heavyItems(), i % 2, "")),
                same(
                        "BatchGetItem",
                        "longest",
                        () -> "{'RequestItems':{'" + data.longItems() + "':{'Keys':["
                                + joined(100, i -> key(i - Fixture.SMALL_KEYS)) + "]}}}"),
                same("Scan", "longest", () -> on(data.longItems(), "'ConsistentRead':true")),
                same("Query", "heaviest", () -> on(data.heavyItems(), QUERY)),
                same("Query", "index", () -> on(data.longItems(), BY_INDEX)),
                same("Query", "consistent index", () -> on(data.plainItems(), BY_INDEX + ",'ConsistentRead':true")),
                each(
                        "TransactGetItems",
                        "longest",
                        i -> transaction(3, "Get", n -> onKey(data.longItems(), (3 * i + n) % Row.CLIENTS, ""))),
                same("ExecuteStatement", "heaviest", () -> select(data.heavyItems(), "IN [0, 1]")),
                same(
                        "BatchExecuteStatement",
                        "longest",
                        () -> "{'Statements':[" + joined(25, n -> select(data.longItems(), "= " + n)) + "]}"),
                each(
                        "ExecuteTransaction",
                        "longest",
                        i -> "{'TransactStatements':["
                                + joined(3, n -> select(data.longItems(), "= " + (3 * i + n) % Row.CLIENTS)) + "]}"),
                same("GetShardIterator", "heaviest", data::startOfShard),
                Row.of("GetRecords", "heaviest", 200, Row.same(() -> data.getRecords(data.startOfShard())))
                        .showing("eventID"));
    }

    private List<Row> rejected() {
        return List.of(
                failing(
                        "ValidationException",
                        same(
                                "Scan",
                                "too long a filter",
                                () -> on(data.plainItems(), "'FilterExpression':'" + "(".repeat(8_000_000) + "'"))),
                failing(
                        "ValidationException",
                        same(
                                "PutItem",
                                "too many values",
                                () -> put(data.plainItems(), 0, "{'L':[" + "{},".repeat(2_500_000) + "{}]}"))),
                failing(
                        "ValidationException",
                        same(
                                "UpdateItem",
                                "too large a result",
                                () -> onKey(
                                        data.heavyItems(),
                                        0,
                                        ",'UpdateExpression':'SET " + joined(170, i -> "a" + i + "=list_append(v,v)")
                                                + "'"))),
                failing(
                        "ConditionalCheckFailed",
                        each("DeleteItem", "failed condition", i -> onKey(data.longItems(), i, FAILING))));
    }

    private List<Row> writes() {
        String list = "{'L':[" + joined(60_000, i -> "{'N':'" + i % 10 + "'}") + "]}";
        return List.of(
                same("PutItem", "heaviest", () -> put(data.plainItems(), 99, Fixture.HEAVIEST_ATTRIBUTE)),
                each("UpdateItem", "longest", i -> onKey(data.longItems(), i, ADD)),
                each("UpdateItem", "always writable", i -> onKey(data.mergedItems(), i % 25, ADD)),
                same(
                        "TransactWriteItems",
                        "puts",
                        () -> transaction(10, "Put", n -> put(data.plainItems(), n, Fixture.PLAIN_ATTRIBUTE))),
                same(
                        "BatchWriteItem",
                        "puts",
                        () -> batch(data.plainItems(), n -> "{'PutRequest':{'Item':" + item(n, list) + "}}")),
                same(
                        "BatchWriteItem",
                        "deletes",
                        () -> batch(data.mergedItems(), n -> "{'DeleteRequest':{'Key':" + key(n) + "}}")),
                each("DeleteItem", "longest", i -> onKey(data.longItems(), i, ",'ReturnValues':'ALL_OLD'")));
    }

    private static Row each(String operation, String variant, IntFunction<String> json) {
        return Row.of(operation, variant, 200, client -> Request.dynamo(operation, json.apply(client)));
    }

    private static Row same(String operation, String variant, Supplier<String> json) {
        return Row.of(operation, variant, 200, Row.same(() -> Request.dynamo(operation, json.get())));
    }

    private static Row failing(String error, Row row) {
        return new Row(row.operation(), row.variant(), row.requests(), 400, error);
    }

    private static String on(String table, String parameters) {
        return "{'TableName':'" + table + "'," + parameters + "}";
    }

    private static String onKey(String table, int number, String more) {
        return on(table, "'Key':" + key(number) + more);
    }

    private static String put(String table, int number, String attribute) {
        return on(table, "'Item':" + item(number, attribute));
    }

    private static String batch(String table, IntFunction<String> write) {
        return "{'RequestItems':{'" + table + "':[" + joined(25, write) + "]}}";
    }

    private static String transaction(int count, String kind, IntFunction<String> part) {
        return "{'TransactItems':[" + joined(count, n -> "{'" + kind + "':" + part.apply(n) + "}") + "]}";
    }

    private static String select(String table, String test) {
        return "{'Statement':'SELECT * FROM \\\"" + table + "\\\" WHERE id = ? AND nr " + test
                + "','Parameters':[{'S':'a'}]}";
    }
}
