package dev.gramme.protocol.query;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.protocol.paging.ReadFailedException;
import dev.gramme.protocol.paging.Reading;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects one page of a Query or Scan: takes items from a {@link Walk}, filters and counts them, and passes them on.
 *
 * <p>As in DynamoDB, a page ends at the client's limit or at 1 MiB, both counted before the filter. It ends earlier if
 * the filter is very costly, or if memory runs out. The client continues from the LastEvaluatedKey.
 */
public final class ItemPage {
    /** Builds the client's answer. */
    public interface Receiver {
        /**
         * Takes an item that was examined, or returns false if there is no memory for it.
         *
         * @param inIndex the attributes that the index projects; all of them if the table itself is read
         */
        boolean take(Item item, Item inIndex, boolean passesFilter);
    }

    /** The most items that one step of a walk is asked for. */
    static final int MAX_STEP = 1_000;

    /**
     * Bounds the CPU time that the filter takes for one page. For each item, an operand costs one unit, and so do 16
     * bytes of a literal ({@link Condition#work}).
     */
    private static final long MAX_WORK = 4 << 20;

    private final @Nullable Condition filter;
    private final long limit;
    private final Set<String> keyNames;
    private final @Nullable TableIndex index;
    private final Walk walk;
    private final Receiver receiver;

    private boolean isOutOfMemory;
    /** The items that have passed the filter. */
    private int count;

    /** The items that were examined, whether or not they passed the filter. */
    private int scanned;

    private long bytes;
    /** The key of the last item that was examined, which becomes the LastEvaluatedKey. */
    private Item last = Item.EMPTY;

    public ItemPage(
            Table table,
            @Nullable TableIndex index,
            Walk walk,
            @Nullable Condition filter,
            long limit,
            Receiver receiver) {
        this.filter = filter;
        this.limit = filter == null ? limit : Math.min(limit, MAX_WORK / Math.max(1, filter.work(MAX_WORK)));
        this.keyNames = keyNames(table, index);
        this.index = index;
        this.walk = walk;
        this.receiver = receiver;
    }

    /** Returns the attributes of a LastEvaluatedKey. */
    public static Set<String> keyNames(Table table, @Nullable TableIndex index) {
        Set<String> names = new LinkedHashSet<>(table.key().names());
        names.addAll(index == null ? List.of() : index.key().names());
        return names;
    }

    /**
     * Takes steps of the walk until the page is full or the walk is over. A lack of memory fails the request only if no
     * item has been examined yet; otherwise it ends the page.
     */
    public Reading<ItemPage> read(Reservation memory) {
        return new Reading.Loop<>(() -> step(memory), page -> isFull() || walk.isOver());
    }

    private Reading<ItemPage> step(Reservation memory) {
        int wanted = (int) Math.min(MAX_STEP, limit - scanned);
        return new Reading.WithMemory<>(memory, part -> walk.next(wanted, part).map(this::takeUntilFull))
                .recover(failure -> scanned > 0 && ReadFailedException.isLackOfMemory(failure), () -> {
                    isOutOfMemory = true;
                    return Reading.of(this);
                });
    }

    private ItemPage takeUntilFull(Stream<Item> items) {
        items.takeWhile(item -> !isFull()).forEach(this::take);
        return this;
    }

    private boolean isFull() {
        return isOutOfMemory || scanned >= limit || bytes >= ReadWindow.PAGE_BYTES;
    }

    private void take(Item item) {
        // A consistent scan of a local index walks the table, which also has items without the indexed attribute.
        if (index != null && !index.contains(item)) {
            return;
        }
        // The filter sees only what the index projects, but a local index can show other attributes too.
        Item inIndex = index == null ? item : index.project(item);
        boolean passesFilter = filter == null || filter.holdsFor(inIndex);
        if (!receiver.take(item, inIndex, passesFilter)) {
            // There is no memory for this item, so the page ends before it. If it is the first one, there is no key
            // from which the client could continue, so the request fails.
            if (scanned == 0) {
                throw ReadFailedException.noMemory();
            }
            isOutOfMemory = true;
            return;
        }
        count += passesFilter ? 1 : 0;
        scanned++;
        bytes += inIndex.itemBytes();
        last = item.only(keyNames);
    }

    public int count() {
        return count;
    }

    public int scanned() {
        return scanned;
    }

    public long scannedBytes() {
        return bytes;
    }

    /**
     * Returns the key after which the next page begins; null if there is none. As in DynamoDB, a full page has one even
     * if no item follows.
     */
    public @Nullable Item lastEvaluatedKey() {
        return isFull() ? last : null;
    }
}
