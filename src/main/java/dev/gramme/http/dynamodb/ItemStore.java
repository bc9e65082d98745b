package dev.gramme.http.dynamodb;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.ProblemException;
import dev.gramme.http.listing.KeyListing;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and writes single items, in tables of either kind. */
@Singleton
class ItemStore {
    private static final RequestOptions STRICT =
            new RequestOptions(0, 0, true, RequestOptions.DEFAULT_TIMEOUT_MILLIS, null);

    private final RequestCoordinator coordinator;
    private final RecentEntries recentEntries = new RecentEntries();

    /** Writes that wait here need not fail against each other. */
    private final Turns<Key> turns = new Turns<>();

    ItemStore(RequestCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    RecentEntries recentEntries() {
        return recentEntries;
    }

    Uni<Optional<Item>> get(StoredTable stored, Key key, boolean isConsistent) {
        return get(stored, key, isConsistent, new ReadWindow());
    }

    /** @param window of the request, which learns the size of the item */
    Uni<Optional<Item>> get(StoredTable stored, Key key, boolean isConsistent, ReadWindow window) {
        return read(stored, key, isConsistent)
                .onTermination()
                .invoke((read, failure, isCancelled) ->
                        window.ended(read == null ? 0 : StoredTable.jsonOf(read).size()))
                .map(read -> Optional.ofNullable(stored.itemOf(read)));
    }

    private Uni<GetOutcome.Read> read(StoredTable stored, Key key, boolean isConsistent) {
        if (isConsistent || !stored.table().isAlwaysWritable()) {
            return coordinator.get(new GetCommand(key, STRICT)).map(ItemStore::readOf);
        }
        return coordinator
                .get(new GetCommand(key, MergedItemWrite.MAJORITY))
                .chain(outcome -> outcome instanceof GetOutcome.Read
                        ? Uni.createFrom().item(outcome)
                        : coordinator.get(new GetCommand(key, MergedItemWrite.ANY_NODE)))
                .map(ItemStore::readOf);
    }

    static GetOutcome.Read readOf(GetOutcome outcome) {
        return switch (outcome) {
            case GetOutcome.Read read -> read;
            case GetOutcome.Failed failed -> throw Replies.refusalOf(failed.failure(), failed.detail());
        };
    }

    /** Reads a page of a listing. One of an always-writable table asks a single owner if it must. */
    Uni<KeyListing> list(StoredTable stored, ListPosition from, boolean isConsistent) {
        if (isConsistent || !stored.table().isAlwaysWritable()) {
            return new KeyListing(coordinator, from.with(STRICT)).read();
        }
        return new KeyListing(coordinator, from)
                .read()
                .onFailure(ProblemException.class)
                .recoverWithUni(() -> new KeyListing(coordinator, from.with(MergedItemWrite.ANY_NODE)).read());
    }

    /** Carries out a client's write. One who may not read learns nothing of the stored item but whether it failed. */
    Uni<ItemWrite.Result> write(ItemWrite write, Call call) {
        BodyMemory.Share memory = call.memory();
        AtomicBoolean isCounted = new AtomicBoolean();
        Uni<ItemWrite.Result> done = Uni.createFrom()
                .deferred(() -> write(write, read -> {
                    // A write that has lost against another one reads again, and holds only the last item.
                    if (!isCounted.getAndSet(true) && !memory.takePart(StoredItems.weight(StoredTable.jsonOf(read)))) {
                        throw BodyMemory.exhausted();
                    }
                }));
        if (call.mayRead(write.stored().table(), write.item())) {
            return done;
        }
        // The consumed capacity is that of the request alone.
        return done.replaceWith(
                        new ItemWrite.Result(null, write.update() == null && !write.isDelete() ? write.item() : null))
                .onFailure(failure -> failure instanceof RefusedChangeException
                        || (failure instanceof Refusal refusal && refusal.kind() == Refusal.Kind.VALIDATION))
                .transform(
                        refused -> Refusal.invalid(
                                "The write does not suit the stored item, or its result is beyond a limit. Only a key with the right read learns why"));
    }

    Uni<ItemWrite.Result> write(ItemWrite write) {
        return write(write, read -> {});
    }

    /** @param found is given each read before its item is decoded, and may throw */
    private Uni<ItemWrite.Result> write(ItemWrite write, Consumer<GetOutcome.Read> found) {
        StoredTable stored = write.stored();
        Key key = stored.keyOf(write.item());
        Uni<ItemWrite.Result> done;
        if (stored.table().isAlwaysWritable()) {
            done = read(stored, key, false).invoke(found).chain(new MergedItemWrite(coordinator, write, key)::run);
        } else {
            StrongItemWrite strong = new StrongItemWrite(coordinator, write, key, found);
            done = write.isBlind() ? strong.run() : turns.run(key, strong::run);
        }
        return stored.table().indexes().isEmpty() ? done : done.invoke(result -> noteEntries(stored, result.after()));
    }

    private void noteEntries(StoredTable stored, @Nullable Item written) {
        if (written != null) {
            stored.entriesOf(written, stored.bucket().indexes().all()).forEach(recentEntries::add);
        }
    }
}
