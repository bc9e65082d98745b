package dev.gramme.sim.checks;

import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.history.Tally;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the history of a bank for strict serializability (Adya 1999). Each write adds 1 to a counter in its account,
 * so the counter names the version that it read or wrote. The graph of reads, writes and real time must have no cycle,
 * each version must have one writer, each idempotency key one outcome, and the balances must add up to 0.
 *
 * <p>The simulator and the torture both use it.
 */
public final class TransactionsAreSerializable {
    /** The value of an account; all zero before its first write. */
    public record Account(long version, long balance) {
        /** @param json empty if the account has no value */
        public static Account of(String json) {
            JsonObject value = new JsonObject(json.isEmpty() ? "{}" : json);
            return new Account(value.getLong("version", 0L), value.getLong("balance", 0L));
        }

        /** Returns the patch that adds to the balance. */
        public static String change(long amount) {
            return "{\"increment\":{\"/version\":1,\"/balance\":" + amount + "}}";
        }
    }

    /** A transaction, a single write or a plain read, with all its attempts. */
    public static final class Operation {
        private final String name;
        private final Set<String> written;
        private final long invokedNanos;
        private final long soundSinceNanos;
        private long answeredNanos = Long.MAX_VALUE;
        private int openAttempts;
        private boolean isPlainRead;
        private boolean isCommitted;

        /** The versions that it has written, and for all other accounts those that it has read. */
        private @Nullable SortedMap<String, Long> versions;

        private Operation(String name, Set<String> written, long invokedNanos, long soundSinceNanos) {
            this.name = name;
            this.written = written;
            this.invokedNanos = invokedNanos;
            this.soundSinceNanos = soundSinceNanos;
        }

        private boolean writes(String account) {
            return isCommitted && written.contains(account);
        }

        @Override
        public String toString() {
            return name + (isCommitted ? " writing " + written : " refused") + " at " + versions + " ("
                    + History.seconds(invokedNanos) + " to " + History.seconds(answeredNanos) + ")";
        }
    }

    private final List<Operation> operations = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();

    /** By the time of each recovery from lost votes, the totals that audits have found until the next loss. */
    private final SortedMap<Long, Set<Long>> totalsAfterRecovery = new TreeMap<>();

    private final LongSupplier soundSinceNanos;
    private final Tally tally;

    public TransactionsAreSerializable() {
        this(() -> 0, new Tally());
    }

    /**
     * @param soundSinceNanos see {@link Losses#soundSinceNanos}. Versions may go back when votes are lost, so only
     *     the operations between two losses are compared with each other
     */
    public TransactionsAreSerializable(LongSupplier soundSinceNanos, Tally tally) {
        this.soundSinceNanos = soundSinceNanos;
        this.tally = tally;
    }

    /** @param written the accounts that it writes if it commits */
    public synchronized Operation begin(String name, Collection<String> written, long nowNanos) {
        long sinceNanos = soundSinceNanos.getAsLong();
        // A plain read is recorded only when it ends, and may have begun before the accounts had recovered.
        Operation operation = new Operation(
                name,
                new TreeSet<>(written),
                nowNanos,
                sinceNanos > 0 && nowNanos < sinceNanos ? Losses.NEVER : sinceNanos);
        operations.add(operation);
        return operation;
    }

    public synchronized void sent(Operation operation) {
        operation.openAttempts++;
    }

    /** An attempt has certainly had no effect. */
    public synchronized void failed(Operation operation) {
        operation.openAttempts -= isSound(operation) ? 1 : 0;
    }

    private boolean isSound(Operation operation) {
        return operation.soundSinceNanos != Losses.NEVER && operation.soundSinceNanos == soundSinceNanos.getAsLong();
    }

    /** @param versions as far as the answer shows them */
    public synchronized void decided(
            Operation operation, boolean isCommitted, SortedMap<String, Long> versions, long nowNanos) {
        if (!tally.judges(getClass(), isSound(operation) ? null : Excuse.COPIES_LOST)) {
            return;
        }
        if (operation.versions == null) {
            operation.versions = versions;
            operation.isCommitted = isCommitted;
            operation.answeredNanos = nowNanos;
        } else if (operation.isCommitted != isCommitted || !operation.versions.equals(versions)) {
            findings.add("a retry of " + operation + " got " + versions + (isCommitted ? "" : ", refused"));
        }
    }

    /** A read outside of transactions. It may see a part of one that is not answered yet. */
    public synchronized void read(String account, Account found, long invokedNanos, long nowNanos) {
        Operation read = begin("a plain read", List.of(), invokedNanos);
        read.isPlainRead = true;
        decided(read, true, new TreeMap<>(Map.of(account, found.version)), nowNanos);
    }

    /**
     * A transaction has read all accounts that transfers use. Lost votes may have left half of a transfer behind, so
     * after a recovery the total need not be 0, but it must not change again.
     */
    public synchronized void audited(Operation audit, Collection<Account> all) {
        long total = all.stream().mapToLong(Account::balance).sum();
        if (!isSound(audit)) {
            return;
        }
        if (audit.soundSinceNanos > 0) {
            totalsAfterRecovery
                    .computeIfAbsent(audit.soundSinceNanos, first -> new TreeSet<>())
                    .add(total);
        } else if (total != 0) {
            report("the balances do not add up to 0 for " + audit + ": " + all);
        }
    }

    public synchronized void report(String finding) {
        findings.add(finding);
    }

    public synchronized long committed() {
        return operations.stream()
                .filter(each -> each.isCommitted && each.written.size() > 1)
                .count();
    }

    public synchronized List<String> violations() {
        operations.stream()
                .filter(each -> each.versions != null)
                .collect(Collectors.groupingBy(each -> each.soundSinceNanos, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(this::check);
        totalsAfterRecovery.forEach((nanos, totals) -> {
            if (totals.size() > 1) {
                report("after the recovery at " + History.seconds(nanos) + ", the balances add up to " + totals);
            }
        });
        return List.copyOf(findings);
    }

    private void check(List<Operation> decided) {
        SortedMap<String, List<Operation>> byAccount = new TreeMap<>();
        decided.forEach(each -> each.versions
                .keySet()
                .forEach(account -> byAccount
                        .computeIfAbsent(account, first -> new ArrayList<>())
                        .add(each)));
        Map<Operation, List<Operation>> followers = new IdentityHashMap<>();
        byAccount.forEach((account, users) -> order(account, users, followers));
        findCycle(decided.stream().filter(each -> !each.isPlainRead).toList(), followers);
    }

    /**
     * Adds the edges of one account: each write comes before the reads of its version, and those before the next write.
     */
    private void order(String account, List<Operation> users, Map<Operation, List<Operation>> followers) {
        users.sort(Comparator.comparing((Operation each) -> each.versions.get(account))
                .thenComparing(each -> !each.writes(account)));
        Operation writer = null;
        List<Operation> readers = new ArrayList<>();
        long writes = 0;
        for (Operation user : users) {
            if (user.writes(account)) {
                writes++;
                if (writer != null && writer.versions.get(account).equals(user.versions.get(account))) {
                    findings.add("one version of " + account + " has two writers: " + writer + " and " + user);
                }
                for (Operation reader : readers) {
                    if (reader.isPlainRead && reader.invokedNanos > user.answeredNanos) {
                        findings.add(reader + " misses " + user);
                    }
                    followers
                            .computeIfAbsent(reader, first -> new ArrayList<>())
                            .add(user);
                }
                readers.clear();
            } else {
                readers.add(user);
            }
            if (writer != null) {
                followers.computeIfAbsent(writer, first -> new ArrayList<>()).add(user);
            }
            writer = user.writes(account) ? user : writer;
        }
        long unknown = operations.stream()
                .filter(each -> each.versions == null && each.openAttempts > 0 && each.written.contains(account))
                .count();
        if (users.getLast().soundSinceNanos == 0 && users.getLast().versions.get(account) > writes + unknown) {
            findings.add(account + " had at most " + (writes + unknown) + " writes, but " + users.getLast());
        }
    }

    /** Removes operations that have no predecessor left (Kahn 1962). Those that stay contain a cycle. */
    private void findCycle(List<Operation> all, Map<Operation, List<Operation>> followers) {
        Map<Operation, Integer> predecessors = new IdentityHashMap<>();
        all.forEach(each ->
                followers.getOrDefault(each, List.of()).forEach(next -> predecessors.merge(next, 1, Integer::sum)));
        List<Operation> left = new ArrayList<>(all);
        left.sort(Comparator.comparingLong(each -> each.invokedNanos));
        PriorityQueue<Operation> byAnswer = new PriorityQueue<>(Comparator.comparingLong(each -> each.answeredNanos));
        byAnswer.addAll(all);
        while (!left.isEmpty()) {
            // Real time: an operation follows all that were answered before it began.
            long firstAnswer = byAnswer.element().answeredNanos;
            List<Operation> candidates = left.stream()
                    .takeWhile(each -> each.invokedNanos <= firstAnswer)
                    .toList();
            Operation next = candidates.stream()
                    .filter(each -> predecessors.getOrDefault(each, 0) == 0)
                    .findFirst()
                    .orElse(null);
            if (next == null) {
                findings.add("a cycle of reads, writes and real time: none can come first of "
                        + candidates.stream().limit(8).toList());
                return;
            }
            left.remove(next);
            byAnswer.remove(next);
            followers.getOrDefault(next, List.of()).forEach(each -> predecessors.merge(each, -1, Integer::sum));
        }
    }
}
