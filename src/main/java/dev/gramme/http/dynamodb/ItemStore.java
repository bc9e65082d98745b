package dev.gramme.http.dynamodb;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.ProblemException;
import dev.gramme.http.listing.KeyListing;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.ItemResult;
import dev.gramme.model.item.ItemStep;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.MergedItemWrite;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.protocol.table.ItemRouting;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Reads and writes single items, in tables of either kind. */
@Singleton
class ItemStore {

    /** A write that was carried out never fails for lack of memory for so short an answer. */
    private static final int UNCOUNTED_BYTES = 64 << 10;

    private final RequestCoordinator coordinator;
    private final RingAdmin ring;
    private final RecentEntries recentEntries = new RecentEntries();

    ItemStore(RequestCoordinator coordinator, RingAdmin ring) {
        this.coordinator = coordinator;
        this.ring = ring;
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
                        window.ended(read == null ? 0 : read.latestValue().size()))
                .map(read -> Optional.ofNullable(stored.itemOf(read)));
    }

    private Uni<GetOutcome.Read> read(StoredTable stored, Key key, boolean isConsistent) {
        if (isConsistent || !stored.table().isAlwaysWritable()) {
            return coordinator.get(new GetCommand(key, consistent(stored))).map(ItemCall::readOf);
        }
        return coordinator
                .get(new GetCommand(key, inSite(MergedItemWrite.MAJORITY)))
                .chain(outcome -> outcome instanceof GetOutcome.Read
                        ? Uni.createFrom().item(outcome)
                        : coordinator.get(new GetCommand(key, MergedItemWrite.ANY_NODE)))
                .map(ItemCall::readOf);
    }

    private RequestOptions consistent(StoredTable stored) {
        return ItemRouting.consistent(stored.table(), ring.view());
    }

    private RequestOptions inSite(RequestOptions options) {
        return ItemRouting.inSite(options, ring.view());
    }

    /** Reads a page of a listing. One of an always-writable table asks a single owner if it must. */
    Uni<KeyListing> list(StoredTable stored, ListPosition from, boolean isConsistent) {
        if (isConsistent || !stored.table().isAlwaysWritable()) {
            return new KeyListing(coordinator, from.with(consistent(stored))).read();
        }
        return new KeyListing(coordinator, from.with(inSite(from.options())))
                .read()
                .onFailure(ProblemException.class)
                .recoverWithUni(() -> new KeyListing(coordinator, from.with(MergedItemWrite.ANY_NODE)).read());
    }

    /** Carries out a client's write. One who may not read learns nothing of the stored item but whether it failed. */
    Uni<ItemResult> write(StoredTable stored, ItemWrite write, Call call) {
        BodyMemory.Share memory = call.memory();
        AtomicBoolean isCounted = new AtomicBoolean();
        ItemCall attempt = new ItemCall(stored.keyOf(write.item()), write, call.idempotencyKey(), call.mayBeRetry());
        Uni<ItemResult> done = write(stored, attempt, read -> {
                    // A write that reads again holds only the last item.
                    if (!isCounted.getAndSet(true) && !memory.takePart(StoredItems.weight(read.latestValue()))) {
                        throw BodyMemory.exhausted();
                    }
                })
                .invoke(result -> {
                    // Twice, because it is copied into the whole answer. A retry gets it from the key, if it can.
                    long bytes = isCounted.get() ? 0 : 2L * result.attributes().size();
                    if (bytes > UNCOUNTED_BYTES && !memory.takePart(bytes)) {
                        throw new Refusal(
                                Refusal.Kind.INTERNAL,
                                "The write was applied, but other requests leave no memory for its response");
                    }
                });
        if (call.mayRead(stored.table(), write.item())) {
            return done;
        }
        // The consumed capacity is that of the request alone.
        return done.replaceWith(ItemResult.ofRequest(write))
                .onFailure(failure -> failure instanceof RefusedChangeException
                        || (failure instanceof Refusal refusal && refusal.kind() == Refusal.Kind.VALIDATION))
                .transform(refused -> withoutReason());
    }

    static Refusal withoutReason() {
        return Refusal.invalid(
                "The write is incompatible with the stored item, or its result exceeds a limit. The reason is shown"
                        + " only to keys with the read permission");
    }

    /** @param found is given each read before its item is decoded, and may throw */
    private Uni<ItemResult> write(StoredTable stored, ItemCall call, Consumer<GetOutcome.Read> found) {
        return Uni.createFrom()
                .deferred(() -> run(call.begin(ItemRouting.hasOlderOwners(call.key(), ring.view())), found))
                .invoke(result -> noteEntries(stored, result));
    }

    void noteEntries(StoredTable stored, ItemResult result) {
        if (!result.indexed().attributes().isEmpty()) {
            stored.entriesOf(result.indexed(), stored.bucket().indexes().all()).forEach(recentEntries::add);
        }
    }

    private Uni<ItemResult> run(ItemStep step, Consumer<GetOutcome.Read> found) {
        return switch (step) {
            case ItemStep.Get get ->
                coordinator
                        .get(new GetCommand(
                                get.command().key(), inSite(get.command().options())))
                        .chain(outcome -> {
                            if (outcome instanceof GetOutcome.Read read) {
                                found.accept(read);
                            }
                            return run(get.then().apply(outcome), found);
                        });
            case ItemStep.Put put ->
                coordinator
                        .put(put.command().withOptions(inSite(put.command().options())))
                        .chain(outcome -> run(put.then().apply(outcome), found));
            case ItemStep.Done done -> Uni.createFrom().item(done.result());
        };
    }
}
