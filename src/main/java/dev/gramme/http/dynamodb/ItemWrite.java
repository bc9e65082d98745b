package dev.gramme.http.dynamodb;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Update;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A write of one item.
 *
 * @param item the new item of a put; otherwise the key
 * @param update null unless this is one
 * @param shown what the client is told of the item, so that it must be known
 */
record ItemWrite(
        StoredTable stored,
        Item item,
        boolean isDelete,
        @Nullable Update update,
        @Nullable Condition condition,
        Shown shown,
        Bytes idempotencyKey,
        boolean mayBeRetry) {
    /** @param onFailure whether a failed condition shows the item */
    record Shown(boolean before, boolean after, boolean onFailure) {
        static final Shown NOTHING = new Shown(false, false, false);
    }

    /** Null stands for no item, and for one that was not read. */
    record Result(@Nullable Item before, @Nullable Item after) {}

    /** Whether the write can do without a read. */
    boolean isBlind() {
        return update == null && condition == null && !shown.before;
    }

    boolean isAllowedBy(@Nullable Item before) {
        return condition == null || condition.holdsFor(before == null ? Item.EMPTY : before);
    }

    Refusal conditionFailed(@Nullable Item before) {
        return new Refusal(
                Refusal.Kind.CONDITION_FAILED, "The conditional request failed", shown.onFailure ? before : null);
    }

    /** @throws Refusal if the item does not allow the update */
    Result appliedTo(@Nullable Item before) {
        if (update == null) {
            return new Result(before, isDelete ? null : item);
        }
        if (before == null && !update.createsItem()) {
            return new Result(null, null);
        }
        Item after = update.appliedTo(before == null ? item : before);
        stored.table().checkUpdated(after, update.attributes());
        return new Result(before, after);
    }

    /**
     * Returns the result of a write that an earlier attempt has carried out. Nobody remembers the item before it.
     *
     * @param isLatest whether {@code present} is the result of that attempt
     */
    Result repeated(@Nullable Item present, boolean isLatest) {
        if (shown.after && !isLatest) {
            // The present item could tell two clients that they have drawn the same number from a counter.
            throw new Refusal(
                    Refusal.Kind.INTERNAL,
                    "An earlier attempt of this request was carried out, and the item has changed since: its result is not known any more");
        }
        return new Result(present, present);
    }

    static Refusal unknown(String detail) {
        return new Refusal(Refusal.Kind.INTERNAL, "The write may have been carried out: " + detail);
    }
}
