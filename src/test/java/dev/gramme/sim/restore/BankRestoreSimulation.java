package dev.gramme.sim.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.KnownBuckets;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.strong.RestoredVersions;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.protocol.transaction.TransactionStatus;
import dev.gramme.sim.checks.RollbacksAreNoticed.Witnesses;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.mutants.TransactionMutants;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Backs up accounts between which transactions move money, and restores them: into the same cluster, into that cluster
 * on older disks, or into a new one. The backup and the older disks may each catch a transfer at any of its steps.
 * Before the restore, transactions read and are refused, and their leftovers are purged.
 *
 * <p>The checker demands that the backup is accepted, that the total is right, and that each request has acted once
 * after the client has repeated all of them. A later write must stay and be reported, and so must nothing else. A later
 * delete must stay too.
 */
final class BankRestoreSimulation {
    /** A step that goes wrong, to show that the checker notices. */
    enum Flaw {
        NONE,
        JUDGES_BY_BALLOTS,
        DATES_VALUES_BY_RELEASE,
        DROPS_TRANSACTION_RECORDS,
        LEAVES_TRANSACTIONS_UNFINISHED,
        NO_PURGE_IS_INTERNAL,
        EVERY_PURGE_IS_INTERNAL,
        REPORTS_NOTHING
    }

    private enum Loss {
        NONE,
        OLDER_DISKS,
        WHOLE_CLUSTER
    }

    private static final BucketProperties BANK = BucketProperties.builder(Bucket.STRONG)
            .policy(ConflictPolicy.STRONG)
            .quorums(2, 2)
            .build();
    private static final List<Key> ACCOUNTS = Stream.of("ann", "bob", "cat")
            .map(name -> Key.of(BANK.bucket(), name))
            .toList();
    /** Is overwritten or deleted after the backup. */
    private static final Key NOTE = Key.of(BANK.bucket(), "note");

    private static final Preconditions NEVER_HOLDS = Preconditions.replacing(new Dot(5, 5));
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int UNTIL_PURGED_MILLIS = 8_000;
    private static final long DAY_MILLIS = 86_400_000;

    private final Randomness dice;
    private final Flaw flaw;
    private final Loss loss;
    private final DrivenCluster source;
    private final DrivenCluster target;

    private final SortedMap<Key, Long> balances = new TreeMap<>();
    private final SortedSet<Key> keys = new TreeSet<>(ACCOUNTS);
    private final List<Consumer<DrivenCluster>> requests = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private int names;

    private BankRestoreSimulation(long seed, Flaw flaw) {
        this.dice = new Randomness(seed);
        this.flaw = flaw;
        this.loss = dice.pick(List.of(Loss.values()));
        this.source = cluster(dice.fork("source"));
        this.target = loss == Loss.WHOLE_CLUSTER ? cluster(dice.fork("target")) : source;
    }

    /** Returns the broken promises. */
    static List<String> run(long seed, Flaw flaw) {
        BankRestoreSimulation simulation = new BankRestoreSimulation(seed, flaw);
        try {
            simulation.runPhases();
        } catch (DrivenCluster.Unanswered e) {
            simulation.findings.add(e.getMessage());
        }
        return simulation.findings.stream()
                .map(finding -> "seed " + seed + ", loss " + simulation.loss + ": " + finding)
                .toList();
    }

    private DrivenCluster cluster(Randomness own) {
        Tampering tampering = switch (flaw) {
            case DATES_VALUES_BY_RELEASE -> new TransactionMutants.DatesValuesByRelease();
            case NO_PURGE_IS_INTERNAL -> labellingPurges(false);
            case EVERY_PURGE_IS_INTERNAL -> labellingPurges(true);
            default -> Tampering.NONE;
        };
        return new DrivenCluster(SimCluster.withPurges(own, tampering), own, this::pass);
    }

    private static Tampering labellingPurges(boolean isInternal) {
        return new Tampering() {
            @Override
            public Event event(NodeId self, Event event) {
                return event instanceof DataEvent.Received(NodeId from, PurgeRequest.Raise m)
                        ? new DataEvent.Received(
                                from,
                                new PurgeRequest.Raise(
                                        m.id(),
                                        m.partition(),
                                        m.ring(),
                                        m.fence(),
                                        m.purgedFence(),
                                        m.bootId(),
                                        isInternal))
                        : event;
            }
        };
    }

    private void pass(long millis) {
        source.advance(millis);
        if (target != source) {
            target.advance(millis);
        }
    }

    private void runPhases() {
        pass(3_000);
        Stream.of(source, target).distinct().forEach(each -> each.set(BANK));
        keys.add(NOTE);
        source.put(note("first"));
        trade();
        Transaction last = beginTransfer();
        source.cluster.nodes().forEach(SimNode::snapshotDisk);
        source.transact(last);
        trade();
        last = beginTransfer();
        List<Message.KeyState> backup = backUpAtOnce();
        source.transact(last);

        if (loss == Loss.OLDER_DISKS) {
            source.cluster.nodes().forEach(node -> node.rollBackDisk(Witnesses.UNCERTAIN));
            // Otherwise messages in flight would bring back a part of what was lost.
            pass(1_000);
            source.cluster.nodes().forEach(SimNode::start);
        }
        writeNothing();
        String note = dice.chance(0.3) ? "" : "later";
        target.put(note(note));
        pass(dice.chance(0.6) ? UNTIL_PURGED_MILLIS : 0);

        if (restore(backup, note.isEmpty())) {
            checkBalances();
        }
        if (!target.read(NOTE).equals(note)) {
            findings.add("the restore has undone a later " + (note.isEmpty() ? "delete" : "write"));
        }
    }

    private void trade() {
        for (int i = dice.below(4); i > 0; i--) {
            if (dice.chance(0.6)) {
                source.transact(transfer());
            } else {
                PutCommand deposit = add(dice.pick(ACCOUNTS), dice.between(1, 999));
                requests.add(at -> at.put(deposit));
                source.put(deposit);
            }
        }
    }

    /** Begins a transfer, and returns as soon as it has reached a random step. */
    private Transaction beginTransfer() {
        Transaction transfer = transfer();
        Key record = new Key(Catalogue.TRANSACTIONS, transfer.name());
        Key payer = transfer.operations().getFirst().key();
        Dot before =
                StrongKeyMachine.versionOf(source.cluster.mergedState(payer)).dot();
        TransactionStatus.State step = dice.pick(List.of(TransactionStatus.State.values()));
        BooleanSupplier isReached = dice.chance(0.5)
                ? () -> !StrongKeyMachine.versionOf(source.cluster.mergedState(payer))
                        .dot()
                        .equals(before)
                : () -> source.cluster.mergedState(record).values().stream()
                        .anyMatch(value ->
                                TransactionStatus.stateOf(value.content()).compareTo(step) >= 0);
        source.begin(dice.pick(source.cluster.serving()), transfer, outcome -> {});
        for (int i = 0; i < TIMEOUT_MILLIS && !isReached.getAsBoolean(); i++) {
            pass(1);
        }
        return transfer;
    }

    private Transaction transfer() {
        List<Key> parties = new ArrayList<>(ACCOUNTS);
        dice.shuffle(parties);
        long amount = dice.between(1, 999);
        Transaction transfer = transaction(
                DAY_MILLIS,
                new Transaction.Operation(add(parties.get(0), -amount), true),
                new Transaction.Operation(add(parties.get(1), amount), true));
        keys.add(new Key(Catalogue.TRANSACTIONS, transfer.name()));
        requests.add(at -> at.transact(transfer));
        return transfer;
    }

    private void writeNothing() {
        for (int i = dice.below(4); i > 0; i--) {
            Key account = dice.pick(ACCOUNTS);
            Transaction.Operation missing = Transaction.Operation.get(Key.of(BANK.bucket(), "missing" + i));
            PutCommand refused = add(account, 0).withMode(NEVER_HOLDS);
            switch (dice.below(3)) {
                case 0 -> target.transact(transaction(0, Transaction.Operation.get(account), missing));
                case 1 -> target.transact(transaction(0, new Transaction.Operation(refused, true), missing));
                default -> target.put(refused);
            }
        }
    }

    private Transaction transaction(long rememberedMillis, Transaction.Operation... operations) {
        Bytes name = nextName();
        return new Transaction(name, name, List.of(operations), TIMEOUT_MILLIS, rememberedMillis);
    }

    private PutCommand add(Key account, long amount) {
        balances.merge(account, amount, Long::sum);
        return command(
                account,
                Change.patch(Bytes.utf8("{\"increment\":{\"/sum\":" + amount + "}}"))
                        .asPatch(nextName()));
    }

    /** @param text empty for a delete */
    private PutCommand note(String text) {
        Content content = text.isEmpty() ? Content.delete() : Content.value(Bytes.utf8(text), "text/plain");
        return command(NOTE, new Action.Put(content.withIdempotencyKey(nextName())));
    }

    private static PutCommand command(Key key, Action action) {
        return new PutCommand(key, CausalContext.EMPTY, 0, action, RequestOptions.DEFAULT).withMode(Preconditions.NONE);
    }

    private Bytes nextName() {
        return Bytes.utf8("r" + ++names);
    }

    /** A backup that takes longer may miss a whole transaction in one key, which no restore can repair. */
    private List<Message.KeyState> backUpAtOnce() {
        return keys.stream()
                .map(key -> new Message.KeyState(key, 0, source.cluster.mergedState(key)))
                .filter(record -> !record.state().isEmpty())
                .toList();
    }

    /** Returns whether all states were accepted. */
    private boolean restore(List<Message.KeyState> backup, boolean isNoteDeleted) {
        List<Message.KeyState> records = plan(backup);
        boolean isForeign = target != source && dice.chance(0.5);
        for (Message.KeyState record : records) {
            if (dice.chance(0.1)) {
                target.cluster.timeline().after(dice.below(3_000) * Timeline.MICRO, target::crashOne);
            }
            RestoreOutcome outcome = target.restore(new RestoreOptions(PurgeFence.NONE, isForeign, false), record);
            if (!outcome.isRestored()) {
                if (!outcome.outdated() || !isNoteDeleted) {
                    findings.add("the backup is rejected: " + outcome.detail());
                }
                return false;
            }
        }
        checkReport(records, new RestoreOptions(PurgeFence.NONE, isForeign, true));
        return true;
    }

    private List<Message.KeyState> plan(List<Message.KeyState> backup) {
        BackupContents contents = new BackupContents(List.of(BANK));
        backup.forEach(contents::add);
        if (flaw != Flaw.LEAVES_TRANSACTIONS_UNFINISHED) {
            backup.forEach(record -> contents.transactions().compare(record, true));
        }
        List<String> skipped = flaw == Flaw.DROPS_TRANSACTION_RECORDS ? List.of(Catalogue.TRANSACTIONS) : List.of();
        RestorePlan plan = new RestorePlan(contents, new KnownBuckets(List.of(BANK), bucket -> true), skipped, false);
        int partitions = source.cluster.partitions();
        List<Message.KeyState> records = new ArrayList<>(plan.route(backup, partitions));
        IntStream.range(0, partitions).forEach(partition -> records.addAll(plan.completions(partition, partitions)));
        records.removeIf(
                record -> flaw == Flaw.JUDGES_BY_BALLOTS && ACCOUNTS.contains(record.key()) && !winsByBallot(record));
        dice.shuffle(records);
        return records;
    }

    private boolean winsByBallot(Message.KeyState record) {
        VersionSet current = target.cluster.mergedState(record.key());
        boolean isHigher = Register.of(record.state())
                .accepted()
                .isAbove(Register.of(current).accepted());
        return RestoredVersions.replaces(
                new Action.Restore(record.state(), PurgeFence.NONE, false),
                StrongKeyMachine.versionOf(current),
                isHigher,
                0);
    }

    private void checkReport(List<Message.KeyState> records, RestoreOptions check) {
        for (Message.KeyState record : records) {
            RestoreOutcome outcome = target.restore(check, record);
            Version value = record.state().latestValue();
            boolean differs = BackupContents.isOfClient(record.key())
                    && value != null
                    && !value.content().value().text().equals(target.read(record.key()));
            boolean isReported = flaw != Flaw.REPORTS_NOTHING && !outcome.kept().isEmpty();
            if (!outcome.isRestored() || differs != isReported) {
                findings.add("the report is wrong about " + record.key() + ": " + outcome);
            }
        }
    }

    private void checkBalances() {
        long total = ACCOUNTS.stream().mapToLong(this::balance).sum();
        long deposited = balances.values().stream().mapToLong(Long::longValue).sum();
        if (total != deposited) {
            findings.add("the total is " + total + " instead of " + deposited);
        }
        requests.forEach(request -> request.accept(target));
        balances.forEach((account, expected) -> {
            if (balance(account) != expected) {
                findings.add("after the retries " + account + " has " + balance(account) + " instead of " + expected);
            }
        });
    }

    private long balance(Key account) {
        String json = target.read(account);
        return json.isEmpty() ? 0 : Long.parseLong(json.replaceAll("[^-0-9]", ""));
    }
}
