package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that each parameter of a request to DynamoDB's API has the right JSON type. AWS does that before any other
 * validation, so the order decides which error a client gets. A parameter has the same type wherever it occurs, except
 * within tags and batches, so one table by name is enough. Unknown parameters are ignored.
 */
public final class RequestTypes {
    private static final Map<String, Consumer<JsonNode>> BY_NAME = new TreeMap<>();

    static {
        Consumer<JsonNode> text = json -> require(json.isTextual(), json, "String");
        Consumer<JsonNode> bytes = json -> WireItems.scalar(Value.Type.B, json);
        Consumer<JsonNode> structure = RequestTypes::checkStructure;
        declare(text, """
                S N TableName IndexName ExclusiveStartTableName ResourceArn NextToken AttributeName AttributeType
                KeyType ProjectionType BillingMode TableClass Select ReturnValues ReturnConsumedCapacity Action
                ReturnItemCollectionMetrics ReturnValuesOnConditionCheckFailure ConditionalOperator ComparisonOperator
                ConditionExpression UpdateExpression ProjectionExpression FilterExpression KeyConditionExpression
                ClientRequestToken Statement StreamArn ShardId ShardIterator ShardIteratorType SequenceNumber
                ExclusiveStartShardId ExclusiveStartStreamArn SSEType KMSMasterKeyId""");
        declare(bytes, "B");
        declare(WireItems::flag, """
                BOOL NULL ConsistentRead ScanIndexForward Exists Enabled StreamEnabled DeletionProtectionEnabled""");
        declare(json -> require(json.isNumber(), json, "Long"), """
                Limit Segment TotalSegments ReadCapacityUnits WriteCapacityUnits MaxReadRequestUnits
                MaxWriteRequestUnits ReadUnitsPerSecond WriteUnitsPerSecond""");
        declare(structure, """
                Value PutRequest DeleteRequest Projection Create Update Delete ProvisionedThroughput OnDemandThroughput
                WarmThroughput StreamSpecification SSESpecification TimeToLiveSpecification Put Get ConditionCheck""");
        declare(listOf(text), "SS NS AttributesToGet NonKeyAttributes TagKeys");
        declare(listOf(bytes), "BS");
        declare(listOf(structure), """
                L AttributeValueList AttributeDefinitions KeySchema LocalSecondaryIndexes GlobalSecondaryIndexes
                GlobalSecondaryIndexUpdates TransactItems Parameters Statements TransactStatements""");
        declare(mapOf(text), "ExpressionAttributeNames");
        declare(mapOf(structure), """
                M Item Key ExclusiveStartKey ExpressionAttributeValues Expected AttributeUpdates KeyConditions
                QueryFilter ScanFilter""");
        declare(listOf(mapOf(structure)), "Keys");
        declare(listOf(mapOf(text)), "Tags");
    }

    private RequestTypes() {}

    /** @throws Refusal if a parameter has the wrong type */
    public static void check(String operation, JsonNode request) {
        Consumer<JsonNode> structure = RequestTypes::checkStructure;
        structure.accept(request);
        checkIfGiven(
                request.path("RequestItems"),
                mapOf(operation.equals("BatchWriteItem") ? listOf(structure) : structure));
    }

    private static void declare(Consumer<JsonNode> type, String names) {
        for (String name : names.split("\\s+", -1)) {
            BY_NAME.put(name, type);
        }
    }

    private static void checkStructure(JsonNode json) {
        require(json.isObject(), json, "Structure");
        for (Map.Entry<String, JsonNode> member : json.properties()) {
            checkIfGiven(member.getValue(), BY_NAME.getOrDefault(member.getKey(), unknown -> {}));
        }
    }

    private static Consumer<JsonNode> listOf(Consumer<JsonNode> type) {
        return json -> {
            require(json.isArray(), json, "List");
            json.forEach(element -> checkIfGiven(element, type));
        };
    }

    private static Consumer<JsonNode> mapOf(Consumer<JsonNode> type) {
        return json -> {
            require(json.isObject(), json, "Map");
            json.forEach(value -> checkIfGiven(value, type));
        };
    }

    private static void checkIfGiven(JsonNode json, Consumer<JsonNode> type) {
        if (!json.isNull() && !json.isMissingNode()) {
            type.accept(json);
        }
    }

    private static void require(boolean holds, JsonNode json, String wanted) {
        if (!holds) {
            throw Refusal.unexpected(json, wanted);
        }
    }
}
