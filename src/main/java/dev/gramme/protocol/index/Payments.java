package dev.gramme.protocol.index;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.message.IndexReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Pays the debts of one loop, and settles those that an entry's owner contradicts. */
final class Payments {
    /** The least time between two rounds of batches. Larger batches cost less for each entry. */
    private static final int PAUSE_MILLIS = 20;

    private static final int MAX_UNDER_WAY = 4_096;
    private static final int MAX_READS = 16;

    /** Mostly this node is only a moment behind, and soon owes something else. */
    private static final int READ_AFTER_MILLIS = 200;

    private final NodeId self;
    private final IndexStore store;
    private final Ledger ledger;
    private final EntryRequests requests;

    private final ArrayDeque<Attempt> contradicted = new ArrayDeque<>();

    /** Contradicted debts that a read has confirmed. */
    private final List<Attempt> confirmed = new ArrayList<>();

    private long nextNanos = Long.MIN_VALUE;
    private int underWay;
    private int reads;

    Payments(NodeId self, IndexStore store, Ledger ledger, EntryRequests requests) {
        this.self = self;
        this.store = store;
        this.ledger = ledger;
        this.requests = requests;
    }

    /** Brings one state to the owners of its entry. */
    private final class Attempt implements EntryRequests.Asker {
        private final Debt debt;
        private final EntryState state;
        private final ClusterView view;
        private int waiting;
        private boolean hasMajority;
        private boolean hasFailed;

        /** Whether an owner has refused the state only because the message did not name its last purge. */
        private boolean hasMissedPurge;

        private long contradictedAt;
        private long readNanos;

        Attempt(Debt debt, EntryState state, ClusterView view) {
            this.debt = debt;
            this.view = view;
            this.state = state;
        }

        @Override
        public void answered(NodeId node, IndexReply.Answer answer, EventContext event) {
            hasFailed |= !answer.isDone() && answer.fence() == 0;
            hasMissedPurge |= !answer.isDone() && answer.fence() != 0;
            contradictedAt = Math.max(contradictedAt, answer.contradictedAt());
            if (--waiting == 0) {
                underWay--;
                ended(this, event);
            }
        }
    }

    /** Call this before any other write of the event. */
    void tick(EventContext event) {
        if (event.nanos() < nextNanos || ledger.isEmpty()) {
            return;
        }
        nextNanos = event.nanosIn(PAUSE_MILLIS);
        overrideConfirmed(event);
        ledger.dropPaid(event.out());
        while (underWay < MAX_UNDER_WAY) {
            Debt debt = ledger.next();
            if (debt == null) {
                break;
            }
            send(debt, event);
        }
    }

    private void send(Debt debt, EventContext event) {
        ClusterView view = event.cluster().view();
        Attempt attempt = new Attempt(debt, Objects.requireNonNull(debt.unsent), view);
        debt.unsent = null;
        Key entry = debt.id.entry();
        if (attempt.state.isPresent() && Entries.isDropped(PassMarks.indexOf(entry), event.cluster())) {
            ledger.settled(debt, attempt.state);
            return;
        }
        int partition = event.cluster().partitionOf(entry);
        List<NodeId> owners = view.topology().owners(partition).stream()
                .filter(view::isWritable)
                .toList();
        attempt.hasMajority = view.topology().quorums(partition).stream()
                .allMatch(all -> 2 * all.stream().filter(owners::contains).count() > all.size());
        attempt.waiting = owners.size();
        if (owners.isEmpty()) {
            ended(attempt, event);
            return;
        }
        underWay++;
        VersionSet state = attempt.state.toVersionSet();
        owners.forEach(owner -> requests.add(owner, partition, entry, state, attempt, event));
    }

    private void ended(Attempt attempt, EventContext event) {
        Debt debt = attempt.debt;
        Key entry = debt.id.entry();
        if (attempt.hasFailed || !attempt.hasMajority) {
            event.out().count(MetricEvent.INDEX_DEBT_PUT_OFF);
            // The view may have changed meanwhile, and the search after that has passed over this debt.
            ledger.putOff(debt, attempt.hasFailed || !event.cluster().view().equals(attempt.view));
        } else if (attempt.hasMissedPurge) {
            // At once, because the next purge may come before a later attempt, and so a pass would never end.
            debt.unsent = debt.unsent == null ? attempt.state : debt.unsent;
            ledger.release(debt);
        } else if (attempt.contradictedAt == 0
                || PassMarks.isMark(entry)
                || Entries.isDropped(entry.bucket(), event.cluster())) {
            event.out().count(MetricEvent.INDEX_DEBT_PAID);
            ledger.settled(debt, attempt.state);
        } else {
            attempt.readNanos = event.nanosIn(READ_AFTER_MILLIS);
            contradicted.add(attempt);
        }
    }

    /** Reads the values of contradicted debts. Call this after all other work on debts: a read may repair a state. */
    void readContradicted(EventContext event) {
        while (reads < MAX_READS && !contradicted.isEmpty() && event.nanos() >= contradicted.peek().readNanos) {
            Attempt attempt = contradicted.remove();
            // An owner that has given the partition away would not learn of a later change, so it overrides nothing.
            if (attempt.debt.owed.equals(attempt.state) && event.cluster().owns(self, attempt.debt.id.partition())) {
                read(attempt, event);
            } else {
                ledger.settled(attempt.debt, attempt.state);
            }
        }
    }

    private void read(Attempt attempt, EventContext event) {
        Ring ring = event.cluster().view().ring();
        Key entry = attempt.debt.id.entry();
        Key key = Entries.valueOf(entry, ring.partitions());
        List<Index> indexes = event.cluster().bucket(key.bucket()).indexes().all();
        int majority = ring.owners(attempt.debt.id.partition()).size() / 2 + 1;
        RequestOptions strict = new RequestOptions(majority, 0, true, RequestOptions.DEFAULT_TIMEOUT_MILLIS, null);
        reads++;
        store.get(
                new GetCommand(key, strict),
                outcome -> {
                    reads--;
                    if (!(outcome instanceof GetOutcome.Read read)) {
                        ledger.putOff(attempt.debt, true);
                    } else if (Entries.of(key, read.versions(), indexes, ring.partitions())
                            .getOrDefault(entry, EntryState.DOUBTED)
                            .agreesWith(attempt.state)) {
                        confirmed.add(attempt);
                    } else {
                        ledger.settled(attempt.debt, attempt.state);
                    }
                },
                event);
    }

    private void overrideConfirmed(EventContext event) {
        Ledger.Notes notes = ledger.notes();
        for (Attempt attempt : confirmed) {
            Debt debt = attempt.debt;
            if (debt.owed.equals(attempt.state)) {
                event.out().count(MetricEvent.INDEX_ENTRY_OVERRIDDEN);
                notes.owe(debt.id.partition(), debt.id.entry(), attempt.state.after(attempt.contradictedAt), null);
            }
            ledger.release(debt);
        }
        confirmed.clear();
        notes.persist(event.out());
    }
}
