package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Capacity;
import dev.gramme.http.dynamodb.request.Replies;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the answer to one Query or Scan: takes items from a {@link Walk}, an asynchronous iterator that yields a batch
 * of them at each step, applies the filter and the projection, and counts the consumed capacity.
 *
 * <p>As in DynamoDB, a page ends at the client's limit or at 1 MiB, both counted before the filter. It ends earlier if
 * the filter is very costly, or if memory runs out. The client continues from the LastEvaluatedKey.
 */
final class Page {
    /** The most items that one step of a walk is asked for. */
    static final int MAX_STEP = 1_000;

    private static final int MAX_BYTES = 1 << 20;

    /**
     * Bounds the CPU time that the filter takes for one page. For each item, an operand costs one unit, and so do 16
     * bytes of a literal ({@link Condition#work}).
     */
    private static final long MAX_WORK = 4 << 20;

    private final Call call;
    private final PageParameters asked;
    private final long limit;
    private final Set<String> keyNames;
    private final @Nullable TableIndex index;
    private final Walk walk;
    private final Predicate<Item> isLastKey;
    private final Capacity capacity;
    /** Whether the request needs attributes that the index lacks, which DynamoDB charges as reads of the table. */
    private final boolean fetchesItems;

    private final ArrayNode items = JsonNodeFactory.instance.arrayNode();
    private boolean isOutOfMemory;
    /** The items that have passed the filter. */
    private int count;

    /** The items that were examined, whether or not they passed the filter. */
    private int scanned;

    private long bytes;
    /** The key of the last item that was examined, which becomes the LastEvaluatedKey. */
    private Item last = Item.EMPTY;

    /** @param isLastKey tells whether the request allows no key after this one, so that no page follows */
    Page(
            Call call,
            PageParameters asked,
            Table table,
            @Nullable TableIndex index,
            Walk walk,
            Predicate<Item> isLastKey) {
        this.call = call;
        this.asked = asked;
        Condition filter = asked.filter();
        this.limit =
                filter == null ? asked.limit() : Math.min(asked.limit(), MAX_WORK / Math.max(1, filter.work(MAX_WORK)));
        this.keyNames = keyNames(table, index);
        this.index = index;
        this.walk = walk;
        this.isLastKey = isLastKey;
        this.capacity = new Capacity(table, asked.capacity());
        this.fetchesItems = index != null && asked.needsMoreThan(index);
    }

    /** Returns the attributes of a LastEvaluatedKey. */
    static Set<String> keyNames(Table table, @Nullable TableIndex index) {
        Set<String> names = new LinkedHashSet<>(table.key().names());
        names.addAll(index == null ? List.of() : index.key().names());
        return names;
    }

    /**
     * Takes steps of the walk until the page is full or the walk is over. A lack of memory fails the request only if no
     * item has been examined yet; otherwise it ends the page.
     */
    Uni<ObjectNode> read() {
        return BodyMemory.during(
                        call.memoryForReads(),
                        step -> walk.next((int) Math.min(MAX_STEP, limit - scanned), step)
                                .invoke(some ->
                                        some.takeWhile(item -> !isFull()).forEach(this::take)))
                .replaceWith(this)
                .onFailure(failure -> scanned > 0 && BodyMemory.isExhausted(failure))
                .recoverWithItem(() -> {
                    isOutOfMemory = true;
                    return this;
                })
                .repeat()
                .whilst(some -> !isFull() && !walk.isOver())
                .collect()
                .last()
                .map(done -> answer());
    }

    private boolean isFull() {
        return isOutOfMemory || scanned >= limit || bytes >= MAX_BYTES;
    }

    private void take(Item item) {
        if (index != null && !index.contains(item)) {
            return;
        }
        // The filter sees only what the index projects, but a local index can show other attributes too.
        Item inIndex = index == null ? item : index.project(item);
        Condition filter = asked.filter();
        Projection projection = asked.projection();
        boolean isWanted = filter == null || filter.holdsFor(inIndex);
        if (isWanted && !asked.onlyCounts()) {
            Item shown = projection != null ? projection.of(item) : asked.wantsAllAttributes() ? item : inIndex;
            // Without memory for the first item the request fails, because a page needs one item to say where the next
            // page begins. For a later item, the page just ends.
            JsonNode json = scanned == 0 ? call.shown(shown) : call.shownIfRoom(shown);
            if (json == null) {
                isOutOfMemory = true;
                return;
            }
            items.add(json);
        }
        count += isWanted ? 1 : 0;
        scanned++;
        bytes += inIndex.itemBytes();
        last = item.only(keyNames);
        if (fetchesItems) {
            capacity.read(/* index= */ null, item.itemBytes(), asked.isConsistent());
        }
    }

    private ObjectNode answer() {
        ObjectNode answer = Replies.object().put("Count", count).put("ScannedCount", scanned);
        if (!asked.onlyCounts()) {
            answer.set("Items", items);
        }
        if (isFull() && !isLastKey.test(last)) {
            answer.set("LastEvaluatedKey", WireItems.json(last));
        }
        capacity.read(index, bytes, asked.isConsistent());
        return capacity.addTo(answer);
    }
}
