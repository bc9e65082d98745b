package dev.gramme.model.item;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Projection;
import dev.gramme.model.expression.Update;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Table;
import org.jspecify.annotations.Nullable;

/**
 * A validated PutItem, UpdateItem or DeleteItem, independent of how its table is replicated. {@link #appliedTo} checks
 * the condition and computes the new item from the old one.
 *
 * @param item the new item of a put; otherwise the key
 * @param update null for a put or a delete
 * @param condition null if the write is unconditional
 */
public record ItemWrite(
        Table table,
        Item item,
        boolean isDelete,
        @Nullable Update update,
        @Nullable Condition condition,
        Shown shown) {
    /** The attributes in the answer, by DynamoDB's names. The order of the constants is part of the wire format. */
    public enum Returned {
        NONE,
        ALL_OLD,
        UPDATED_OLD,
        ALL_NEW,
        UPDATED_NEW;

        boolean isNew() {
            return this == ALL_NEW || this == UPDATED_NEW;
        }
    }

    /**
     * The parts of the answer that depend on the stored item.
     *
     * @param onFailure whether a failed condition shows the item
     * @param capacity whether the consumed capacity is wanted
     */
    public record Shown(Returned returned, boolean onFailure, boolean capacity) {
        public static final Shown NOTHING = new Shown(Returned.NONE, false, false);
    }

    /** Whether neither the write nor its answer depends on the stored item. */
    boolean isBlind() {
        return update == null && condition == null && shown.returned == Returned.NONE && !shown.capacity;
    }

    /** Returns the item of a put; otherwise null. */
    @Nullable
    Item put() {
        return update == null && !isDelete ? item : null;
    }

    /**
     * Returns the item after the write. Null stands for no item.
     *
     * @throws Refusal if the condition does not hold, or the item does not allow the update
     */
    @Nullable
    Item appliedTo(@Nullable Item before) {
        if (condition != null && !condition.holdsFor(before == null ? Item.EMPTY : before)) {
            throw conditionFailed(before);
        }
        if (update == null || (before == null && !update.createsItem())) {
            return put();
        }
        Item after = update.appliedTo(before == null ? item : before);
        table.checkUpdated(after, update.attributes());
        return after;
    }

    Refusal conditionFailed(@Nullable Item before) {
        return new Refusal(
                Refusal.Kind.CONDITION_FAILED, "The conditional request failed", shown.onFailure ? before : null);
    }

    /** Returns the attributes of the answer. */
    Item returned(@Nullable Item before, @Nullable Item after) {
        Item whole = shown.returned.isNew() ? after : before;
        if (whole == null || shown.returned == Returned.NONE) {
            return Item.EMPTY;
        }
        boolean isAll = shown.returned == Returned.ALL_OLD || shown.returned == Returned.ALL_NEW;
        // Removed paths count too: another element of a list may have moved to such a position.
        return update == null || isAll ? whole : new Projection(update.paths()).of(whole);
    }
}
