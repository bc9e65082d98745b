package dev.gramme.sim.queries;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.protocol.query.ItemPage;
import dev.gramme.sim.checks.SteadyRing;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks each page of a Query or Scan. Its items must match the request and lie strictly in order after its starting
 * key, so none comes twice. It must keep its limit and filter, and skip no item before its last key.
 *
 * <p>A strong table must show each item as a get could. Indexes and always-writable tables are updated asynchronously,
 * so they must show only the unchanged items that had reached all owners.
 */
public final class PagesShowEachItemOnce {
    static final class Put {
        /** Empty for a delete. */
        private final Item item;

        private final long sentNanos;
        long acknowledgedNanos = Long.MAX_VALUE;

        private Put(Item item, long sentNanos) {
            this.item = item;
            this.sentNanos = sentNanos;
        }
    }

    private final SimCluster cluster;
    private final SortedMap<Integer, List<Put>> puts = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();

    PagesShowEachItemOnce(SimCluster cluster) {
        this.cluster = cluster;
    }

    Put sent(int number, Item item) {
        Put put = new Put(item, cluster.timeline().nowNanos());
        puts.computeIfAbsent(number, first -> new ArrayList<>()).add(put);
        return put;
    }

    Answer asked(Search search, @Nullable Item start, Reservation memory) {
        return new Answer(search, start, memory);
    }

    List<String> violations() {
        return violations;
    }

    private boolean isAtAllOwners(Key key) {
        return cluster.rings().settled().owners(cluster.partitionOf(key)).stream()
                .noneMatch(owner ->
                        cluster.node(owner).disk().durable().state(key).values().isEmpty());
    }

    /** Collects the items that one page examines. */
    final class Answer implements ItemPage.Receiver {
        private final Search search;
        private final @Nullable Item start;
        private final Reservation memory;
        private final long beganNanos = cluster.timeline().nowNanos();
        private final SteadyRing ring = new SteadyRing(cluster);
        private final boolean isLinearizable;
        private final List<Put> replicated;
        private final List<Item> examined = new ArrayList<>();
        private final List<Key> unconfirmedMisses = new ArrayList<>();

        private Answer(Search search, @Nullable Item start, Reservation memory) {
            this.search = search;
            this.start = start;
            this.memory = memory;
            this.isLinearizable =
                    !search.readsEntries() && !search.stored().table().isAlwaysWritable();
            this.replicated = puts.values().stream()
                    .map(List::getFirst)
                    .filter(put -> !isLinearizable
                            && search.selects(put.item)
                            && isAtAllOwners(search.stored().keyOf(put.item))
                            && isAtAllOwners(search.listedKeyOf(put.item)))
                    .toList();
        }

        @Override
        public boolean take(Item item, Item inIndex, boolean passesFilter) {
            require(passesFilter == search.passesFilter(item), "misapplies its filter");
            return memory.take(item.itemBytes()) && examined.add(inIndex);
        }

        void noteRead(Key key, GetOutcome outcome) {
            if (outcome instanceof GetOutcome.Read read && read.isUnconfirmedMiss()) {
                unconfirmedMisses.add(key);
            }
        }

        void check(ItemPage page) {
            Item last = page.lastEvaluatedKey();
            Item previous = start;
            for (Item item : examined) {
                require(liesBetween(previous, item, last), "repeats or misplaces an item");
                previous = item;
            }
            require(
                    page.scanned() == examined.size()
                            && page.count()
                                    == examined.stream()
                                            .filter(search::passesFilter)
                                            .count(),
                    "miscounts");
            require(
                    examined.size() == search.limit()
                            ? last != null
                            : examined.size() < search.limit() && (last == null || memory instanceof ScarceMemory),
                    "does not end at its limit");
            puts.forEach((number, ofItem) -> checkItem(number, ofItem, last));
        }

        private boolean liesBetween(@Nullable Item after, Item item, @Nullable Item last) {
            return search.selects(item)
                    && (after == null || search.order().compare(after, item) < 0)
                    && (last == null || search.order().compare(item, last) <= 0);
        }

        private void checkItem(int number, List<Put> ofItem, @Nullable Item last) {
            Put current = ofItem.reversed().stream()
                    .filter(put -> isLinearizable ? put.acknowledgedNanos < beganNanos : replicated.contains(put))
                    .findFirst()
                    .orElse(null);
            List<Item> possible = ofItem.stream()
                    .filter(put -> current == null || put.acknowledgedNanos >= current.sentNanos)
                    .map(this::asShown)
                    .toList();
            List<Item> shown = examined.stream()
                    .filter(item -> Search.numberIn(item, "nr") == number)
                    .toList();
            if (!shown.isEmpty()) {
                if (judges(isLinearizable ? excuseForShowing(shown.getFirst(), current, ofItem) : null)) {
                    require(possible.containsAll(shown), "shows an outdated item " + number);
                    require(shown.size() == 1 || search.readsEntries(), "repeats item " + number);
                }
            } else if (current != null
                    && liesBetween(start, current.item, last)
                    && staysInPlace(possible)
                    && judges(excuseForSkipping(current, possible, ofItem))) {
                report("skips item " + number);
            }
        }

        /** A page is no snapshot, so an item that moves in an index may pass it by. */
        private boolean staysInPlace(List<Item> possible) {
            return possible.size() == 1 || (isLinearizable && search.index() == null);
        }

        /** Lost votes can only bring back a put from before the key recovered, which may also act a second time. */
        private @Nullable Excuse excuseForShowing(Item shown, @Nullable Put current, List<Put> ofItem) {
            long soundNanos =
                    cluster.history().losses().soundSinceNanos(search.stored().keyOf(shown));
            boolean mayHaveReturned = current != null
                    && ofItem.stream()
                            .anyMatch(put ->
                                    put.sentNanos < soundNanos && asShown(put).equals(shown));
            return mayHaveReturned ? Excuse.COPIES_LOST : null;
        }

        private Item asShown(Put put) {
            return search.index() == null ? put.item : search.index().project(put.item);
        }

        /** An item that was put after its key had recovered must stay, unless an earlier write removes it again. */
        private boolean mayBeLostWithVotes(Put current, List<Put> ofItem) {
            if (!isLinearizable) {
                return excuseForLostVotes(current.item) != null;
            }
            long soundNanos =
                    cluster.history().losses().soundSinceNanos(search.stored().keyOf(current.item));
            return current.sentNanos < soundNanos
                    || ofItem.stream()
                            .anyMatch(put -> put.sentNanos < soundNanos
                                    && (put.item.equals(Item.EMPTY) || search.index() != null));
        }

        private @Nullable Excuse excuseForSkipping(Put current, List<Item> possible, List<Put> ofItem) {
            if (possible.contains(Item.EMPTY)) {
                return Excuse.UNDECIDED_DELETE;
            }
            if (mayBeLostWithVotes(current, ofItem)) {
                return Excuse.COPIES_LOST;
            }
            Predicate<Holdings> holders = Holdings.withKey(search.stored().keyOf(current.item))
                    .or(Holdings.withKey(search.listedKeyOf(current.item)));
            // A condition that names a whole key is a get, which may reach no owner and then marks the response. An
            // index entry shows that its item should exist, so a query of an index must fail instead.
            boolean isMarkedMiss = search.index() == null
                    && unconfirmedMisses.contains(search.stored().keyOf(current.item));
            // A sloppy listing asks only owners, but settles for one, even if it is new or has just lost its disk.
            if (search.stored().table().isAlwaysWritable()
                    && !search.isConsistent()
                    && (isMarkedMiss
                            || !ring.hasLasted()
                            || cluster.history().losses().excuseForLosing(holders, 1, beganNanos, beganNanos)
                                    != null)) {
                return Excuse.SLOPPY_QUORUM;
            }
            return isLinearizable
                    ? null
                    : cluster.history()
                            .losses()
                            .excuseForLosing(
                                    holders, cluster.scenario().replicas(), current.sentNanos, current.sentNanos);
        }

        private @Nullable Excuse excuseForLostVotes(Item item) {
            Losses losses = cluster.history().losses();
            Excuse ofItem = losses.excuseForStrongKey(search.stored().keyOf(item));
            return ofItem != null || !search.readsEntries()
                    ? ofItem
                    : losses.excuseForStrongKey(search.listedKeyOf(item));
        }

        private boolean judges(@Nullable Excuse excuse) {
            return cluster.history().tally().judges(PagesShowEachItemOnce.class, excuse);
        }

        private void require(boolean holds, String otherwise) {
            if (!holds) {
                report(otherwise);
            }
        }

        private void report(String finding) {
            violations.add(search + " from " + History.seconds(beganNanos) + " " + finding + ": it has the items "
                    + examined.stream().map(item -> Search.numberIn(item, "nr")).toList() + " after " + start);
        }
    }
}
