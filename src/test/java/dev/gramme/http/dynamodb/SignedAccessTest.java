package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.DynamoDbServer.eventually;
import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.access.SecretText;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.location.DynamoDbEndpoint;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Signatures and permissions in a cluster that asks for access keys. */
class SignedAccessTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().withAccessKeys();

    private static final String ANN = "{TableName:'shop', Key:{id:{S:'ann'}}}";
    private static final String DENIED = "AccessDeniedException";
    private static final String INVALID = "InvalidSignatureException";
    private static final String UNKNOWN = "UnrecognizedClientException";

    private final RawClient owner = dynamo.client();

    @Test
    void a_live_migration_signs_its_requests_and_ignores_the_configured_endpoint() throws IOException {
        Map<String, String> environment = Map.of(
                "AWS_ACCESS_KEY_ID",
                owner.keyName(),
                "AWS_SECRET_ACCESS_KEY",
                owner.secret(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_ENDPOINT_URL",
                owner.url() + "/elsewhere");
        TableClient source = new TableClient(
                new DynamoDbEndpoint(owner.url(), null, "eu-west-1", environment),
                "missing",
                "the source",
                () -> Retries.within(Duration.ZERO));

        assertThat(source.call("ListTables", TableClient.object()).has("TableNames"))
                .isTrue();
        assertThatThrownBy(() -> source.call("DescribeTable", source.request()))
                .isInstanceOf(TableClient.RefusedException.class)
                .hasMessageContaining("not found");
    }

    @Test
    void a_request_needs_a_whole_signature() {
        Map<String, String> headers = owner.sign("ListTables", "{}");
        owner.post(headers, "{}").isOk();

        headers.remove("X-Amz-Date");
        owner.post(headers, "{}").isRefused("IncompleteSignatureException", "X-Amz-Date");
        headers.put("Authorization", "Bearer " + owner.secret());
        owner.post(headers, "{}").isRefused("IncompleteSignatureException", "AWS4-HMAC-SHA256");
        headers.remove("Authorization");
        owner.post(headers, "{}").isRefused("MissingAuthenticationTokenException");
    }

    @Test
    void the_signature_covers_the_body_and_the_operation() {
        Map<String, String> headers = owner.sign("ListTables", "{}");

        owner.post(headers, "{\"Limit\":1}").isRefused(INVALID, "does not match");
        headers.put("X-Amz-Target", "DynamoDB_20120810.DeleteTable");
        owner.post(headers, "{}").isRefused(INVALID, "does not match");
        headers.compute("Authorization", (name, value) -> value.replace(";x-amz-target", ""));
        owner.post(headers, "{}").isRefused("IncompleteSignatureException", "must be a 'SignedHeader'");
    }

    @Test
    void a_signature_is_for_this_service_and_within_15_minutes_of_now() {
        signedFor("dynamodb", -14).isOk();
        signedFor("dynamodb", 14).isOk();
        signedFor("dynamodb", -16).isRefused(INVALID, "Signature expired");
        signedFor("dynamodb", 16).isRefused(INVALID, "Signature not yet current");
        signedFor("s3", 0).isRefused(INVALID, "correct service");
    }

    @Test
    void a_signature_is_verified_over_http_2_which_has_no_host_header() {
        try (HttpClient http = HttpClient.newHttpClient()) {
            RawClient client = new RawClient(http, owner.url(), owner.keyName(), owner.secret());
            listTables(client).isOk(); // The first request upgrades the connection.

            assertThat(listTables(client).isOk().response().version()).isEqualTo(HttpClient.Version.HTTP_2);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /store/   | /store  | host       | x-amz-date | uuuuMMdd'T'HHmmss'Z'
            /store    | /store/ | host       | x-amz-date | uuuuMMdd'T'HHmmss'Z'
            /a%2520b/ | /a%20b  | host       | x-amz-date | uuuuMMdd'T'HHmmss'Z'
            /         |         | host       | date       | uuuuMMdd'T'HHmmss'Z'
            /         |         | host       | date       | EEE, dd MMM uuuu HH:mm:ss 'GMT'
            /         |         | host       | date       | EEE, dd MMM uuuu HH:mm:ss '-0000'
            /         |         | :authority | x-amz-date | uuuuMMdd'T'HHmmss'Z'
            """)
    void a_signature_may_cover_a_path_prefix_the_date_header_or_the_authority(
            String signedPath, String prefix, String hostHeader, String dateHeader, String dateFormat)
            throws Exception {
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        Map<String, String> headers = new TreeMap<>(Map.of(
                hostHeader,
                URI.create(owner.url()).getAuthority(),
                dateHeader,
                DateTimeFormatter.ofPattern(dateFormat, Locale.US).format(now),
                "x-amz-target",
                "DynamoDB_20120810.ListTables"));
        headers.put("Authorization", authorization(signedPath, headers, now));
        headers.remove(hostHeader); // The HTTP client sets it.
        if (prefix != null) {
            headers.put("X-Forwarded-Prefix", "/other");
            owner.post(headers, "{}").isRefused(INVALID, "does not match");
            headers.put("X-Forwarded-Prefix", prefix);
        }

        owner.post(headers, "{}").isOk();
    }

    /** Signs the body {@code {}} with headers that AWS's signer for Java would not choose. */
    private String authorization(String path, Map<String, String> headers, ZonedDateTime now) throws Exception {
        String time =
                DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).format(now);
        String scope = time.substring(0, 8) + "/eu-west-1/dynamodb/aws4_request";
        String names = String.join(";", headers.keySet());
        StringBuilder request = new StringBuilder("POST\n" + path + "\n\n");
        headers.forEach((name, value) -> request.append(name + ":" + value + "\n"));
        request.append("\n" + names + "\n" + sha256("{}"));
        String signed = String.join("\n", "AWS4-HMAC-SHA256", time, scope, sha256(request.toString()));
        byte[] key = Bytes.utf8("AWS4" + owner.secret()).array();
        for (String part :
                Stream.concat(Stream.of(scope.split("/")), Stream.of(signed)).toList()) {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            key = mac.doFinal(Bytes.utf8(part).array());
        }
        return "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                .formatted(owner.keyName(), scope, names, HexFormat.of().formatHex(key));
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(Bytes.utf8(text).sha256().array());
    }

    @Test
    void only_the_signing_secret_of_a_key_for_this_api_signs() {
        listTables(dynamo.addKey(new Grant("plain", List.of(Permission.READ), List.of(Grant.ALL))))
                .isRefused(UNKNOWN, "security token");
        listTables(owner.as("nobody", owner.secret())).isRefused(UNKNOWN, "security token");
        listTables(owner.as("owner", owner.secret() + "x")).isRefused(INVALID, "does not match");
    }

    @Test
    void a_secret_is_rotated_and_revoked_with_its_key() {
        RawClient first = dynamo.addKey("rotating", Grant.ALL, Permission.READ);
        RawClient third = first.as("rotating", "third");

        dynamo.changeKeys(new AccessKeyChange.Rotate("rotating", SecretText.hash("2"), 600_000, "second"));
        listTables(first).isOk();
        listTables(first.as("rotating", "second")).isOk();

        dynamo.changeKeys(new AccessKeyChange.Rotate("rotating", SecretText.hash("3"), 0, "third"));
        listTables(first).isRefused(INVALID, "does not match");
        listTables(third).isOk();

        dynamo.changeKeys(new AccessKeyChange.Remove("rotating"));
        listTables(third).isRefused(UNKNOWN, "security token");
    }

    @Test
    void a_secret_that_was_rotated_while_the_node_was_away_deletes_no_table() {
        dynamo.create(table("shop", "id:S"));
        RawClient admin = dynamo.addKey("admin", Grant.ALL, Permission.ADMIN);
        dynamo.missedChange.set(new AccessKeyChange.Rotate("admin", SecretText.hash("new"), 0, "new"));

        admin.send("DeleteTable", "{TableName:'shop'}").isRefused(INVALID, "does not match");
        listTables(owner).is("{TableNames:['shop']}");
    }

    @Test
    void a_reader_sees_only_its_tables_and_changes_nothing() {
        dynamo.create(table("shop", "id:S"));
        dynamo.create(table("other", "id:S"));
        RawClient reader = dynamo.addKey("reader", "sho*", Permission.READ);

        listTables(reader).is("{TableNames:['shop']}");
        reader.send("GetItem", ANN).is("{}");
        reader.send("DescribeTable", "{TableName:'other'}").isRefused(DENIED);
        reader.send("DescribeContinuousBackups", "{TableName:'other'}").isRefused(DENIED);
        reader.send("Scan", "{TableName:'gone'}").isRefused(DENIED);
        reader.send("PutItem", "{TableName:'shop', Item:{id:{S:'ann'}}}")
                .isRefused(DENIED, "lacks the permission write");
        reader.send("DeleteTable", "{TableName:'shop'}").isRefused(DENIED, "lacks the permission admin");
    }

    @Test
    void a_write_that_reveals_the_item_needs_the_permission_to_read() {
        dynamo.create(table("shop", "id:S"));
        RawClient writer = dynamo.addKey("writer", "shop", Permission.WRITE);
        String put = "{TableName:'shop', Item:{id:{S:'ann'}}, %s}";

        writer.send("PutItem", put, "ReturnValues:'NONE'").is("{}");
        writer.send("PutItem", put, "ReturnValues:'ALL_OLD'").isRefused(DENIED, "lacks the permission read");
        writer.send("PutItem", put, "ConditionExpression:'attribute_exists(a)'")
                .isRefused(DENIED, "lacks the permission read");
    }

    @ParameterizedTest
    @EnumSource
    void a_key_that_only_writes_gets_one_refusal_whatever_is_stored(TableKind kind) {
        dynamo.create(table("pay", "id:S").kind(kind));
        dynamo.put("pay", "{id:{S:'ann'}, salary:{N:'5e125'}, nick:{S:'Ann'}}");
        RawClient writer = dynamo.addKey("clerk-" + kind, "pay", Permission.WRITE);
        String update =
                "{TableName:'pay', Key:{id:{S:'ann'}}, UpdateExpression:'%s', ExpressionAttributeValues:{':v':{N:'%s'}}}";

        Stream<Answer> refusals = Stream.of(
                writer.send("UpdateItem", update, "SET z = salary + :v, zz = missing_one", "4e125"),
                writer.send("UpdateItem", update, "SET z = salary + :v, zz = missing_one", "6e125"),
                writer.send("UpdateItem", update, "ADD nick :v", "1"),
                writer.send("UpdateItem", update, "SET nick.x = :v", "1"));

        assertThat(refusals.map(answer ->
                                answer.isInvalid("read permission").response().body())
                        .distinct())
                .hasSize(1);
        owner.send("UpdateItem", update, "ADD nick :v", "1").isInvalid("incorrect data type");
    }

    @Test
    void a_key_that_only_writes_sees_no_size_of_an_item() {
        dynamo.create(table("shop", "id:S"));
        RawClient writer = dynamo.addKey("blind", "shop", Permission.WRITE);
        String large = "{id:{S:'ann'}, note:{S:'" + "x".repeat(5_000) + "'}}";
        String key = "{id:{S:'ann'}}";
        Map<String, String> requests = Map.of(
                "PutItem", "TableName:'shop', Item:" + key,
                "UpdateItem", "TableName:'shop', Key:" + key,
                "DeleteItem", "TableName:'shop', Key:" + key,
                "BatchWriteItem", "RequestItems:{shop:[{DeleteRequest:{Key:" + key + "}}]}");

        requests.forEach((operation, request) -> {
            dynamo.put("shop", large);
            Answer answer = writer.send(operation, "{%s, ReturnConsumedCapacity:'TOTAL'}", request);
            assertThat(answer.at("").findValue("CapacityUnits").asInt())
                    .as(operation)
                    .isEqualTo(1);
        });
        writer.send("PutItem", "{TableName:'shop', Item:%s, ReturnConsumedCapacity:'TOTAL'}", large)
                .has("/ConsumedCapacity/CapacityUnits", "5.0");
    }

    @Test
    void a_table_that_is_named_like_the_bucket_of_another_has_its_own_permissions() {
        dynamo.create(table("shop", "id:S"));
        String twin = dynamo.stored("shop").bucket().bucket();
        dynamo.create(table(twin, "id:S"));

        listTables(dynamo.addKey("of-shop", "shop", Permission.READ)).is("{TableNames:['shop']}");
        listTables(dynamo.addKey("of-twin", twin, Permission.READ)).is("{TableNames:['" + twin + "']}");
    }

    @Test
    void a_prefix_limits_a_key_to_some_partition_keys() {
        dynamo.create(table("shop", "id:S"));
        RawClient tenant = dynamo.addKey("tenant", "shop/an*", Permission.READ);
        String query =
                "{TableName:'shop', KeyConditionExpression:'id = :i', ExpressionAttributeValues:{':i':{S:'%s'}}}";

        tenant.send("GetItem", ANN).isOk();
        tenant.send("Query", query, "ann").isOk();
        tenant.send("GetItem", ANN.replace("ann", "bob")).isRefused(DENIED);
        tenant.send("Query", query, "bob").isRefused(DENIED);
        tenant.send("BatchGetItem", "{RequestItems:{shop:{Keys:[{id:{S:'ann'}}, {id:{S:'bob'}}]}}}")
                .isRefused(DENIED);
        tenant.send("Scan", "{TableName:'shop'}").isRefused(DENIED);
    }

    @Test
    void each_item_of_a_batch_counts_toward_the_rate_limit_of_a_key() {
        dynamo.create(table("shop", "id:N"));
        RawClient slow = dynamo.addKey(new Grant(
                "slow", new TreeSet<>(List.of(Permission.READ)), List.of(Grant.ALL), Grant.NEVER, 1, 0, "", true));
        List<String> keys =
                IntStream.range(0, 100).mapToObj("{id:{N:'%d'}}"::formatted).toList();

        slow.send("BatchGetItem", "{RequestItems:{shop:{Keys:%s}}}", keys).isOk();
        listTables(slow).isRefused("ThrottlingException");
    }

    @Test
    void changes_of_tables_and_denied_requests_are_audited() {
        dynamo.create(table("audited", "id:S"));
        dynamo.addKey("guest", "shop", Permission.READ)
                .send("Scan", "{TableName:'audited'}")
                .isRefused(DENIED);

        eventually(() -> assertThat(dynamo.auditLog().latest())
                .anyMatch(line -> "owner".equals(line.who())
                        && Map.of("operation", "CreateTable", "table", "audited")
                                .equals(line.detail()))
                .anyMatch(line -> "guest".equals(line.who()) && line.why().contains("lacks the permission read")));
    }

    private Answer signedFor(String service, int minutesAhead) {
        return owner.post(owner.sign("ListTables", "{}", service, Duration.ofMinutes(minutesAhead)), "{}");
    }

    private static Answer listTables(RawClient client) {
        return client.send("ListTables", "{}");
    }
}
