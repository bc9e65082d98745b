package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.TestNode;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;

/** The data in the manual's pictures: a bucket of each kind, and a table. Its JSON has single quotes. */
final class SampleShop {
    private static final List<String> CUSTOMERS = List.of("ann", "bob", "chen", "dora", "emil");
    private static final List<String> GOODS = List.of("tea", "milk", "bread", "honey", "rice");

    private final TestNode node;

    private SampleShop(TestNode node) {
        this.node = node;
    }

    static void fill(TestNode node) {
        SampleShop shop = new SampleShop(node);
        shop.buckets();
        shop.conflicts();
        shop.table();
    }

    private void buckets() {
        put("buckets/orders", "{'records':true,'indexes':{'item':['/item']}}");
        put("buckets/sessions", "{'conflictPolicy':'last-write-wins','ttlSeconds':1800}");
        put("buckets/stock", "{'consistency':'strong'}");
        put("buckets/stock", "{'changes':'history'}");
        for (int i = 0; i < CUSTOMERS.size(); i++) {
            String customer = CUSTOMERS.get(i);
            String item = GOODS.get(i);
            put("kv/carts/" + customer, "{'items':['" + item + "']}");
            put("kv/sessions/" + customer, "{'language':'en'}");
            put("kv/stock/" + item, "{'left':" + (40 - 7 * i) + "}");
            put("kv/orders/ann/2026-03-0" + (1 + i), "{'item':'" + item + "','count':" + (1 + i) + "}");
        }
    }

    private void conflicts() {
        put("kv/carts/ann", "{'items':['honey']}");
        put("buckets/profiles", "{'conflictPolicy':'merge'}");
        String profile = "{'name':'%s','address':{'city':'%s'}}";
        put("kv/profiles/ann", profile.formatted("Ann", "Rome"));
        String context = node.get("/v1/kv/profiles/ann")
                .headers()
                .firstValue("Gramme-Context")
                .orElseThrow();
        put("kv/profiles/ann", profile.formatted("Ann Miller", "Oslo"), "Gramme-Context", context);
        put("kv/profiles/ann", profile.formatted("Ann Smith", "Lyon"), "Gramme-Context", context);
    }

    private void table() {
        call("CreateTable", """
                'BillingMode':'PAY_PER_REQUEST',
                'KeySchema':[{'AttributeName':'customer','KeyType':'HASH'},{'AttributeName':'visit','KeyType':'RANGE'}],
                'AttributeDefinitions':[{'AttributeName':'customer','AttributeType':'S'},
                  {'AttributeName':'visit','AttributeType':'N'}]
                """);
        for (int i = 0; i < 6; i++) {
            call("PutItem", """
                    'Item':{'customer':{'S':'%s'},'visit':{'N':'%d'},'page':{'S':'/goods/%s'},'bought':{'BOOL':%b}}
                    """.formatted(CUSTOMERS.get(i / 2), 1 + i % 2, GOODS.get(i % GOODS.size()), i % 3 == 0));
        }
    }

    private void put(String path, String json, String... headers) {
        succeeds(node.send("/v1/" + path, request -> {
            request.header("Content-Type", "application/json").PUT(BodyPublishers.ofString(json.replace('\'', '"')));
            return headers.length == 0 ? request : request.headers(headers);
        }));
    }

    private void call(String operation, String parameters) {
        String body = ("{'TableName':'visits'," + parameters + "}").replace('\'', '"');
        succeeds(node.send(
                "/console/dynamodb",
                request -> request.header("X-Amz-Target", "DynamoDB_20120810." + operation)
                        .POST(BodyPublishers.ofString(body))));
    }

    private static void succeeds(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 204);
    }
}
