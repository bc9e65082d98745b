package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.table.WireItems;
import io.smallrye.mutiny.Uni;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the answer to a query or a scan. It ends after the client's limit, or 1 MiB, both counted before the filter.
 */
final class Page {
    /** The most items that one step of a walk is asked for. */
    static final int MAX_STEP = 1_000;

    private static final int MAX_BYTES = 1 << 20;

    private final PageParameters asked;
    private final Table table;
    private final @Nullable TableIndex index;
    private final Walk walk;
    private final Capacity capacity;
    private final boolean fetchesItems;
    private final ArrayNode items = JsonNodeFactory.instance.arrayNode();
    private int count;
    private int scanned;
    private long bytes;
    private Item last = Item.EMPTY;

    Page(PageParameters asked, Table table, @Nullable TableIndex index, Walk walk) {
        this.asked = asked;
        this.table = table;
        this.index = index;
        this.walk = walk;
        this.capacity = new Capacity(table, asked.capacity());
        this.fetchesItems = index != null && asked.needsMoreThan(index);
    }

    /** Returns the attributes of a LastEvaluatedKey. */
    static Set<String> keyNames(Table table, @Nullable TableIndex index) {
        Set<String> names = new LinkedHashSet<>(table.key().names());
        names.addAll(index == null ? List.of() : index.key().names());
        return names;
    }

    Uni<ObjectNode> read() {
        return Uni.createFrom()
                .deferred(() -> walk.next((int) Math.min(MAX_STEP, asked.limit() - scanned)))
                .invoke(some -> some.forEach(this::take))
                .repeat()
                .whilst(some -> !isFull() && !walk.isOver())
                .collect()
                .last()
                .map(done -> answer());
    }

    private boolean isFull() {
        return scanned >= asked.limit() || bytes >= MAX_BYTES;
    }

    private void take(Item item) {
        if (isFull() || (index != null && !index.contains(item))) {
            return;
        }
        Item inIndex = index == null ? item : index.project(item);
        // A local index fetches other attributes from the table. A global one has only its own.
        Item known = index != null && index.isGlobal() ? inIndex : item;
        scanned++;
        bytes += inIndex.itemBytes();
        last = item;
        if (fetchesItems) {
            capacity.read(null, item.itemBytes(), asked.isConsistent());
        }
        Condition filter = asked.filter();
        Projection projection = asked.projection();
        if (filter == null || filter.holdsFor(known)) {
            count++;
            if (!asked.onlyCounts()) {
                items.add(WireItems.json(
                        projection != null ? projection.of(known) : asked.wantsAllAttributes() ? known : inIndex));
            }
        }
    }

    private ObjectNode answer() {
        ObjectNode answer = Replies.object().put("Count", count).put("ScannedCount", scanned);
        if (!asked.onlyCounts()) {
            answer.set("Items", items);
        }
        if (isFull()) {
            answer.set("LastEvaluatedKey", WireItems.json(last.only(keyNames(table, index))));
        }
        capacity.read(index, bytes, asked.isConsistent());
        return capacity.addTo(answer);
    }
}
