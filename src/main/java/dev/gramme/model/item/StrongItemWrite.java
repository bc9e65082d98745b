package dev.gramme.model.item;

import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.table.Item;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain ItemStep steps} of a DynamoDB PutItem, UpdateItem or DeleteItem in a strong table. The key remembers
 * the outcome of each call by its idempotency key. There are three ways:
 *
 * <ul>
 *   <li>A write that does not depend on the stored item is an ordinary put or delete.
 *   <li>Any other write is sent whole to the proposer ({@link ProposedItemWrite}).
 *   <li>If an owner runs a version that can't do that, this node falls back on {@link OlderItemWrite}.
 * </ul>
 */
final class StrongItemWrite {
    private final ItemCall call;

    StrongItemWrite(ItemCall call) {
        this.call = call;
    }

    ItemStep begin(boolean hasOlderOwners) {
        ItemWrite write = call.write();
        if (write.isBlind()) {
            return put(
                    write.put(), CausalContext.EMPTY, Preconditions.NONE, outcome -> done(outcome, null, write.put()));
        }
        if (hasOlderOwners) {
            return new OlderItemWrite(call, this).begin();
        }
        return new ItemStep.Put(call.command(), outcome -> new ItemStep.Done(call.resultOf(outcome)));
    }

    /** @param item null to delete it */
    ItemStep put(
            @Nullable Item item, CausalContext seen, Preconditions preconditions, Function<PutOutcome, ItemStep> then) {
        Content content = ItemCall.contentOf(item, call.idempotencyKey());
        return new ItemStep.Put(
                new PutCommand(call.key(), seen, 0, content, RequestOptions.DEFAULT).withMode(preconditions), then);
    }

    /**
     * Returns the last step. An outcome without content means that the write did not depend on the stored item, or that
     * an earlier attempt has carried it out. The result then follows from the request alone.
     */
    ItemStep done(PutOutcome outcome, @Nullable Item before, @Nullable Item after) {
        return new ItemStep.Done(
                ProposedItemWrite.shownBy(outcome) == null
                        ? ItemResult.repeated(call.write(), null)
                        : ItemResult.of(call.write(), before, after));
    }
}
