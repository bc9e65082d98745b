package dev.gramme.protocol.transaction;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Admission control for the transactions of one node. Few run at a time, so that those meet their deadlines under any
 * load. The others wait here, where they cost nothing, and are refused if too little time would be left for them.
 *
 * <p>A transaction starts when it is among the first {@link #MAX_RUNNING_PER_KEY} in line for each of its keys, when
 * it gets memory for its values, and when at least one <em>slot</em> is free. Slots measure the work in progress, and
 * the last transaction to start may overdraw them.
 */
final class TransactionQueue {
    /**
     * A transaction takes a slot for each key and two for its status, but at most a third of this number, so that a
     * large one leaves room for others.
     */
    static final int SLOTS = 192;

    /** More would only wait for the key's lock, in slots that transactions on other keys could use. */
    static final Knob MAX_RUNNING_PER_KEY = new Knob("running transactions of a key", 4, 1);

    /** Leaves room at the node for transactions on other keys. */
    static final int MAX_PER_KEY = 768;

    /** Extra slots if the cluster spans data centres, where a transaction mostly waits for the network. */
    private static final int SLOTS_PER_ROUND_TRIP_MILLI = 16;

    /** The moving average of the duration covers about so many transactions. */
    private static final int AVERAGED = 32;

    /** A transaction as the queue sees it. */
    interface Entry {
        /** Returns whether it has got the memory that it needs to start. */
        boolean tryReserve();

        /**
         * Must not answer before it returns, because {@link #answered} would change the set that the queue is
         * iterating.
         */
        void start();

        void refuse(String why);
    }

    private static final class Ticket {
        final Entry entry;
        final List<Key> keys;
        final int slots;
        final boolean writes;
        final long timeoutNanos;
        final long arrivedNanos;

        /** The number of its keys for which it is not yet among the first {@link #MAX_RUNNING_PER_KEY} in line. */
        int busyKeys;

        boolean isRunning;
        long startedNanos;

        Ticket(Entry entry, Transaction transaction, long nowNanos) {
            this.entry = entry;
            this.keys = transaction.operations().stream()
                    .map(Transaction.Operation::key)
                    .toList();
            this.writes = transaction.operations().stream().anyMatch(Transaction.Operation::writes);
            this.slots = Math.min(keys.size() + 2, SLOTS / 3);
            this.timeoutNanos = transaction.timeoutMillis() * EventContext.NANOS_PER_MILLI;
            this.arrivedNanos = nowNanos;
        }
    }

    private final Transactions.Node node;
    private final int maxRunningPerKey;
    private final Map<Entry, Ticket> tickets = new LinkedHashMap<>();

    /**
     * The running and waiting transactions of each key, the oldest first. The map is never iterated, so its order does
     * not matter.
     */
    private final Map<Key, List<Ticket>> lines = new HashMap<>();

    /** Those that wait only for slots or memory. */
    private final Set<Ticket> ready = new LinkedHashSet<>();

    private int readySlots;
    private int usedSlots;
    /** The moving average of the time from a transaction's start to its answer. */
    private long averageNanos;

    private long heldUntilNanos = Long.MIN_VALUE;

    TransactionQueue(Transactions.Node node) {
        this.node = node;
        this.maxRunningPerKey = node.knobs().of(MAX_RUNNING_PER_KEY);
    }

    /** Starts or refuses the entry, now or later. */
    void add(Entry entry, Transaction transaction) {
        Ticket ticket = new Ticket(entry, transaction, node.now().nanos());
        long expectedWaitNanos = usedSlots < slots() ? 0 : averageNanos * readySlots / slots();
        // A quarter of the timeout is all that hasWaitedTooLong() is sure to allow. Rather than let a transaction wait
        // longer, perhaps in vain, tell its client at once.
        if (expectedWaitNanos > ticket.timeoutNanos / 4) {
            entry.refuse("this node gets more transactions than it can run: try again later");
            return;
        }
        for (Key key : ticket.keys) {
            if (lines.getOrDefault(key, List.of()).size() >= MAX_PER_KEY) {
                entry.refuse(MAX_PER_KEY + " transactions are waiting for " + key + ": spread them over several keys");
                return;
            }
        }
        tickets.put(entry, ticket);
        for (Key key : ticket.keys) {
            List<Ticket> line = lines.computeIfAbsent(key, first -> new ArrayList<>(2));
            line.add(ticket);
            ticket.busyKeys += line.size() > maxRunningPerKey ? 1 : 0;
        }
        noteIfReady(ticket);
        startReady();
    }

    /** Frees the slots of an entry that has answered its client. */
    void answered(Entry entry) {
        Ticket ticket = tickets.get(entry);
        if (ticket != null) {
            averageNanos += (node.now().nanos() - ticket.startedNanos - averageNanos) / AVERAGED;
            usedSlots -= ticket.slots;
            remove(ticket);
            startReady();
        }
    }

    /** Starts no transaction that writes until then. Backups use this while they take a snapshot. */
    void holdUntil(long nanos) {
        heldUntilNanos = nanos;
        startReady();
    }

    boolean isWriting() {
        return tickets.values().stream().anyMatch(ticket -> ticket.isRunning && ticket.writes);
    }

    void tick() {
        long nowNanos = node.now().nanos();
        List<Ticket> expired = tickets.values().stream()
                .filter(ticket -> !ticket.isRunning && hasWaitedTooLong(ticket, nowNanos))
                .toList();
        for (Ticket ticket : expired) {
            remove(ticket);
            ticket.entry.refuse("the transaction has waited too long behind others at this node: try again later");
        }
        startReady();
    }

    /** A transaction needs a third of its timeout to run, and more if others have recently taken longer. */
    private boolean hasWaitedTooLong(Ticket ticket, long nowNanos) {
        long neededNanos = Math.clamp(2 * averageNanos, ticket.timeoutNanos / 3, ticket.timeoutNanos * 3 / 4);
        return nowNanos - ticket.arrivedNanos > ticket.timeoutNanos - neededNanos;
    }

    private void startReady() {
        for (Iterator<Ticket> waiting = ready.iterator(); waiting.hasNext() && usedSlots < slots(); ) {
            Ticket ticket = waiting.next();
            long nowNanos = node.now().nanos();
            boolean isHeld = ticket.writes && nowNanos < heldUntilNanos;
            if (!isHeld && !hasWaitedTooLong(ticket, nowNanos) && ticket.entry.tryReserve()) {
                waiting.remove();
                readySlots -= ticket.slots;
                usedSlots += ticket.slots;
                ticket.isRunning = true;
                ticket.startedNanos = nowNanos;
                ticket.entry.start();
            }
        }
    }

    private int slots() {
        return SLOTS + SLOTS_PER_ROUND_TRIP_MILLI * node.view().sites().roundTripMillis();
    }

    private void noteIfReady(Ticket ticket) {
        if (ticket.busyKeys == 0) {
            ready.add(ticket);
            readySlots += ticket.slots;
        }
    }

    private void remove(Ticket ticket) {
        tickets.remove(ticket.entry);
        readySlots -= ready.remove(ticket) ? ticket.slots : 0;
        for (Key key : ticket.keys) {
            List<Ticket> line = Objects.requireNonNull(lines.get(key));
            int index = line.indexOf(ticket);
            line.remove(index);
            if (line.isEmpty()) {
                lines.remove(key);
            } else if (index < maxRunningPerKey && line.size() >= maxRunningPerKey) {
                // One of those that may run on the key has left, so the first one behind them moves up.
                Ticket next = line.get(maxRunningPerKey - 1);
                next.busyKeys--;
                noteIfReady(next);
            }
        }
    }
}
