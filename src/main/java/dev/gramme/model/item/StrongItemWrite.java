package dev.gramme.model.item;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Terms;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain ItemStep steps} (the gets and puts that the caller executes) of a DynamoDB PutItem, UpdateItem or
 * DeleteItem in a table whose bucket is strong. One of the key's replicas, or <em>owners</em>, orders its writes, and
 * the key remembers the outcome of each call by its idempotency key. There are three ways:
 *
 * <ul>
 *   <li>A write that does not depend on the stored item is an ordinary put or delete.
 *   <li>Any other write is sent whole to the owner that orders the key's writes ({@link ProposedItemWrite}).
 *   <li>If an owner runs a version that can't do that, this node reads the item and writes it by compare-and-set.
 * </ul>
 */
final class StrongItemWrite {
    /** Conditions that no version meets: {@code If-Match} with an empty list of ETags. */
    private static final Terms IMPOSSIBLE = new Terms(false, new Terms.Tags(false, List.of()), null);

    private static final int MAX_READS = 20;

    private final ItemCall call;

    StrongItemWrite(ItemCall call) {
        this.call = call;
    }

    ItemStep begin(boolean hasOlderOwners) {
        ItemWrite write = call.write();
        if (write.isBlind()) {
            return put(write.put(), CausalContext.EMPTY, Terms.NONE, outcome -> done(outcome, null, write.put()));
        }
        if (hasOlderOwners) {
            return readAndCompare(MAX_READS);
        }
        return new ItemStep.Put(call.command(), outcome -> new ItemStep.Done(call.resultOf(outcome)));
    }

    /**
     * For older owners: reads the item, and writes the result unless another write came between. Such a call acts only
     * once too, but a delayed attempt can still act after a retry was refused.
     */
    private ItemStep readAndCompare(int readsLeft) {
        if (readsLeft == 0) {
            throw new Refusal(Refusal.Kind.THROTTLING, "Too many other writes of this item came first");
        }
        return new ItemStep.Get(
                new GetCommand(call.key(), RequestOptions.DEFAULT), read -> compare(ItemCall.readOf(read), readsLeft));
    }

    private ItemStep compare(GetOutcome.Read read, int readsLeft) {
        Item before = call.write().table().itemIn(read.latestValue());
        if (read.versions().find(call.idempotencyKey()) != null) {
            return new ItemStep.Done(ItemResult.repeated(call.write(), before));
        }
        Item after;
        try {
            after = call.write().appliedTo(before);
        } catch (Refusal refusal) {
            // An earlier attempt of this call may have changed the item, and so caused the refusal. To find out, send a
            // write that can't succeed: if the key remembers the call, it answers with that and not with a failed
            // condition.
            return put(null, CausalContext.EMPTY, IMPOSSIBLE, outcome -> {
                if (isRefused(outcome)) {
                    throw refusal;
                }
                return done(outcome, null, null);
            });
        }
        // The put requires that the item is still the one that was read. It also carries the read's context, so that it
        // is not taken for an earlier attempt that found no item and was refused.
        Version present = read.visible().latestValue();
        Terms unchanged = present == null
                ? new Terms(true, null, Terms.Tags.ANY)
                : new Terms(true, new Terms.Tags(false, List.of(present.dot())), null);
        return put(
                after,
                read.versions().context(),
                unchanged,
                outcome -> isRefused(outcome) ? readAndCompare(readsLeft - 1) : done(outcome, before, after));
    }

    private static boolean isRefused(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.CONDITION_FAILED;
    }

    /** @param item null to delete it */
    private ItemStep put(@Nullable Item item, CausalContext seen, Terms terms, Function<PutOutcome, ItemStep> then) {
        Content content = ItemCall.contentOf(item, call.idempotencyKey());
        return new ItemStep.Put(
                new PutCommand(call.key(), seen, 0, content, RequestOptions.DEFAULT).withMode(terms), then);
    }

    /**
     * Returns the last step. An outcome without content means that the write did not depend on the stored item, or that
     * an earlier attempt has carried it out. The result then follows from the request alone.
     */
    private ItemStep done(PutOutcome outcome, @Nullable Item before, @Nullable Item after) {
        return new ItemStep.Done(
                ProposedItemWrite.shownBy(outcome) == null
                        ? ItemResult.repeated(call.write(), null)
                        : ItemResult.of(call.write(), before, after));
    }
}
