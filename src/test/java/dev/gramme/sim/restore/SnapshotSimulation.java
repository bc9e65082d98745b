package dev.gramme.sim.restore;

import dev.gramme.model.bucket.BucketProperties;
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
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.snapshot.SnapshotAttempt;
import dev.gramme.protocol.backup.snapshot.SnapshotReply;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.sim.backups.SnapshotRequests;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Makes consistent backups while transactions move money between accounts, and demands the right total of each backup
 * that is accepted. Nodes crash, holds and other steps get lost or are delayed, and snapshots run out of memory.
 */
final class SnapshotSimulation implements SnapshotAttempt.Members {
    /** A rule that is left out, to show that the checker notices. */
    enum Flaw {
        NONE,
        READS_CURRENT_STATES,
        WATCHES_ONLY_DURING_OWN_CUT,
        TAKES_STRONG_KEYS_FROM_ALL
    }

    /** @param refused the attempts that gave no backup */
    record Result(List<String> findings, int accepted, int refused) {}

    private static final BucketProperties BANK = BucketProperties.builder(Bucket.STRONG)
            .policy(ConflictPolicy.STRONG)
            .quorums(2, 2)
            .build();
    private static final List<Key> ACCOUNTS =
            IntStream.range(0, 12).mapToObj(i -> Key.of(BANK.bucket(), "a" + i)).toList();
    private static final int ATTEMPTS = 8;

    private final Randomness dice;
    private final Flaw flaw;
    private final DrivenCluster driven;
    private final SimCluster cluster;
    private final SnapshotRequests requests;
    private long snapshot;
    private int names;
    private boolean losesHolds;
    private long maxBytes;

    private SnapshotSimulation(long seed, Flaw flaw) {
        this.dice = new Randomness(seed);
        this.flaw = flaw;
        this.driven = new DrivenCluster(SimCluster.withoutPurges(dice.fork("cluster"), 5), dice, this::pause);
        this.cluster = driven.cluster;
        this.requests = new SnapshotRequests(cluster, this::pause);
    }

    static Result run(long seed, Flaw flaw) {
        SnapshotSimulation simulation = new SnapshotSimulation(seed, flaw);
        simulation.pause(3_000);
        simulation.driven.set(BANK);
        simulation.transferForever();
        List<Long> totals = new ArrayList<>();
        for (int i = 0; i < ATTEMPTS; i++) {
            simulation.backUp().map(simulation::restoredTotal).ifPresent(totals::add);
        }
        return new Result(
                totals.stream()
                        .filter(total -> total != 0)
                        .map(total -> "seed " + seed + ": the total is " + total)
                        .toList(),
                totals.size(),
                ATTEMPTS - totals.size());
    }

    private void transferForever() {
        List<Key> parties = new ArrayList<>(ACCOUNTS);
        dice.shuffle(parties);
        long amount = dice.between(1, 999);
        Bytes name = Bytes.utf8("t" + ++names);
        if (dice.pick(cluster.nodes()).process() instanceof NodeProcess process) {
            driven.begin(
                    process,
                    new Transaction(
                            name,
                            name,
                            List.of(add(parties.get(0), -amount), add(parties.get(1), amount)),
                            5_000,
                            60_000),
                    outcome -> {});
        }
        cluster.timeline().after(dice.between(1, 150) * Timeline.MILLI, this::transferForever);
    }

    private Transaction.Operation add(Key account, long amount) {
        Action patch = Change.patch(Bytes.utf8("{\"increment\":{\"/sum\":" + amount + "}}"))
                .asPatch(Bytes.utf8("p" + ++names));
        return new Transaction.Operation(
                new PutCommand(account, CausalContext.EMPTY, 0, patch, RequestOptions.DEFAULT)
                        .withMode(Preconditions.NONE),
                true);
    }

    private Optional<SortedMap<Key, VersionSet>> backUp() {
        pause(dice.between(100, 400));
        snapshot++;
        losesHolds = dice.chance(0.4);
        maxBytes = dice.chance(0.1) ? 2_000 : Long.MAX_VALUE;
        if (dice.chance(0.2)) {
            cluster.timeline().after(dice.below(500) * Timeline.MILLI, driven::crashOne);
        }
        Set<String> all =
                cluster.nodes().stream().map(node -> node.id().name()).collect(Collectors.toCollection(TreeSet::new));
        SnapshotAttempt attempt = new SnapshotAttempt(
                all,
                IntStream.range(0, cluster.partitions()).mapToObj(this::owners).toList());
        SortedMap<Key, VersionSet> states = new TreeMap<>();
        boolean isAccepted = attempt.take(this).isEmpty()
                && attempt.verify(this, readAll(attempt, states)).isEmpty();
        ask(all, SnapshotStep.END);
        return isAccepted ? Optional.of(states) : Optional.empty();
    }

    private List<String> owners(int partition) {
        return cluster.rings().settled().owners(partition).stream()
                .map(NodeId::name)
                .toList();
    }

    /** Returns the owners of each partition that have delivered it. */
    private List<List<String>> readAll(SnapshotAttempt attempt, SortedMap<Key, VersionSet> states) {
        return IntStream.range(0, cluster.partitions())
                .mapToObj(partition -> owners(partition).stream()
                        .filter(owner ->
                                read(owner, partition, attempt.participants().contains(owner), states))
                        .toList())
                .toList();
    }

    private boolean read(String owner, int partition, boolean isParticipant, SortedMap<Key, VersionSet> states) {
        BackupSection section =
                isParticipant && flaw != Flaw.READS_CURRENT_STATES ? BackupSection.SNAPSHOT : BackupSection.STATES;
        if (!(requests.read(owner, partition, section).orElse(null) instanceof List<Message.KeyState> records)) {
            return false;
        }
        (isParticipant || flaw == Flaw.TAKES_STRONG_KEYS_FROM_ALL
                        ? records
                        : SnapshotAttempt.withoutStrongKeys(records))
                .forEach(record -> states.merge(record.key(), record.state(), VersionSet::mergeAndRemember));
        return true;
    }

    private long restoredTotal(SortedMap<Key, VersionSet> backup) {
        return ACCOUNTS.stream()
                .flatMap(account -> backup.getOrDefault(account, VersionSet.EMPTY).values().stream())
                .mapToLong(
                        value -> Long.parseLong(value.content().value().text().replaceAll("[^-0-9]", "")))
                .sum();
    }

    @Override
    public SortedMap<String, SnapshotReply> ask(Set<String> members, SnapshotStep step) {
        SortedMap<String, SnapshotReply> replies = new TreeMap<>();
        for (String member : members) {
            boolean isLost = step == SnapshotStep.HOLD ? losesHolds : step != SnapshotStep.END && dice.chance(0.02);
            pause(dice.chance(0.2) ? dice.below(40) : 0);
            replies.put(member, isLost ? SnapshotReply.failed("lost") : send(member, step));
            if (flaw == Flaw.WATCHES_ONLY_DURING_OWN_CUT && step == SnapshotStep.WATCH) {
                send(member, SnapshotStep.CUT);
                send(member, SnapshotStep.CONFIRM);
                pause(100);
            }
        }
        return replies;
    }

    private SnapshotReply send(String member, SnapshotStep step) {
        return requests.step(member, snapshot, step, maxBytes);
    }

    @Override
    public long nowMillis() {
        return cluster.timeline().nowNanos() / Timeline.MILLI;
    }

    @Override
    public void pause(long millis) {
        driven.advance(millis);
    }
}
