package dev.gramme.model.item;

import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying an {@link ItemWrite} in a strong table. The proposer calls {@link #of} with the current value,
 * and asks the other owners to accept the new one. The node that received the request reads the outcome with
 * {@link #resultOf}.
 *
 * @param content the new value of the key
 * @param result the answer for the client, an encoded {@link ItemResult}. The put's outcome carries it as its
 *     {@code shown} content
 * @param isWorthRemembering whether the key should store the result, so that a retry gets the same answer
 */
public record ProposedItemWrite(Content content, Bytes result, boolean isWorthRemembering) {
    /**
     * A longer result that only repeats the new item is not remembered. A retry reads the item from the key instead,
     * unless it has changed since.
     */
    private static final int MAX_COPIED_BYTES = 512;

    /**
     * @param current the value of the key, or its tombstone
     * @throws RefusedChangeException with the message of the refusal. That of a failed condition is the stored JSON of
     *     the item if the client wants to see it, and is empty otherwise
     */
    public static ProposedItemWrite of(Action.ItemChange change, Content current) {
        ItemWrite write = ItemWriteReader.decode(change.write());
        try {
            Item before = write.table().itemIn(current.value());
            Item after = write.appliedTo(before);
            Content content = ItemCall.contentOf(after, change.idempotencyKey());
            Bytes result = ItemResult.of(write, before, after).encode();
            return new ProposedItemWrite(
                    content,
                    result,
                    switch (write.shown().returned()) {
                        case NONE -> false;
                        case ALL_NEW -> result.size() <= MAX_COPIED_BYTES;
                        case ALL_OLD, UPDATED_OLD, UPDATED_NEW -> true;
                    });
        } catch (Refusal refusal) {
            throw refusal.kind() == Refusal.Kind.CONDITION_FAILED
                    ? new RefusedChangeException(
                            Failure.CONDITION_FAILED,
                            refusal.item() == null ? "" : current.value().text())
                    : new RefusedChangeException(String.valueOf(refusal.getMessage()));
        }
    }

    /**
     * Returns the encoded result of an earlier attempt whose value the key still has; null if the value does not tell
     * it.
     */
    public static @Nullable Bytes repeated(Action.ItemChange change, Content own) {
        ItemWrite write = ItemWriteReader.decode(change.write());
        Item item = write.shown().returned().isNew() ? write.table().itemIn(own.value()) : null;
        return item == null ? null : ItemResult.repeated(write, item).encode();
    }

    /** Whether the action asks for attributes of the item, if it succeeds or if its condition fails. */
    public static boolean returnsItem(Action action) {
        return action instanceof Action.ItemChange change && ItemWriteReader.returnsItem(change.write());
    }

    /** Whether the change is a DeleteItem. */
    public static boolean deletes(Action.ItemChange change) {
        return ItemWriteReader.decode(change.write()).isDelete();
    }

    /** Reads the outcome at the node that the client has asked. */
    static ItemResult resultOf(ItemWrite write, PutOutcome outcome) {
        if (outcome instanceof PutOutcome.Failed(Failure why, String detail)) {
            if (why == Failure.CONDITION_FAILED) {
                throw write.conditionFailed(write.table().itemIn(Bytes.utf8(detail)));
            }
            if (why == Failure.CHANGE_REFUSED) {
                throw Refusal.invalid(detail.isEmpty() ? "An earlier attempt of this request was invalid" : detail);
            }
        }
        Content shown = shownBy(outcome);
        return shown == null ? ItemResult.repeated(write, null) : ItemResult.decode(shown.value());
    }

    /**
     * Returns what the outcome shows of a write that this attempt or an earlier one has carried out.
     *
     * @throws Refusal if none is known to have done so
     */
    static @Nullable Content shownBy(PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written -> written.returnedValue();
            case PutOutcome.Failed failed when failed.failure() == Failure.IDEMPOTENCY_KEY_REUSED -> null;
            case PutOutcome.Failed failed -> throw Refusal.of(failed.failure(), failed.detail());
            case PutOutcome.Indeterminate unknown -> throw ItemCall.unknown(unknown.detail());
        };
    }
}
