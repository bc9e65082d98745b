package dev.gramme.http.dynamodb;

import dev.gramme.http.ProblemException;
import dev.gramme.http.listing.KeyListing;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Optional;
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
        return read(stored, key, isConsistent).map(read -> Optional.ofNullable(stored.itemOf(read)));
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

    Uni<ItemWrite.Result> write(ItemWrite write) {
        StoredTable stored = write.stored();
        Key key = stored.keyOf(write.item());
        Uni<ItemWrite.Result> done;
        if (stored.table().isAlwaysWritable()) {
            done = read(stored, key, false).chain(new MergedItemWrite(coordinator, write, key)::run);
        } else {
            StrongItemWrite strong = new StrongItemWrite(coordinator, write, key);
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
