package dev.gramme.protocol.replica;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListCommand.ExpiringTable;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Searches this node's replica of one partition for the items of DynamoDB tables that may have expired. */
final class ExpirySearch {
    /** From this many tables on, it pays to ask first which buckets the partition has at all. */
    private static final int MANY_TABLES = 32;

    private final ReplicaStore store;

    ExpirySearch(ReplicaStore store) {
        this.store = store;
    }

    void items(long client, ListCommand.ExpiredItems command, EventContext event) {
        answer(client, command.partition(), () -> items(command), event);
    }

    void tables(long client, ListCommand.DueTables command, EventContext event) {
        answer(client, command.partition(), () -> tables(command), event);
    }

    /** @param search may run on another thread */
    private static void answer(long client, int partition, Supplier<ListOutcome> search, EventContext event) {
        event.out()
                .reads()
                .readPage(
                        partition,
                        BackgroundWork.EXPIRY,
                        search,
                        event,
                        (found, at) -> at.out().listDone(client, outcomeOf(found)),
                        at -> answer(client, partition, search, at));
    }

    private static ListOutcome outcomeOf(Supplier<ListOutcome> found) {
        try {
            return found.get();
        } catch (StoreBrokenException unreadable) {
            return new ListOutcome.Failed(Failure.UNAVAILABLE, String.valueOf(unreadable.getMessage()));
        }
    }

    private ListOutcome items(ListCommand.ExpiredItems command) {
        KeyPage page = store.expiryCandidates(
                command.partition(), command.range(), command.limit(), command.attribute(), command.wallMillis());
        return new ListOutcome.Keys(
                page.keys().stream()
                        .map(key -> new ListOutcome.Entry(key.name(), null))
                        .toList(),
                page.last());
    }

    private ListOutcome tables(ListCommand.DueTables command) {
        List<ExpiringTable> searched =
                command.tables().size() < MANY_TABLES ? command.tables() : withoutAbsentTables(command);
        List<String> due = new ArrayList<>();
        for (ExpiringTable table : searched) {
            KeyPage page = store.expiryCandidates(
                    command.partition(), table.range(), /* maxKeys= */ 1, table.attribute(), command.wallMillis());
            // A page that ends early has not looked at all items.
            if (!page.keys().isEmpty() || page.last() != null) {
                due.add(table.bucket());
            }
        }
        return new ListOutcome.DueTables(due, searched.size());
    }

    /** Reads only one page of buckets. If that does not reach the last table, too few are absent for more to pay. */
    private List<ExpiringTable> withoutAbsentTables(ListCommand.DueTables command) {
        // A page of buckets begins after a given name, so give one that sorts just before the first table.
        String first = command.tables().getFirst().bucket();
        BucketPage page = store.buckets(command.partition(), first.substring(0, first.length() - 1));
        NavigableSet<String> present = new TreeSet<>();
        page.buckets().forEach(size -> present.add(size.bucket()));
        return command.tables().stream()
                .filter(table -> present.contains(table.bucket())
                        || (!page.complete() && present.higher(table.bucket()) == null))
                .toList();
    }
}
