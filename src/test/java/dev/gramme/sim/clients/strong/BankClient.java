package dev.gramme.sim.clients.strong;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.sim.checks.NoLockIsLeft;
import dev.gramme.sim.checks.TransactionsAreSerializable;
import dev.gramme.sim.checks.TransactionsAreSerializable.Account;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a bank in the strong bucket. They transfer money, audit all accounts, write single accounts, and renew
 * leases just before they expire. They repeat transactions at other nodes, also after an answer.
 */
public final class BankClient {
    private static final int ACCOUNTS = 5;
    private static final int TIMEOUT_MILLIS = 4_000;
    private static final long TIMEOUT_NANOS = 4_500 * Timeline.MILLI;
    private static final long DAY_MILLIS = 86_400_000;
    private static final int LEASE_MILLIS = 100;
    private static final int MAX_FINAL_ATTEMPTS = 20;
    private static final Preconditions SHOWN = new Preconditions(true, null, null);

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final boolean isMain;
    private final List<Key> accounts;
    private final TransactionsAreSerializable history;

    /** Keys that one transfer creates, so that keys without a value are locked too. */
    private final List<Key> receipts = new ArrayList<>();

    /** The accounts, and all keys that the bank has written. Other clients share its bucket. */
    private final Set<Key> ownKeys = new HashSet<>();

    private final SortedMap<Key, Dot> lastSeen = new TreeMap<>();
    private int names;
    private boolean finished;

    public BankClient(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("bank");
        this.history = new TransactionsAreSerializable(
                this::soundSinceNanos, cluster.history().tally());
        this.isMain = cluster.workload().equals(Workload.BANK);
        this.accounts = IntStream.range(0, ACCOUNTS)
                .mapToObj(number -> cluster.key(Bucket.STRONG, "bank", number))
                .toList();
        ownKeys.addAll(accounts);
    }

    /** Returns since when all accounts have their guarantees. The bank's other keys are used only briefly. */
    private long soundSinceNanos() {
        Losses losses = cluster.history().losses();
        Predicate<Holdings> holders =
                Holdings.withAnyKey(key -> key.bucket().equals(Catalogue.TRANSACTIONS) || ownKeys.contains(key));
        accounts.forEach(account -> losses.inspectVotes(account, holders, timeline.nowNanos()));
        return accounts.stream()
                .mapToLong(account -> losses.soundSinceNanos(account, holders))
                .max()
                .orElseThrow();
    }

    public void begin() {
        IntStream.range(
                        0,
                        isMain
                                ? cluster.scenario().clients(5)
                                : cluster.scenario().has(Feature.TRANSACTIONS) ? 2 : 0)
                .forEach(client -> next());
    }

    public List<Key> accounts() {
        return accounts;
    }

    /** Returns a check for the states of the accounts in a snapshot that begins now. */
    public Consumer<SortedMap<Key, VersionSet>> beginAuditOfSnapshot() {
        TransactionsAreSerializable.Operation audit = history.begin("a snapshot", List.of(), timeline.nowNanos());
        return states -> history.audited(
                audit,
                states.values().stream()
                        .map(state -> StrongKeyMachine.versionOf(state).content())
                        .map(content -> Account.of(
                                content.tombstone() ? "" : content.value().text()))
                        .toList());
    }

    /** Begins nothing new from now on. */
    public void finish() {
        finished = true;
    }

    private void next() {
        timeline.after(random.exponential((isMain ? 60 : 250) * Timeline.MILLI), () -> {
            if (finished) {
                return;
            }
            int dice = random.below(10);
            if (!cluster.hasStrongBucket()) {
                next();
            } else if (dice < 5) {
                transfer();
            } else if (dice < 7) {
                read(accounts, isDecided -> next());
            } else if (dice < 9) {
                writeAlone(random.pick(accounts));
            } else {
                lease();
            }
        });
    }

    /** Asks any node. The answer is null if there is none in time. */
    private <T> void ask(BiConsumer<NodeProcess, Consumer<T>> request, Consumer<@Nullable T> then) {
        List<NodeProcess> serving = cluster.serving().stream()
                .filter(process -> cluster.node(process.node()).buckets().containsKey(Bucket.STRONG))
                .toList();
        new ReplyOrTimeout<>(timeline, TIMEOUT_NANOS, then).run(reply -> {
            if (!serving.isEmpty()) {
                NodeProcess process = random.pick(serving);
                cluster.node(process.node()).run(process, () -> request.accept(process, reply));
            }
        });
    }

    private void run(Transaction transaction, Consumer<Transaction.@Nullable Outcome> then) {
        ask(
                (process, reply) -> {
                    SimNode node = cluster.node(process.node());
                    process.transactions().run(transaction, Catalogue.of(node.buckets()), reply);
                },
                then);
    }

    private PutCommand command(Key key, Action action, Preconditions preconditions) {
        ownKeys.add(key);
        Action named = Actions.withIdempotencyKey(action, Bytes.utf8("bank " + ++names));
        return new PutCommand(
                        key, CausalContext.EMPTY, 0, named, RequestOptions.DEFAULT.withTimeoutMillis(TIMEOUT_MILLIS))
                .withMode(preconditions);
    }

    private PutCommand add(Key account, long amount, Preconditions preconditions) {
        return command(account, Change.patch(Bytes.utf8(Account.change(amount))).asPatch(Bytes.EMPTY), preconditions);
    }

    private static Preconditions ifMatch(Dot dot) {
        return new Preconditions(true, new Preconditions.Tags(false, List.of(dot)), null);
    }

    /** The status of a transaction that is never repeated expires soon, and may be purged. */
    private Transaction transaction(List<Transaction.Operation> operations, boolean mayRepeat) {
        Bytes name = Bytes.utf8("t" + ++names);
        return new Transaction(name, name, operations, TIMEOUT_MILLIS, mayRepeat ? DAY_MILLIS : 1_000);
    }

    private void transfer() {
        List<Key> keys = new ArrayList<>(accounts);
        random.shuffle(keys);
        long amount = random.between(1, 99);
        Dot seen = random.chance(0.2) ? lastSeen.get(keys.get(0)) : null;
        List<Transaction.Operation> operations = new ArrayList<>();
        operations.add(
                new Transaction.Operation(add(keys.get(0), -amount, seen == null ? SHOWN : ifMatch(seen)), true));
        operations.add(new Transaction.Operation(add(keys.get(1), amount, SHOWN), true));
        if (random.chance(0.3)) {
            operations.add(Transaction.Operation.get(keys.get(2)));
        }
        if (random.chance(0.2)) {
            receipts.add(Key.of(Bucket.STRONG, "receipt" + receipts.size()));
            operations.add(new Transaction.Operation(add(receipts.getLast(), 0, SHOWN), true));
        }
        boolean mayRepeat = random.chance(0.7);
        Transaction transaction = transaction(operations, mayRepeat);
        attempt(transaction, begin(transaction), mayRepeat ? 3 : 0, isDecided -> readAlone(keys.get(1)));
    }

    private void read(List<Key> keys, Consumer<Boolean> then) {
        Transaction transaction =
                transaction(keys.stream().map(Transaction.Operation::get).toList(), false);
        attempt(transaction, begin(transaction), 0, then);
    }

    private TransactionsAreSerializable.Operation begin(Transaction transaction) {
        List<String> written = transaction.operations().stream()
                .filter(Transaction.Operation::writes)
                .map(each -> each.key().toString())
                .toList();
        return history.begin(transaction.name().text(), written, timeline.nowNanos());
    }

    private void attempt(
            Transaction transaction,
            TransactionsAreSerializable.Operation operation,
            int retries,
            Consumer<Boolean> then) {
        history.sent(operation);
        if (retries > 0 && random.chance(0.1)) {
            // An impatient client sends its retry while the first request is still running.
            attempt(transaction, operation, 0, isDecided -> {});
        }
        run(transaction, outcome -> {
            if (outcome instanceof Transaction.Decided decided) {
                record(transaction, operation, decided);
            } else if (outcome instanceof Transaction.Failed failed && !failed.mayHaveActed()) {
                history.failed(operation);
            }
            boolean isDecided = outcome instanceof Transaction.Decided;
            if (retries > 0 && !finished && random.chance(isDecided ? 0.15 : 0.9)) {
                timeline.after(
                        random.between(1, 200) * Timeline.MILLI,
                        () -> attempt(transaction, operation, retries - 1, then));
            } else {
                then.accept(isDecided);
            }
        });
    }

    private void record(
            Transaction transaction, TransactionsAreSerializable.Operation operation, Transaction.Decided decided) {
        SortedMap<String, Long> versions = new TreeMap<>();
        List<Account> shown = new ArrayList<>();
        for (int i = 0; i < decided.outcomes().size(); i++) {
            Transaction.Operation asked = transaction.operations().get(i);
            if (decided.outcomes().get(i) instanceof PutOutcome.Written written) {
                shown.add(Account.of(written.returnedValue().value().text()));
                boolean isUndone = asked.writes() && !decided.isCommitted();
                versions.put(asked.key().toString(), shown.getLast().version() - (isUndone ? 1 : 0));
                lastSeen.put(asked.key(), written.dot());
            }
        }
        history.decided(operation, decided.isCommitted(), versions, timeline.nowNanos());
        if (transaction.operations().stream()
                .map(Transaction.Operation::key)
                .toList()
                .equals(accounts)) {
            history.audited(operation, shown);
        }
    }

    private void writeAlone(Key account) {
        TransactionsAreSerializable.Operation write =
                history.begin("a single write", List.of(account.toString()), timeline.nowNanos());
        history.sent(write);
        PutCommand command = add(account, 0, SHOWN);
        this.<PutOutcome>ask((process, reply) -> process.put(command, reply), outcome -> {
            if (outcome instanceof PutOutcome.Written written && written.returnedValue() != null) {
                long version =
                        Account.of(written.returnedValue().value().text()).version();
                history.decided(write, true, new TreeMap<>(Map.of(account.toString(), version)), timeline.nowNanos());
            } else if (outcome instanceof PutOutcome.Failed) {
                history.failed(write);
            }
            next();
        });
    }

    private void get(Key key, Consumer<@Nullable GetOutcome> then) {
        ask(
                (process, reply) -> process.get(
                        new GetCommand(key, RequestOptions.DEFAULT.withTimeoutMillis(TIMEOUT_MILLIS)), reply),
                then);
    }

    private void readAlone(Key account) {
        long invokedNanos = timeline.nowNanos() + 1;
        get(account, outcome -> {
            if (outcome instanceof GetOutcome.Read read) {
                history.read(
                        account.toString(), Account.of(read.latestValue().text()), invokedNanos, timeline.nowNanos());
            }
            next();
        });
    }

    /** Takes a lease, and tries to make it permanent at about the moment at which it expires. */
    private void lease() {
        Key key = Key.of(Bucket.STRONG, "lease" + ++names);
        Content held = Content.value(Bytes.utf8("held"), "text/plain");
        long beganNanos = timeline.nowNanos();
        this.<PutOutcome>ask(
                (process, reply) -> {
                    long expires = cluster.node(process.node()).now().wallMillis() + LEASE_MILLIS;
                    process.put(command(key, new Action.Put(held.withExpiry(expires)), Preconditions.NONE), reply);
                },
                outcome -> {
                    if (outcome instanceof PutOutcome.Written taken) {
                        PutCommand renewal = command(key, new Action.Put(held), ifMatch(taken.dot()));
                        timeline.after(
                                random.between(LEASE_MILLIS / 2, LEASE_MILLIS) * Timeline.MILLI,
                                () -> renew(renewal, beganNanos));
                    } else {
                        next();
                    }
                });
    }

    /** If the renewal commits, the lease has never been gone. */
    private void renew(PutCommand renewal, long leasedNanos) {
        Set<String> seen = new TreeSet<>();
        Consumer<String> note = what -> {
            if (seen.add(what) && seen.size() == 2 && judgesLease(renewal.key(), leasedNanos)) {
                history.report(renewal.key() + " was renewed although a read found it expired");
            }
        };
        for (int read = 0; read < 6; read++) {
            timeline.after(
                    8 * read * Timeline.MILLI,
                    () -> get(renewal.key(), outcome -> {
                        if (outcome instanceof GetOutcome.Read found
                                && found.latestValue().isEmpty()) {
                            note.accept("gone");
                        }
                    }));
        }
        List<Transaction.Operation> operations =
                List.of(new Transaction.Operation(renewal, true), Transaction.Operation.get(random.pick(accounts)));
        run(transaction(operations, false), outcome -> {
            if (outcome instanceof Transaction.Decided decided && decided.isCommitted()) {
                note.accept("renewed");
            }
            next();
        });
    }

    private boolean judgesLease(Key lease, long leasedNanos) {
        boolean isLost = cluster.history()
                .losses()
                .haveLostVotesSince(
                        key -> key.equals(lease) || key.bucket().equals(Catalogue.TRANSACTIONS), leasedNanos);
        return cluster.history().tally().judges(TransactionsAreSerializable.class, isLost ? Excuse.COPIES_LOST : null);
    }

    /** Reads all keys once the cluster has converged, and returns what is wrong with the history. */
    public List<String> auditAndCheck() {
        if (cluster.scenario().has(Feature.TRANSACTIONS) && cluster.hasStrongBucket()) {
            readAtLast(accounts);
            // Short queues take only a few commands at once.
            int atOnce = cluster.scenario().has(Feature.TINY_QUEUES) ? 1 : Transaction.MAX_OPERATIONS;
            for (int from = 0; from < receipts.size(); from += atOnce) {
                readAtLast(receipts.subList(from, Math.min(receipts.size(), from + atOnce)));
            }
            // Late duplicates of these commands must not disturb the checks that follow.
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
            NoLockIsLeft.await(cluster).forEach(history::report);
        }
        return history.violations();
    }

    private void readAtLast(List<Key> keys) {
        List<Boolean> answers = new ArrayList<>();
        while (!answers.contains(true) && answers.size() < MAX_FINAL_ATTEMPTS) {
            int before = answers.size();
            read(keys, answers::add);
            while (answers.size() == before) {
                timeline.runUntil(timeline.nowNanos() + 50 * Timeline.MILLI);
            }
        }
        boolean hasFailed = !answers.contains(true);
        Excuse excuse = hasFailed && cluster.scenario().has(Fault.HIGH_LATENCY) ? Excuse.ROUND_TRIP_NOT_SET : null;
        if (cluster.history().tally().judges(TransactionsAreSerializable.class, excuse) && hasFailed) {
            history.report("without faults, no transaction could read " + keys);
        }
    }
}
