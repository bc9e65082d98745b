package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.expression.Path;
import dev.gramme.model.expression.Update;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Content;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a write in an always-writable table, as a change of a document. Its condition is about what a read finds,
 * which may lack concurrent writes.
 */
final class MergedItemWrite {
    /** Short, because the network may just have split, and then the attempt with a single node is what counts. */
    private static final int MAJORITY_MILLIS = 1_000;

    static final RequestOptions MAJORITY = RequestOptions.DEFAULT.withTimeoutMillis(MAJORITY_MILLIS);
    static final RequestOptions ANY_NODE = new RequestOptions(1, 1, false, RequestOptions.DEFAULT_TIMEOUT_MILLIS, null);

    private final RequestCoordinator coordinator;
    private final ItemWrite write;
    private final Key key;

    MergedItemWrite(RequestCoordinator coordinator, ItemWrite write, Key key) {
        this.coordinator = coordinator;
        this.write = write;
        this.key = key;
    }

    /** @param read of the item */
    Uni<ItemWrite.Result> run(GetOutcome.Read read) {
        Item before = write.stored().itemOf(read);
        Action delete = new Action.Put(Content.delete().withIdempotencyKey(write.idempotencyKey()));
        if (DocumentState.remembers(read.replicaState(), delete)) {
            // Concurrent clients of such a table may be shown the same item anyway.
            return Uni.createFrom().item(write.repeated(before, true));
        }
        if (!write.isAllowedBy(before)) {
            throw write.conditionFailed(before);
        }
        ItemWrite.Result result = write.appliedTo(before);
        Item after = result.after();
        if (before == null && after == null) {
            return Uni.createFrom().item(result);
        }
        Action action = after == null
                ? delete
                : Change.patch(StoredItems.bytes(operations(before, after))).asPatch(write.idempotencyKey());
        PutCommand command = new PutCommand(
                        key, read.versions().context(), read.versions().latestTime(), action, MAJORITY)
                .withFound(read);
        return coordinator
                .put(command)
                .chain(first -> isDone(first)
                        ? Uni.createFrom().item(result)
                        : coordinator.put(command.withOptions(ANY_NODE)).map(second -> checked(first, second, result)));
    }

    private static boolean isDone(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Written
                || (outcome instanceof PutOutcome.Failed failed && failed.failure() == Failure.IDEMPOTENCY_KEY_REUSED);
    }

    private static ItemWrite.Result checked(PutOutcome first, PutOutcome second, ItemWrite.Result result) {
        if (isDone(second)) {
            return result;
        }
        throw first instanceof PutOutcome.Failed && second instanceof PutOutcome.Failed failed
                ? Replies.refusalOf(failed.failure(), failed.detail())
                : ItemWrite.unknown("no node has confirmed it");
    }

    /** Returns the operations of documents that make {@code after} of {@code before}. */
    private ObjectNode operations(@Nullable Item before, Item after) {
        ObjectNode operations = Replies.object();
        Update update = write.update();
        if (update == null) {
            operations.putObject("set").set("", StoredItems.plain(after));
            return operations;
        }
        // The key too: a concurrent delete removes all that this change does not write.
        write.item()
                .attributes()
                .forEach((name, value) ->
                        operations.withObjectProperty("set").set(StoredItems.pointer(name), StoredItems.typed(value)));
        for (Update.Action action : update.actions()) {
            add(action, before == null ? Item.EMPTY : before, after, operations);
        }
        return operations;
    }

    private static void add(Update.Action action, Item before, Item after, ObjectNode operations) {
        // A list is one value.
        Path path = action.path().first((int) action.path().steps().stream()
                .takeWhile(Path.Name.class::isInstance)
                .count());
        String pointer = path.steps().stream()
                .map(step -> StoredItems.pointer(step.toString()))
                .collect(Collectors.joining("/M"));
        boolean isMerged =
                path.equals(action.path()) && (action.kind() == Update.Kind.ADD || action.kind() == Update.Kind.DELETE);
        Value given = isMerged ? action.operand().in(before) : null;
        Value result = path.in(after);
        if (given instanceof Value.SetOf set) {
            operations
                    .withObjectProperty(action.kind() == Update.Kind.ADD ? "add" : "discard")
                    .set(pointer + '/' + set.type(), StoredItems.plain(set));
        } else if (given instanceof Value.Decimal amount) {
            operations.withObjectProperty("increment").set(pointer + '/' + amount.type(), StoredItems.plain(amount));
        } else if (result != null) {
            operations.withObjectProperty("set").set(pointer, StoredItems.typed(result));
        } else {
            operations.withArrayProperty("remove").add(pointer);
        }
    }
}
