package dev.gramme.http.cost;

import static dev.gramme.http.cost.Read.PAGE;
import static dev.gramme.http.cost.Read.each;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The reads of DynamoDB's API, and their data. The strong table {@code orders} and the always-writable {@code carts}
 * have all items under the partition key {@code ann}. The table {@code users} has no sort key, and {@code photos} has
 * large items.
 */
final class TableReads {
    private static final String ID = "{AttributeName:'id', AttributeType:'S'}";
    private static final String NR = "{AttributeName:'nr', AttributeType:'N'}";
    private static final String ORDER = "id:{S:'ann'}, nr:{N:'#'}";
    private static final String OF_ANN = "KeyConditionExpression:'id = :v', ExpressionAttributeValues:{':v':{S:'ann'}}";
    private static final String IN_OSLO =
            "KeyConditionExpression:'city = :v', ExpressionAttributeValues:{':v':{S:'Oslo'}}";
    private static final String SELECT_USER = "{Statement:\"SELECT * FROM users WHERE id = 'u#'\"}";

    private TableReads() {}

    static void create(MeteredCluster cluster) {
        create(
                cluster,
                "orders",
                key("id", "nr"),
                "AttributeDefinitions:[%s, %s, %s, %s]"
                        .formatted(ID, NR, ID.replace("id", "city"), NR.replace("nr", "price")),
                "LocalSecondaryIndexes:[%s]".formatted(index("by_price", "ALL", key("id", "price"))),
                "GlobalSecondaryIndexes:[%s]".formatted(index("by_city", "ALL", key("city", "nr"))),
                "StreamSpecification:{StreamEnabled:true, StreamViewType:'NEW_IMAGE'}");
        create(
                cluster,
                "carts",
                key("id", "nr"),
                "AttributeDefinitions:[%s, %s]".formatted(ID, NR),
                "Tags:[{Key:'gramme:always-writable', Value:'true'}]");
        create(
                cluster,
                "photos",
                key("id", "nr"),
                "AttributeDefinitions:[%s, %s, %s]".formatted(ID, NR, ID.replace("id", "city")),
                "GlobalSecondaryIndexes:[%s]".formatted(index("by_city", "KEYS_ONLY", key("city", "nr"))));
        for (String table : List.of("users", "empty")) {
            create(
                    cluster,
                    table,
                    "KeySchema:[{AttributeName:'id', KeyType:'HASH'}]",
                    "AttributeDefinitions:[" + ID + "]");
        }
    }

    /** Writes the items with these numbers, at most 25. */
    static void fill(MeteredCluster cluster, int from, int to) {
        // A stream is read in whole stored pages, so the oldest one must not depend on when its changes arrive.
        int first = Math.max(from, PAGE);
        if (from < first) {
            write(cluster, from, first);
            cluster.settle();
        }
        write(cluster, first, to);
    }

    private static void write(MeteredCluster cluster, int from, int to) {
        for (String table : List.of("orders", "carts", "users", "photos")) {
            String put = "{PutRequest:{Item:{%s, price:{N:'-#'}, city:{S:'Oslo'}, padding:{S:'%s'}}}}"
                    .formatted(
                            table.equals("users") ? "id:{S:'u#'}" : ORDER,
                            table.equals("photos") ? "p".repeat(3_000) : Read.PADDING);
            JsonNode answer =
                    cluster.dynamo("BatchWriteItem", "{RequestItems:{%s:%s}}".formatted(table, each(from, to, put)));
            assertThat(answer.get("UnprocessedItems")).isEmpty();
        }
    }

    static List<Read> rows() {
        String key = "Key:{" + ORDER.replace('#', '1') + "}";
        String gets = each(0, PAGE, "{Get:{TableName:'users', Key:{id:{S:'u#'}}}}");
        return List.of(
                call("GetItem", "TableName:'orders', " + key, "/Item", 1, 1),
                call("GetItem of an always-writable table", "TableName:'carts', " + key, "/Item", 1, 1),
                call(
                        "BatchGetItem",
                        "RequestItems:{orders:{Keys:" + each(0, PAGE, "{" + ORDER + "}") + "}}",
                        "/Responses/orders",
                        PAGE,
                        PAGE),
                call("TransactGetItems", "TransactItems:" + gets, "/Responses", PAGE, 4 * PAGE),
                page("Query", "TableName:'orders', " + OF_ANN, 1),
                page(
                        "Query consistent and backwards",
                        "TableName:'orders', ConsistentRead:true, ScanIndexForward:false, " + OF_ANN,
                        1),
                page("Query of an always-writable table", "TableName:'carts', " + OF_ANN, 1),
                page("Query of a local index", "TableName:'orders', IndexName:'by_price', " + OF_ANN, 1 + PAGE),
                page("Query of a global index", "TableName:'orders', IndexName:'by_city', " + IN_OSLO, 1 + PAGE),
                page("Scan of one partition key", "TableName:'orders'", 2).ofEveryNode(),
                page("Scan of many partition keys", "TableName:'users'", 2 * PAGE)
                        .ofEveryNode(),
                page("Scan of an index", "TableName:'orders', IndexName:'by_city'", 2 + PAGE)
                        .ofEveryNode(),
                call("Scan of an empty table", "TableName:'empty'", "/Items", 0, 1)
                        .ofEveryNode(),
                select("id = 'ann' AND nr < " + PAGE, PAGE, 1),
                call("BatchExecuteStatement", "Statements:" + each(0, PAGE, SELECT_USER), "/Responses", PAGE, PAGE),
                call(
                        "ExecuteTransaction",
                        "TransactStatements:" + each(0, PAGE, SELECT_USER),
                        "/Responses",
                        PAGE,
                        4 * PAGE),
                new Read("GetShardIterator and GetRecords", PAGE, 2 * PAGE, TableReads::oldestRecords),
                page(
                        "Query of a local index, consistent",
                        "TableName:'orders', IndexName:'by_price', ConsistentRead:true, " + OF_ANN,
                        1 + PAGE),
                page("Query of the keys of large items", "TableName:'photos', IndexName:'by_city', " + IN_OSLO, 1),
                select("id = 'ann' AND (nr < 2 OR nr BETWEEN 20 AND 22)", 5, 2),
                select("id = 'ann' AND nr > 0 AND nr > 19 AND NOT nr > 22", 3, 1),
                select("id IN ['ann', 'bob'] AND nr IN [1, 12, 23]", 3, 6));
    }

    private static Read select(String where, int items, int lookups) {
        return call(
                "ExecuteStatement " + where,
                "Statement:\"SELECT * FROM orders WHERE " + where + '"',
                "/Items",
                items,
                lookups);
    }

    private static Read page(String name, String parameters, int lookups) {
        return call(name, parameters + ", Limit:" + PAGE, "/Items", PAGE, lookups);
    }

    /** @param name begins with the operation */
    private static Read call(String name, String parameters, String pointer, int items, int lookups) {
        String operation = name.split(" ", 2)[0];
        return new Read(
                name,
                items,
                lookups,
                cluster -> cluster.dynamo(operation, "{" + parameters + "}").at(pointer));
    }

    /** All orders are in one shard. */
    private static JsonNode oldestRecords(MeteredCluster cluster) {
        JsonNode stream = cluster.dynamo("ListStreams", "{TableName:'orders'}").findValue("StreamArn");
        return cluster.dynamo("DescribeStream", "{StreamArn:%s}".formatted(stream)).findValues("ShardId").stream()
                .map(shard -> "{StreamArn:%s, ShardId:%s, ShardIteratorType:'TRIM_HORIZON'}".formatted(stream, shard))
                .map(start -> cluster.dynamo("GetShardIterator", start).get("ShardIterator"))
                .map(iterator -> cluster.dynamo("GetRecords", "{ShardIterator:%s, Limit:%d}".formatted(iterator, PAGE))
                        .get("Records"))
                .filter(records -> !records.isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private static void create(MeteredCluster cluster, String table, String... parameters) {
        cluster.dynamo(
                "CreateTable",
                "{TableName:'%s', BillingMode:'PAY_PER_REQUEST', %s}".formatted(table, String.join(", ", parameters)));
    }

    private static String key(String hash, String range) {
        return "KeySchema:[{AttributeName:'%s', KeyType:'HASH'}, {AttributeName:'%s', KeyType:'RANGE'}]"
                .formatted(hash, range);
    }

    private static String index(String name, String projection, String key) {
        return "{IndexName:'%s', Projection:{ProjectionType:'%s'}, %s}".formatted(name, projection, key);
    }
}
