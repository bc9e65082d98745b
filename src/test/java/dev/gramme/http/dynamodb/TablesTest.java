package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;

import java.util.List;
import java.util.UUID;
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
            StreamSpecification:{StreamEnabled:true} | Gramme has no streams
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

        tags("TagResource", "Tags:[{Key:'b', Value:'3'}]").is("{}");
        tags("UntagResource", "TagKeys:['a']").is("{}");
        dynamo.send("ListTagsOfResource", "{ResourceArn:'%s'}", ARN).is("{Tags:[{Key:'b', Value:'3'}]}");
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
                .isInvalid("can only be given in CreateTable");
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
