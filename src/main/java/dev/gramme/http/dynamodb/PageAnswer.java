package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.WireItems;
import dev.gramme.protocol.query.ItemPage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds the JSON of one page of a Query or Scan, with the projected items and the consumed capacity. */
final class PageAnswer implements ItemPage.Receiver {
    private final Call call;
    private final PageParameters asked;
    private final @Nullable TableIndex index;
    private final Capacity capacity;
    /** Whether the request needs attributes that the index lacks, which DynamoDB charges as reads of the table. */
    private final boolean fetchesItems;

    private final ArrayNode items = JsonNodeFactory.instance.arrayNode();

    PageAnswer(Call call, PageParameters asked, Table table, @Nullable TableIndex index) {
        this.call = call;
        this.asked = asked;
        this.index = index;
        this.capacity = new Capacity(table, asked.capacity());
        this.fetchesItems = index != null && asked.needsMoreThan(index);
    }

    @Override
    public boolean take(Item item, Item inIndex, boolean passesFilter) {
        if (passesFilter && !asked.onlyCounts()) {
            Projection projection = asked.projection();
            Item shown = projection != null ? projection.of(item) : asked.wantsAllAttributes() ? item : inIndex;
            JsonNode json = call.shownIfRoom(shown);
            if (json == null) {
                return false;
            }
            items.add(json);
        }
        if (fetchesItems) {
            capacity.read(/* index= */ null, item.itemBytes(), asked.isConsistent());
        }
        return true;
    }

    /** @param isLastKey tells whether the request allows no key after this one, so that no page follows */
    ObjectNode json(ItemPage page, Predicate<Item> isLastKey) {
        ObjectNode answer = Replies.object().put("Count", page.count()).put("ScannedCount", page.scanned());
        if (!asked.onlyCounts()) {
            answer.set("Items", items);
        }
        if (page.lastEvaluatedKey() instanceof Item last && !isLastKey.test(last)) {
            answer.set("LastEvaluatedKey", WireItems.json(last));
        }
        capacity.read(index, page.scannedBytes(), asked.isConsistent());
        return capacity.addTo(answer);
    }
}
