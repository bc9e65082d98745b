package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Input;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.http.dynamodb.request.Signature;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The operations of DynamoDB's API on a table's tags and its time to live, and DescribeEndpoints and DescribeLimits.
 * Some messages have spelling mistakes, because they repeat AWS's.
 */
@Singleton
class TableSettings implements Operations {

    private final Tables tables;

    TableSettings(Tables tables) {
        this.tables = tables;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of(
                "TagResource", this::tag,
                "UntagResource", this::untag,
                "ListTagsOfResource", this::listTags,
                "UpdateTimeToLive", this::updateTimeToLive,
                "DescribeTimeToLive", this::describeTimeToLive,
                "DescribeEndpoints", TableSettings::describeEndpoints,
                "DescribeLimits", TableSettings::describeLimits);
    }

    private Uni<ObjectNode> tag(Call call) {
        Input.Member given = call.input().get("Tags").required();
        String name = nameInArn(call);
        Map<String, String> added = TableParameters.tags(given);
        call.input().check();
        if (added.isEmpty()) {
            throw Refusal.invalid("Atleast one Tag needs to be provided as Input.");
        }
        return changeTags(call, name, tags -> added.forEach(tags::put));
    }

    private Uni<ObjectNode> untag(Call call) {
        List<String> keys = call.input().get("TagKeys").required().elements().stream()
                .map(key ->
                        key.required().length(1, TableParameters.MAX_TAG_KEY).text())
                .toList();
        String name = nameInArn(call);
        if (keys.isEmpty()) {
            throw Refusal.invalid("Atleast one Tag Key needs to be provided as Input.");
        }
        TableRules.checkDistinct(keys, "Tag Key");
        return changeTags(call, name, tags -> tags.remove(keys));
    }

    private Uni<ObjectNode> changeTags(Call call, String name, Consumer<ObjectNode> change) {
        return tables.update(call, name, unknownArn(call), (definition, before) -> {
                    change.accept(definition.withObjectProperty(Table.TAGS));
                    if (Table.of(definition).isAlwaysWritable() != before.isAlwaysWritable()) {
                        throw Refusal.invalid("The tag " + Table.ALWAYS_WRITABLE
                                + " can only be set in CreateTable and can't be changed. Create another table,"
                                + " and copy the items.");
                    }
                })
                .replaceWith(Replies.object());
    }

    static String nameInArn(Call call) {
        String arn = call.input().get("ResourceArn").required().length(1, 1_283).text();
        call.input().check();
        String name = Call.nameIn(arn);
        if (name.equals(arn)) {
            throw Refusal.invalid("Invalid TableArn: Invalid ResourceArn provided as input " + arn);
        }
        return name;
    }

    private static String unknownArn(Call call) {
        return "Requested resource not found: ResourcArn: "
                + call.input().get("ResourceArn").text() + " not found";
    }

    private Uni<ObjectNode> listTags(Call call) {
        String name = nameInArn(call);
        call.requireToSee(name);
        ObjectNode answer = Replies.object();
        ArrayNode tags = answer.putArray("Tags");
        tables.require(call, name, unknownArn(call))
                .table()
                .definition()
                .path(Table.TAGS)
                .properties()
                .forEach(tag -> tags.addObject().put("Key", tag.getKey()).set("Value", tag.getValue()));
        return Uni.createFrom().item(answer);
    }

    private Uni<ObjectNode> updateTimeToLive(Call call) {
        String name = call.tableName();
        Input.Member given = call.input().get("TimeToLiveSpecification").required();
        call.input().check();
        boolean isEnabled = given.object().get("Enabled").required().flag(false);
        String attribute = given.object().attributeName();
        call.input().check();
        ObjectNode answer = Replies.object();
        answer.putObject("TimeToLiveSpecification").put("Enabled", isEnabled).put("AttributeName", attribute);
        return tables.update(
                        call,
                        name,
                        Tables.notFound(name),
                        (definition, before) -> setTimeToLive(definition, attribute, isEnabled))
                .replaceWith(answer);
    }

    private static void setTimeToLive(ObjectNode definition, String attribute, boolean isEnabled) {
        String present = definition.path(Table.TIME_TO_LIVE).textValue();
        if (present != null && !present.equals(attribute)) {
            throw Refusal.invalid(
                    "TimeToLive is active on a different AttributeName: current AttributeName is " + present);
        }
        if (isEnabled == (present != null)) {
            throw Refusal.invalid("TimeToLive is already " + (isEnabled ? "enabled" : "disabled"));
        }
        definition.put(Table.TIME_TO_LIVE, isEnabled ? attribute : null);
    }

    private Uni<ObjectNode> describeTimeToLive(Call call) {
        String name = call.tableName();
        call.requireToSee(name);
        String attribute = tables.requireByName(call, name).table().timeToLive();
        ObjectNode description = Replies.object().put("TimeToLiveStatus", attribute == null ? "DISABLED" : "ENABLED");
        ObjectNode answer = Replies.object()
                .set(
                        "TimeToLiveDescription",
                        attribute == null ? description : description.put("AttributeName", attribute));
        return Uni.createFrom().item(answer);
    }

    private static Uni<ObjectNode> describeEndpoints(Call call) {
        ObjectNode answer = Replies.object();
        answer.putArray("Endpoints")
                .addObject()
                .put("Address", Signature.hostOf(call.http().request()))
                .put("CachePeriodInMinutes", 1_440);
        return Uni.createFrom().item(answer);
    }

    /** AWS's default quotas. Nothing is limited by them. */
    private static Uni<ObjectNode> describeLimits(Call call) {
        return Uni.createFrom()
                .item(Replies.object()
                        .put("AccountMaxReadCapacityUnits", 80_000)
                        .put("AccountMaxWriteCapacityUnits", 80_000)
                        .put("TableMaxReadCapacityUnits", 40_000)
                        .put("TableMaxWriteCapacityUnits", 40_000));
    }
}
