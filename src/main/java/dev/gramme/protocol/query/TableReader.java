package dev.gramme.protocol.query;

import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.MergedItemWrite;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.paging.KeyListing;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.protocol.paging.ReadFailedException;
import dev.gramme.protocol.paging.Reading;
import dev.gramme.protocol.table.ItemRouting;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gets and lists the items of one table, at one node. The items of an <i>always-writable</i> table are CRDT documents,
 * which any single node can write; all other tables are strong. If a read of an always-writable table need not be
 * consistent, it asks a majority first, and settles for any one node if that fails.
 *
 * @param clock monotonic, in nanoseconds
 * @param recent this node's latest writes, which an {@link IndexWalk} adds to an index that may still lack them
 */
public record TableReader(StoredTable stored, Supplier<ClusterView> view, LongSupplier clock, RecentlyIndexed recent) {
    /** @param memory is charged for the item, both stored and decoded */
    public Reading<Optional<Item>> get(Key key, boolean isConsistent, Reservation memory) {
        return read(key, isConsistent, memory).map(json -> {
            StoredTable.reserveToDecode(Stream.of(json), memory);
            return Optional.ofNullable(stored.table().itemIn(json));
        });
    }

    /** Returns the stored JSON of an item; empty if there is none. */
    public Reading<Bytes> read(Key key, boolean isConsistent, Reservation memory) {
        return isConsistent || !stored.table().isAlwaysWritable()
                ? new Reading.Get<>(new GetCommand(key, consistent(), memory), TableReader::jsonOf)
                : readAnywhere(key, memory).map(TableReader::jsonOf);
    }

    /**
     * Reads the item of an index entry. If no owner has confirmed the read, the item may only seem to be missing, and
     * the query would silently skip it. So such a read fails.
     */
    Reading<Bytes> readIndexed(Key key, Reservation memory) {
        return stored.table().isAlwaysWritable()
                ? readAnywhere(key, memory)
                        .map(outcome ->
                                jsonOf(ItemCall.readOf(outcome).isConfirmed() ? outcome : GetOutcome.UNCONFIRMED))
                : read(key, /* isConsistent= */ false, memory);
    }

    /** Asks a majority, and then any node. A lack of memory is this node's own, so asking another would not help. */
    private Reading<GetOutcome> readAnywhere(Key key, Reservation memory) {
        return Reading.get(new GetCommand(key, ItemRouting.inSite(MergedItemWrite.MAJORITY, view.get()), memory))
                .chain(outcome -> outcome instanceof GetOutcome.Read || outcome.equals(GetOutcome.NO_MEMORY)
                        ? Reading.of(outcome)
                        : Reading.get(new GetCommand(key, MergedItemWrite.ANY_NODE, memory)));
    }

    private static Bytes jsonOf(GetOutcome outcome) {
        // readOf throws the client's error if the get has failed.
        return ItemCall.readOf(outcome).latestValue();
    }

    Reading<KeyListing> list(ListPosition from, boolean isConsistent, Reservation memory) {
        if (isConsistent || !stored.table().isAlwaysWritable()) {
            return new KeyListing(clock, from.with(consistent()), memory).read();
        }
        return new KeyListing(clock, from.with(ItemRouting.inSite(from.options(), view.get())), memory)
                .read()
                .recover(
                        thrown -> thrown instanceof ReadFailedException failed && failed.failure() != Failure.NO_MEMORY,
                        () -> new KeyListing(clock, from.with(MergedItemWrite.ANY_NODE), memory).read());
    }

    /** Reads a consistent page of one partition key's items, in the order of an attribute. */
    Reading<ListOutcome> listSorted(String attribute, KeyRange range, int limit, Reservation memory) {
        int partition = range.firstPartition(stored.partitions());
        return Reading.list(new ListCommand.Sorted(
                new ListCommand.Keys(partition, range, limit, /* values= */ true, consistent(), memory), attribute));
    }

    private RequestOptions consistent() {
        return ItemRouting.consistent(stored.table(), view.get());
    }
}
