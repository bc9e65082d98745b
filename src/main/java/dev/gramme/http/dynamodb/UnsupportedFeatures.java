package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.access.Permission;
import dev.gramme.model.table.Refusal;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.function.Function;

/**
 * Stubs for the DynamoDB features that Gramme lacks, such as global tables, exports and Kinesis destinations.
 * Provisioning tools ask about them even if nobody uses them. So each operation answers as AWS does where the feature
 * is unused: with an empty list, "not found" or "disabled".
 */
@Singleton
class UnsupportedFeatures implements Operations {
    private final Tables tables;

    UnsupportedFeatures(Tables tables) {
        this.tables = tables;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.ofEntries(
                emptyList("ListBackups", "BackupSummaries"),
                emptyList("ListExports", "ExportSummaries"),
                emptyList("ListImports", "ImportSummaryList"),
                emptyList("ListGlobalTables", "GlobalTables"),
                emptyList("ListContributorInsights", "ContributorInsightsSummaries"),
                notFound("DescribeBackup", "BackupArn", Refusal.Kind.BACKUP_NOT_FOUND),
                notFound("DescribeExport", "ExportArn", Refusal.Kind.EXPORT_NOT_FOUND),
                notFound("DescribeImport", "ImportArn", Refusal.Kind.IMPORT_NOT_FOUND),
                notFound("DescribeGlobalTable", "GlobalTableName", Refusal.Kind.GLOBAL_TABLE_NOT_FOUND),
                notFound("DescribeGlobalTableSettings", "GlobalTableName", Refusal.Kind.GLOBAL_TABLE_NOT_FOUND),
                notFound("DescribeTableReplicaAutoScaling", "TableName", Refusal.Kind.NOT_FOUND),
                operation(
                        "DescribeKinesisStreamingDestination",
                        call -> about(call, call.tableName())
                                .set("KinesisDataStreamDestinations", JsonNodeFactory.instance.arrayNode())),
                operation(
                        "DisableKinesisStreamingDestination",
                        call -> aboutChange(call, call.tableName())
                                .put("StreamArn", call.input().get("StreamArn").text())
                                .put("DestinationStatus", "DISABLED")),
                operation("DescribeContributorInsights", this::insights),
                operation("UpdateContributorInsights", this::updateInsights),
                operation("GetResourcePolicy", this::policy),
                operation(
                        "DeleteResourcePolicy",
                        call -> aboutChange(call, TableSettings.nameInArn(call)).removeAll()));
    }

    private static Map.Entry<String, Function<Call, Uni<ObjectNode>>> operation(
            String name, Function<Call, ObjectNode> answer) {
        return Map.entry(name, call -> Uni.createFrom().item(answer.apply(call)));
    }

    private static Map.Entry<String, Function<Call, Uni<ObjectNode>>> emptyList(String name, String member) {
        return operation(name, call -> Replies.object().set(member, JsonNodeFactory.instance.arrayNode()));
    }

    private static Map.Entry<String, Function<Call, Uni<ObjectNode>>> notFound(
            String name, String parameter, Refusal.Kind kind) {
        return operation(name, call -> {
            String asked = call.input().get(parameter).required().text();
            call.input().check();
            throw new Refusal(kind, "Not found, because Gramme does not have this feature: " + asked);
        });
    }

    /** Begins an answer about a table that must exist. */
    private ObjectNode about(Call call, String table) {
        call.requireToSee(table);
        return Replies.object()
                .put("TableName", tables.requireByName(call, table).table().name());
    }

    /** As {@link #about}, for a change that has no effect. */
    private ObjectNode aboutChange(Call call, String table) {
        call.require(Permission.ADMIN, table, null);
        return about(call, table);
    }

    private ObjectNode insights(Call call) {
        ObjectNode answer = about(call, call.tableName()).put("ContributorInsightsStatus", "DISABLED");
        return call.input().has("IndexName")
                ? answer.put("IndexName", call.input().get("IndexName").text())
                : answer;
    }

    private ObjectNode updateInsights(Call call) {
        if (call.input()
                .get("ContributorInsightsAction")
                .required()
                .oneOf("ENABLE", "DISABLE")
                .equals("ENABLE")) {
            throw Refusal.invalid("Gramme has no Contributor Insights: find hot keys with 'gramme top'");
        }
        call.require(Permission.ADMIN, call.tableName(), null);
        return insights(call);
    }

    private ObjectNode policy(Call call) {
        about(call, TableSettings.nameInArn(call));
        throw new Refusal(
                Refusal.Kind.POLICY_NOT_FOUND, "Resource-based policy not found for the provided ResourceArn");
    }
}
