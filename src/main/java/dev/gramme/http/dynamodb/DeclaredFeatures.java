package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.function.Function;

/**
 * DynamoDB's settings for encryption at rest and point-in-time recovery, which infrastructure templates often switch
 * on. Gramme provides neither by itself, so it accepts them only if the operator has declared that something else does,
 * with {@code --encrypted-volumes} or {@code --scheduled-backups}. The settings are then stored and shown, and have no
 * other effect. Switching them off always succeeds.
 */
@Singleton
class DeclaredFeatures implements Operations {
    private static final String RECOVERY_DAYS = "RecoveryPeriodInDays";
    private static final int MAX_RECOVERY_DAYS = 35;

    private final Tables tables;
    private final NodeConfig config;

    DeclaredFeatures(Tables tables, NodeConfig config) {
        this.tables = tables;
        this.config = config;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of(
                "DescribeContinuousBackups", this::describeBackups, "UpdateContinuousBackups", this::updateBackups);
    }

    /** @param input of CreateTable or UpdateTable */
    void checkEncryption(Input input) {
        if (input.get("SSESpecification").object().get("Enabled").flag(false)
                && !config.get(Settings.ENCRYPTED_VOLUMES)) {
            throw Refusal.invalid(
                    "Gramme does not encrypt tables itself. If the nodes' volumes are encrypted, start the nodes with --encrypted-volumes; otherwise leave SSESpecification out");
        }
    }

    static void copyEncryption(Input input, ObjectNode description) {
        Input asked = input.get("SSESpecification").object();
        asked.get("SSEType").oneOf("AES256", "KMS");
        if (asked.get("Enabled").flag(false)) {
            ObjectNode shown = description
                    .putObject("SSEDescription")
                    .put("Status", "ENABLED")
                    .put("SSEType", "KMS");
            if (asked.has("KMSMasterKeyId")) {
                shown.put(
                        "KMSMasterKeyArn",
                        asked.get("KMSMasterKeyId").length(0, 2_048).text());
            }
        } else if (input.has("SSESpecification")) {
            description.remove("SSEDescription");
        }
    }

    private Table table(Call call) {
        String name = call.tableName();
        call.requireToSee(name);
        StoredTable stored = tables.find(call, name);
        if (stored == null) {
            throw new Refusal(Refusal.Kind.TABLE_NOT_FOUND, "Table not found: " + name);
        }
        return stored.table();
    }

    private Uni<ObjectNode> describeBackups(Call call) {
        return Uni.createFrom()
                .item(backups(table(call).definition().path(RECOVERY_DAYS).asLong()));
    }

    private Uni<ObjectNode> updateBackups(Call call) {
        Input asked =
                call.input().get("PointInTimeRecoverySpecification").required().object();
        call.input().check();
        boolean isEnabled = asked.get("PointInTimeRecoveryEnabled").required().flag(false);
        long days = isEnabled ? asked.get(RECOVERY_DAYS).number(1, MAX_RECOVERY_DAYS, MAX_RECOVERY_DAYS) : 0;
        String name = table(call).name();
        if (isEnabled && !config.get(Settings.SCHEDULED_BACKUPS)) {
            throw Refusal.invalid(
                    "Gramme does not back tables up by itself. If 'gramme backup' is scheduled, start the nodes with --scheduled-backups; otherwise leave point-in-time recovery off");
        }
        return tables.update(
                        call, name, Tables.notFound(name), (definition, before) -> definition.put(RECOVERY_DAYS, days))
                .replaceWith(backups(days));
    }

    /** @param days 0 if recovery is off */
    private static ObjectNode backups(long days) {
        ObjectNode answer = Replies.object();
        ObjectNode recovery = answer.putObject("ContinuousBackupsDescription")
                .put("ContinuousBackupsStatus", "ENABLED")
                .putObject("PointInTimeRecoveryDescription")
                .put("PointInTimeRecoveryStatus", days == 0 ? "DISABLED" : "ENABLED");
        if (days > 0) {
            recovery.put(RECOVERY_DAYS, days);
        }
        return answer;
    }
}
