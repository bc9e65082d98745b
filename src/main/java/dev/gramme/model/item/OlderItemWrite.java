package dev.gramme.model.item;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Version;
import java.util.List;

/**
 * A {@link StrongItemWrite} for owners whose version can't evaluate it: reads the item, and writes the result unless
 * another write came between. Such a call acts only once too, but a delayed attempt can still act after a retry was
 * refused.
 */
final class OlderItemWrite {
    /** Conditions that no version meets: {@code If-Match} with an empty list of ETags. */
    private static final Preconditions IMPOSSIBLE =
            new Preconditions(false, new Preconditions.Tags(false, List.of()), null);

    private static final int MAX_READS = 20;

    private final ItemCall call;
    private final StrongItemWrite steps;

    OlderItemWrite(ItemCall call, StrongItemWrite steps) {
        this.call = call;
        this.steps = steps;
    }

    ItemStep begin() {
        return readAndCompare(MAX_READS);
    }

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
            return steps.put(null, CausalContext.EMPTY, IMPOSSIBLE, outcome -> {
                if (isRefused(outcome)) {
                    throw refusal;
                }
                return steps.done(outcome, null, null);
            });
        }
        // The put requires that the item is still the one that was read. It also carries the read's context, so that it
        // is not taken for an earlier attempt that found no item and was refused. It asks for its value, which the
        // key does not return if an attempt that read another version has acted, since the old item is then unknown.
        Version present = read.visible().latestValue();
        Preconditions unchanged = present == null
                ? new Preconditions(true, null, Preconditions.Tags.ANY)
                : new Preconditions(true, new Preconditions.Tags(false, List.of(present.dot())), null);
        return steps.put(
                after,
                read.versions().context(),
                unchanged,
                outcome -> isRefused(outcome) ? readAndCompare(readsLeft - 1) : steps.done(outcome, before, after));
    }

    private static boolean isRefused(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.CONDITION_FAILED;
    }
}
