package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Creating, describing, listing, updating and deleting tables. */
class TablesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private static final String ARN = "arn:aws:dynamodb:x:0:table/shop";

    @Test
    void a_new_table_is_described_with_its_indexes() {
        dynamo.create(table("shop", "id:S", "nr:N")
                        .local("byCode", TableSpec.KEYS_ONLY, "id:S", "code:B")
                        .global("byCity", TableSpec.ALL, "city:S"))
                .has("/TableDescription/TableStatus", "'CREATING'")
                .has(
                        "/TableDescription/GlobalSecondaryIndexes/0/IndexArn",
                        "'arn:aws:dynamodb:eu-west-1:000000000000:table/shop/index/byCity'");

        describe()
                .has("/Table/TableStatus", "'ACTIVE'")
                .has(
                        "/Table/KeySchema",
                        "[{AttributeName:'id', KeyType:'HASH'}, {AttributeName:'nr', KeyType:'RANGE'}]")
                .has("/Table/BillingModeSummary/BillingMode", "'PAY_PER_REQUEST'")
                .has("/Table/LocalSecondaryIndexes/0/Projection", TableSpec.KEYS_ONLY)
                .has("/Table/GlobalSecondaryIndexes/0/IndexStatus", "'ACTIVE'");
    }

    @Test
    void a_table_may_be_named_by_its_arn() {
        String arn = dynamo.create(table("shop", "id:S"))
                .at("/TableDescription/TableArn")
                .asText();

        dynamo.put(arn, "{id:{S:'ann'}}");
        dynamo.get("shop", "{id:{S:'ann'}}").is("{Item:{id:{S:'ann'}}}");
    }

    @Test
    void a_name_is_taken_once_but_a_retry_of_the_same_call_succeeds() {
        UUID call = UUID.randomUUID();
        String request = table("shop", "id:S").json();
        dynamo.client().attempt(call, 1, "CreateTable", request).isOk();

        dynamo.client().attempt(call, 2, "CreateTable", request).isOk();
        dynamo.send("CreateTable", request).isRefused("ResourceInUseException", "Table already exists: shop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DescribeTable", "DeleteTable", "DescribeTimeToLive"})
    void an_unknown_table_is_not_found(String operation) {
        dynamo.send(operation, "{TableName:'gone'}")
                .isRefused("ResourceNotFoundException", "Requested resource not found: Table: gone not found");
    }

    @Test
    void the_name_is_checked_first() {
        dynamo.send("CreateTable", "{}").isInvalid("The parameter 'TableName' is required");
        dynamo.send("CreateTable", "{TableName:7}").isRefused("SerializationException");
        dynamo.send("CreateTable", "{TableName:'a!'}")
                .isInvalid(
                        "2 validation errors detected: Value 'a!' at 'tableName' failed to satisfy constraint: Member must satisfy regular expression pattern: [a-zA-Z0-9_.-]+; Value");
    }

    @Test
    void all_violated_constraints_are_named_together() {
        refusalOf(table("shop", "id:X").with("KeySchema:[]"))
                .isInvalid(
                        "at 'attributeDefinitions.1.member.attributeType' failed to satisfy constraint: Member must satisfy enum value set: [B, N, S]",
                        "Value '[]' at 'keySchema' failed to satisfy constraint: Member must have length greater than or equal to 1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            BillingMode:null | ReadCapacityUnits and WriteCapacityUnits must both be specified when BillingMode is PROVISIONED
            ProvisionedThroughput:{ReadCapacityUnits:1, WriteCapacityUnits:1} | Neither ReadCapacityUnits nor WriteCapacityUnits
            KeySchema:[{AttributeName:'id', KeyType:'RANGE'}] | The first KeySchemaElement is not a HASH key type
            KeySchema:[{AttributeName:'other', KeyType:'HASH'}] | Some index key attributes are not defined
            AttributeDefinitions:[{AttributeName:'id', AttributeType:'S'}, {AttributeName:'a', AttributeType:'S'}] | does not exactly match
            GlobalSecondaryIndexes:[] | List of GlobalSecondaryIndexes is empty
            StreamSpecification:{StreamEnabled:true} | StreamViewType must be given
            ResourcePolicy:'{}' | Gramme has no resource policies
            VectorIndexes:[{IndexName:'near'}] | Gramme has no vector indexes
            Tags:[{Key:'a', Value:'#'}] | may only contain letters
            AttributeDefinitions:[{AttributeName:'id', AttributeType:'S'}, {AttributeName:'id', AttributeType:'N'}] | Duplicate AttributeName in AttributeDefinitions: id
            KeySchema:[{AttributeName:'a', KeyType:'HASH'}, {AttributeName:'b', KeyType:'RANGE'}, {AttributeName:'c'}] | Value '[KeySchemaElement(attributeName=a, keyType=HASH), KeySchemaElement(attributeName=b,
            SSESpecification:{Enabled:true} | Gramme does not encrypt tables
            """)
    void a_wrong_definition_is_refused(String parameters, String message) {
        refusalOf(table("shop", "id:S").with(parameters)).isInvalid(message);
    }

    @Test
    void indexes_must_fit_their_table() {
        refusalOf(table("shop", "id:S").local("byCode", TableSpec.ALL, "id:S", "code:S"))
                .isInvalid("Table KeySchema does not have a range key");
        refusalOf(table("shop", "id:S", "nr:N").local("byCode", TableSpec.ALL, "code:S", "nr:N"))
                .isInvalid("does not have the same leading hash key");
        refusalOf(table("shop", "id:S").global("twice", TableSpec.ALL, "a:S").global("twice", TableSpec.ALL, "b:S"))
                .isInvalid("Duplicate index name: twice");
        refusalOf(table("shop", "id:S").global("byCity", "{ProjectionType:'INCLUDE'}", "city:S"))
                .isInvalid("NonKeyAttributes is not specified");
        refusalOf(table("shop", "id:S")
                        .global("byCity", "{ProjectionType:'INCLUDE', NonKeyAttributes:['a', 'a']}", "city:S"))
                .isInvalid("Duplicate element in NonKeyAttributes: a");
        refusalOf(table("shop", "id:S").provisioned(1, 1).global("byCity", TableSpec.ALL, "city:S"))
                .isInvalid("ProvisionedThroughput must be specified for index: byCity");
    }

    @Test
    void tables_are_listed_by_name_in_pages() {
        List.of("ccc", "aaa", "bbb").forEach(name -> dynamo.create(table(name, "id:S")));

        dynamo.send("ListTables", "{Limit:2}").is("{TableNames:['aaa', 'bbb'], LastEvaluatedTableName:'bbb'}");
        dynamo.send("ListTables", "{Limit:2, ExclusiveStartTableName:'bbb'}").is("{TableNames:['ccc']}");
        dynamo.send("ListTables", "{Limit:101}").isInvalid("less than or equal to 100");
    }

    @Test
    void the_billing_mode_and_the_throughput_are_changed() {
        dynamo.create(table("shop", "id:S"));

        update("BillingMode:'PROVISIONED', ProvisionedThroughput:{ReadCapacityUnits:3, WriteCapacityUnits:4}")
                .has("/TableDescription/TableStatus", "'UPDATING'");
        describe().has("/Table/ProvisionedThroughput/WriteCapacityUnits", "4");
        update("BillingMode:'PAY_PER_REQUEST'").isOk();
        describe().has("/Table/ProvisionedThroughput/WriteCapacityUnits", "0");
    }

    @Test
    void an_update_must_change_something() {
        dynamo.create(table("shop", "id:S").provisioned(5, 6))
                .has("/TableDescription/ProvisionedThroughput/WriteCapacityUnits", "6");

        update("ProvisionedThroughput:{ReadCapacityUnits:5, WriteCapacityUnits:6}")
                .isInvalid("The provisioned throughput for the table will not change");
        update("BillingMode:'PROVISIONED', " + units(5, 6))
                .isInvalid(
                        "The provisioned throughput for the table will not change", "Requested WriteCapacityUnits: 6.");
        dynamo.send("UpdateTable", "{TableName:'shop'}").isInvalid("At least one of ProvisionedThroughput");
    }

    @Test
    void a_protected_table_is_deleted_only_after_the_protection_is_lifted() {
        dynamo.create(table("shop", "id:S").with("DeletionProtectionEnabled:true"));
        update("TableClass:'STANDARD_INFREQUENT_ACCESS'").isOk();
        dynamo.send("DeleteTable", "{TableName:'shop'}").isInvalid("protected against deletion");

        update("DeletionProtectionEnabled:false").isOk();
        dynamo.send("DeleteTable", "{TableName:'shop'}").has("/TableDescription/TableStatus", "'DELETING'");
    }

    @ParameterizedTest
    @EnumSource
    void a_new_table_with_the_name_of_a_deleted_one_is_empty(TableKind kind) {
        dynamo.create(table("shop", "id:S").kind(kind));
        dynamo.put("shop", "{id:{S:'ann'}}");

        dynamo.send("DeleteTable", "{TableName:'shop'}").isOk();
        dynamo.get("shop", "{id:{S:'ann'}}").isRefused("ResourceNotFoundException", "not found");
        dynamo.create(table("shop", "id:S").kind(kind));
        dynamo.send("Scan", "{TableName:'shop'}").has("/Items", "[]");
    }

    @Test
    void tags_are_added_replaced_and_removed() {
        dynamo.create(table("shop", "id:S").with("Tags:[{Key:'a', Value:'1'}, {Key:'b', Value:'2'}]"));

        tags("TagResource", "Tags:[{Key:'b', Value:'3'}]").is("");
        tags("UntagResource", "TagKeys:['a']").is("");
        dynamo.send("ListTagsOfResource", "{ResourceArn:'%s'}", ARN).is("{Tags:[{Key:'b', Value:'3'}]}");
    }

    @Test
    void concurrent_changes_of_a_table_are_all_kept() {
        String arn = "arn:aws:dynamodb:us-east-1:000000000000:table/shop";
        dynamo.create(table("shop", "id:S"));

        IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> dynamo.send("TagResource", "{ResourceArn:'%s', Tags:[{Key:'k%d', Value:''}]}", arn, i)
                                .isOk(),
                        Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(dynamo.stored("shop").table().definition().path("Tags").size())
                .isEqualTo(8);
    }

    @Test
    void tags_need_the_arn_of_a_table() {
        dynamo.send("ListTagsOfResource", "{ResourceArn:'shop'}").isInvalid("Invalid TableArn");
        dynamo.send("ListTagsOfResource", "{ResourceArn:'%s'}", ARN).isRefused("ResourceNotFoundException");
    }

    @Test
    void no_tag_changes_the_kind_of_a_table() {
        dynamo.create(table("shop", "id:S"));

        tags("TagResource", "Tags:[{Key:'gramme:always-writable', Value:'true'}]")
                .isInvalid("can only be set in CreateTable");
    }

    @Test
    void tables_and_global_indexes_have_a_warm_throughput() {
        String warm = "{ReadUnitsPerSecond:%d, WriteUnitsPerSecond:%d, Status:'ACTIVE'}";
        dynamo.create(table("shop", "id:S").global("byCity", TableSpec.ALL, "city:S"));
        describe()
                .has("/Table/WarmThroughput", warm.formatted(12_000, 4_000))
                .has("/Table/GlobalSecondaryIndexes/0/WarmThroughput", warm.formatted(12_000, 4_000));

        update("WarmThroughput:{ReadUnitsPerSecond:13000}").isOk();
        update("GlobalSecondaryIndexUpdates:[{Update:{IndexName:'byCity', WarmThroughput:{WriteUnitsPerSecond:5000}}}]")
                .isOk();

        describe()
                .has("/Table/WarmThroughput", warm.formatted(13_000, 4_000))
                .has("/Table/GlobalSecondaryIndexes/0/WarmThroughput", warm.formatted(12_000, 5_000));
    }

    @Test
    void increases_and_decreases_of_the_throughput_are_recorded() {
        dynamo.create(table("shop", "id:S").provisioned(5, 5));
        String shown = "/TableDescription/ProvisionedThroughput/";

        Answer increased =
                update(units(6, 5)).lacks(shown + "LastDecreaseDateTime").has(shown + "NumberOfDecreasesToday", "0");
        Answer decreased = update(units(6, 4));

        assertThat(increased.at(shown + "LastIncreaseDateTime").asLong()).isPositive();
        assertThat(decreased.at(shown + "LastDecreaseDateTime").asLong()).isPositive();
        decreased
                .has(
                        shown + "LastIncreaseDateTime",
                        increased.at(shown + "LastIncreaseDateTime").toString())
                .has(shown + "NumberOfDecreasesToday", "1")
                .has("/TableDescription/WarmThroughput/ReadUnitsPerSecond", "6");
    }

    @Test
    void the_decreases_of_an_earlier_day_do_not_count() {
        ObjectNode units = (ObjectNode) Answer.parse("{NumberOfDecreasesToday:3, LastDecreaseDateTime:1700000000.5}");

        TableUpdate.resetDecreases(units);

        assertThat(units.get("NumberOfDecreasesToday").asInt()).isZero();
    }

    @Test
    void the_throughput_of_an_index_is_changed_by_itself() {
        dynamo.create(table("shop", "id:S").global("byCity", TableSpec.ALL, "city:S"));
        String ofIndex = "GlobalSecondaryIndexUpdates:[{Update:{IndexName:'byCity', " + units(2, 3) + "}}]";

        update("BillingMode:'PROVISIONED', " + units(5, 5) + ", " + ofIndex)
                .has("/TableDescription/ProvisionedThroughput/WriteCapacityUnits", "5")
                .has("/TableDescription/GlobalSecondaryIndexes/0/ProvisionedThroughput/WriteCapacityUnits", "3");
        update(ofIndex).isInvalid("The provisioned throughput for the index byCity will not change");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            GlobalSecondaryIndexUpdates:[{}] | must not be null
            GlobalSecondaryIndexUpdates:[{Delete:{IndexName:'abc'}}, {Delete:{IndexName:'abc'}}] | Only one global secondary index update per index
            GlobalSecondaryIndexUpdates:[{Create:{IndexName:'abc', KeySchema:[{AttributeName:'a', KeyType:'HASH'}], Projection:{ProjectionType:'ALL'}}, Delete:{IndexName:'def'}}] | Only one global secondary index action
            GlobalSecondaryIndexUpdates:[{Update:{IndexName:'abc'}}] | No throughput is specified for index: abc
            ProvisionedThroughput:{ReadCapacityUnits:1000000000001, WriteCapacityUnits:1} | Given value 1000000000001 for ReadCapacityUnits is out of bounds
            BillingMode:'PAY_PER_REQUEST', ProvisionedThroughput:{ReadCapacityUnits:1, WriteCapacityUnits:1} | Neither ReadCapacityUnits
            VectorIndexUpdates:[{}] | Gramme has no vector indexes
            """)
    void a_wrong_update_is_refused_before_the_table_is_looked_up(String parameters, String message) {
        update(parameters).isInvalid(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            TagResource   | Tags:[] | Atleast one Tag needs to be provided as Input.
            TagResource   | Tags:[{Key:'a!', Value:''}] | may only contain letters
            TagResource   | Tags:[{Key:'a', Value:'1'}, {Key:'a', Value:'2'}] | Duplicate Tag Key: a
            UntagResource | TagKeys:[] | Atleast one Tag Key
            UntagResource | TagKeys:[''] | greater than or equal to 1
            UntagResource | TagKeys:['a', 'a'] | Duplicate Tag Key: a
            """)
    void wrong_tags_are_refused_before_the_table_is_looked_up(String operation, String parameters, String message) {
        tags(operation, parameters).isInvalid(message);
    }

    @Test
    void a_tag_may_have_letters_of_any_script_and_some_signs() {
        dynamo.create(table("shop", "id:S").with("Tags:[]"));

        tags("TagResource", "Tags:[{Key:'größe ключ 7', Value:'+-=._:/@'}]").isOk();
    }

    @Test
    void a_deleted_table_is_described_briefly_and_in_the_same_way_to_a_retry() {
        String id = dynamo.create(table("shop", "id:S").global("byCity", TableSpec.ALL, "city:S"))
                .at("/TableDescription/TableId")
                .asText();
        UUID call = UUID.randomUUID();
        String request = "{TableName:'shop'}";

        Answer first = dynamo.client().attempt(call, 1, "DeleteTable", request);

        assertThat(UUID.fromString(id).version()).isEqualTo(4);
        assertThat(first.has("/TableDescription/TableId", "'" + id + "'")
                        .at("/TableDescription")
                        .fieldNames())
                .toIterable()
                .contains("TableName", "TableArn", "BillingModeSummary", "ProvisionedThroughput", "ItemCount")
                .doesNotContain("KeySchema", "AttributeDefinitions", "CreationDateTime", "GlobalSecondaryIndexes");
        dynamo.send("DeleteTable", request).isRefused("ResourceNotFoundException");
        dynamo.create(table("shop", "id:S"));
        dynamo.client()
                .attempt(call, 2, "DeleteTable", request)
                .is(first.response().body());
        describe().isOk();
    }

    @Test
    void a_retried_delete_succeeds_at_a_node_that_has_not_seen_the_first_attempt() {
        dynamo.create(table("shop", "id:S"));
        dynamo.send("DeleteTable", "{TableName:'shop'}").isOk();

        dynamo.client()
                .attempt(UUID.randomUUID(), 2, "DeleteTable", "{TableName:'shop'}")
                .has("/TableDescription/TableStatus", "'DELETING'");
        dynamo.client()
                .attempt(UUID.randomUUID(), 2, "DeleteTable", "{TableName:'never'}")
                .isRefused("ResourceNotFoundException");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            UpdateTable      | GlobalSecondaryIndexUpdates:[{Delete:{IndexName:'byCity'}}]
            UpdateTimeToLive | TimeToLiveSpecification:{Enabled:true, AttributeName:'ends'}
            """)
    void a_retry_of_a_change_succeeds_where_a_second_call_fails(String operation, String parameters) {
        dynamo.create(table("shop", "id:S").global("byCity", TableSpec.ALL, "city:S"));
        UUID call = UUID.randomUUID();
        String request = "{TableName:'shop', " + parameters + "}";

        dynamo.client().attempt(call, 1, operation, request).isOk();
        dynamo.client().attempt(call, 2, operation, request).isOk();
        assertThat(dynamo.send(operation, request).status()).isEqualTo(400);
    }

    @Test
    void no_table_has_point_in_time_recovery() {
        dynamo.send("DescribeContinuousBackups", "{TableName:'shop'}").isRefused("TableNotFoundException");
        dynamo.create(table("shop", "id:S"));

        dynamo.send("DescribeContinuousBackups", "{TableName:'shop'}")
                .is(
                        "{ContinuousBackupsDescription:{ContinuousBackupsStatus:'ENABLED', PointInTimeRecoveryDescription:{PointInTimeRecoveryStatus:'DISABLED'}}}");
    }

    private static String units(int read, int write) {
        return "ProvisionedThroughput:{ReadCapacityUnits:%d, WriteCapacityUnits:%d}".formatted(read, write);
    }

    private static Answer refusalOf(TableSpec table) {
        Answer answer = dynamo.send("CreateTable", table.json());
        dynamo.send("ListTables", "{}").is("{TableNames:[]}");
        return answer;
    }

    private static Answer describe() {
        return dynamo.send("DescribeTable", "{TableName:'shop'}");
    }

    private static Answer update(String parameters) {
        return dynamo.send("UpdateTable", "{TableName:'shop', %s}", parameters);
    }

    private static Answer tags(String operation, String parameters) {
        return dynamo.send(operation, "{ResourceArn:'%s', %s}", ARN, parameters);
    }
}
