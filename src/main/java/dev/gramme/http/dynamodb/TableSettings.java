package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The operations on a table's tags and its time to live. */
@Singleton
class TableSettings implements Operations {
    private final Tables tables;

    TableSettings(Tables tables) {
        this.tables = tables;
    }

    @Override
    public Map<String, Function<Call, Uni<ObjectNode>>> byName() {
        return Map.of(
                "TagResource",
                this::tag,
                "UntagResource",
                this::untag,
                "ListTagsOfResource",
                this::listTags,
                "UpdateTimeToLive",
                this::updateTimeToLive,
                "DescribeTimeToLive",
                this::describeTimeToLive);
    }

    private Uni<ObjectNode> tag(Call call) {
        Map<String, String> added =
                TableParameters.tags(call.input().get("Tags").required());
        return changeTags(call, tags -> added.forEach(tags::put));
    }

    private Uni<ObjectNode> untag(Call call) {
        List<String> keys = call.input().get("TagKeys").required().elements().stream()
                .map(Input.Member::text)
                .toList();
        return changeTags(call, tags -> tags.remove(keys));
    }

    private Uni<ObjectNode> changeTags(Call call, Consumer<ObjectNode> change) {
        String name = nameInArn(call);
        return tables.change(call, name, () -> {
            StoredTable before = tagged(call, name);
            ObjectNode definition = before.table().definition().deepCopy();
            change.accept(definition.withObjectProperty(Table.TAGS));
            TableRules.checkDefinition(definition);
            Table table = Table.of(definition);
            if (table.isAlwaysWritable() != before.table().isAlwaysWritable()) {
                throw Refusal.invalid("The tag " + Table.ALWAYS_WRITABLE
                        + " can only be given in CreateTable, and stays. Create another table, and copy the items.");
            }
            return tables.update(before, table).replaceWith(Replies.object());
        });
    }

    private static String nameInArn(Call call) {
        String arn = call.input().get("ResourceArn").required().length(1, 1_283).text();
        call.input().check();
        String name = Call.nameIn(arn);
        if (name.equals(arn)) {
            throw Refusal.invalid("Invalid TableArn: Invalid ResourceArn provided as input " + arn);
        }
        return name;
    }

    private StoredTable tagged(Call call, String name) {
        return tables.require(
                name,
                "Requested resource not found: ResourcArn: "
                        + call.input().get("ResourceArn").text() + " not found");
    }

    private Uni<ObjectNode> listTags(Call call) {
        String name = nameInArn(call);
        call.requireToSee(name);
        ObjectNode answer = Replies.object();
        ArrayNode tags = answer.putArray("Tags");
        tagged(call, name)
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
        String attribute =
                given.object().get("AttributeName").required().length(1, 255).text();
        call.input().check();
        return tables.change(call, name, () -> {
            StoredTable before = tables.requireByName(name);
            String present = before.table().timeToLive();
            if (present != null && !present.equals(attribute)) {
                throw Refusal.invalid(
                        "TimeToLive is active on a different AttributeName: current AttributeName is " + present);
            }
            if (isEnabled == (present != null)) {
                throw Refusal.invalid("TimeToLive is already " + (isEnabled ? "enabled" : "disabled"));
            }
            Table table = Table.of(
                    before.table().definition().deepCopy().put(Table.TIME_TO_LIVE, isEnabled ? attribute : null));
            return tables.update(before, table)
                    .map(done -> Replies.object().set("TimeToLiveSpecification", given.json()));
        });
    }

    private Uni<ObjectNode> describeTimeToLive(Call call) {
        String name = call.tableName();
        call.requireToSee(name);
        String attribute = tables.requireByName(name).table().timeToLive();
        ObjectNode description = Replies.object().put("TimeToLiveStatus", attribute == null ? "DISABLED" : "ENABLED");
        ObjectNode answer = Replies.object()
                .set(
                        "TimeToLiveDescription",
                        attribute == null ? description : description.put("AttributeName", attribute));
        return Uni.createFrom().item(answer);
    }
}
