package dev.gramme.http.dynamodb;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Terms;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.strong.Decision;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries out a write in a strong table: reads the item, and writes the result unless another write came between. */
final class StrongItemWrite {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_PAUSE_MILLIS = 8;

    /** No version has this dot. */
    private static final Terms IMPOSSIBLE = new Terms(false, new Terms.Tags(false, List.of(Decision.OUTDATED)), null);

    private final RequestCoordinator coordinator;
    private final ItemWrite write;
    private final Key key;
    private final Consumer<GetOutcome.Read> found;
    private final long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;

    /** @param found is given each read before its item is decoded, and may throw */
    StrongItemWrite(RequestCoordinator coordinator, ItemWrite write, Key key, Consumer<GetOutcome.Read> found) {
        this.found = found;
        this.coordinator = coordinator;
        this.write = write;
        this.key = key;
    }

    Uni<ItemWrite.Result> run() {
        if (write.isBlind()) {
            ItemWrite.Result result = write.appliedTo(null);
            return send(command(result.after(), CausalContext.EMPTY, Terms.NONE), result);
        }
        if (isLate()) {
            throw new Refusal(Refusal.Kind.THROTTLING, "Too many other writes of this item came first");
        }
        return coordinator
                .get(new GetCommand(key, RequestOptions.DEFAULT))
                .map(ItemStore::readOf)
                .invoke(found)
                .chain(this::decide);
    }

    private boolean isLate() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    private Uni<ItemWrite.Result> decide(GetOutcome.Read read) {
        Item before = write.stored().itemOf(read);
        if (read.versions().find(write.idempotencyKey()) != null) {
            return Uni.createFrom().item(write.repeated(before, true));
        }
        if (!write.isAllowedBy(before)) {
            return failUnlessDone(before);
        }
        ItemWrite.Result result = write.appliedTo(before);
        Version present = read.visible().latestValue();
        if (present == null && result.after() == null) {
            return Uni.createFrom().item(result);
        }
        // Also the context, so that this is not taken for an earlier attempt that found no item either, and was
        // refused.
        Terms unchanged = present == null
                ? new Terms(false, null, Terms.Tags.ANY)
                : new Terms(false, new Terms.Tags(false, List.of(present.dot())), null);
        return send(command(result.after(), read.versions().context(), unchanged), result);
    }

    /** An earlier attempt may be the reason why the condition fails. The key remembers it, and says so to any write. */
    private Uni<ItemWrite.Result> failUnlessDone(@Nullable Item before) {
        if (!write.mayBeRetry()) {
            throw write.conditionFailed(before);
        }
        return coordinator.put(command(null, CausalContext.EMPTY, IMPOSSIBLE)).map(outcome -> switch (outcome) {
            case PutOutcome.Written written -> write.repeated(before, false);
            case PutOutcome.Failed(Failure why, String detail)
            when why == Failure.IDEMPOTENCY_KEY_REUSED -> write.repeated(before, false);
            case PutOutcome.Failed(Failure why, String detail) ->
                throw why == Failure.CONDITION_FAILED ? write.conditionFailed(before) : Replies.refusalOf(why, detail);
            case PutOutcome.Indeterminate unknown -> throw ItemWrite.unknown(unknown.detail());
        });
    }

    /** @param item null to delete it */
    private PutCommand command(@Nullable Item item, CausalContext seen, Terms terms) {
        Content content =
                item == null ? Content.delete() : Content.value(StoredItems.encode(item), StoredItems.CONTENT_TYPE);
        return new PutCommand(key, seen, 0, content.withIdempotencyKey(write.idempotencyKey()), RequestOptions.DEFAULT)
                .withMode(terms);
    }

    private Uni<ItemWrite.Result> send(PutCommand command, ItemWrite.Result result) {
        return send(command, result, false);
    }

    /** @param mayBeDone whether this very command may have been carried out before */
    private Uni<ItemWrite.Result> send(PutCommand command, ItemWrite.Result result, boolean mayBeDone) {
        return coordinator.put(command).chain(outcome -> switch (outcome) {
            case PutOutcome.Written written -> Uni.createFrom().item(result);
            case PutOutcome.Failed(Failure why, String detail)
            when why == Failure.IDEMPOTENCY_KEY_REUSED -> Uni.createFrom().item(write.repeated(result.before(), false));
            case PutOutcome.Failed(Failure why, String detail)
            when why == Failure.CONDITION_FAILED -> pause().chain(this::run);
            case PutOutcome.Failed(Failure why, String detail) ->
                throw mayBeDone ? ItemWrite.unknown(detail) : Replies.refusalOf(why, detail);
            case PutOutcome.Indeterminate unknown when isLate() -> throw ItemWrite.unknown(unknown.detail());
            case PutOutcome.Indeterminate unknown -> pause().chain(() -> send(command, result, true));
        });
    }

    /** A random one, so that the same node does not lose each time. */
    private static Uni<Void> pause() {
        Vertx vertx = Objects.requireNonNull(Vertx.currentContext()).owner();
        return Uni.createFrom()
                .emitter(caller -> vertx.setTimer(
                        1L + ThreadLocalRandom.current().nextInt(MAX_PAUSE_MILLIS), timer -> caller.complete(null)));
    }
}
