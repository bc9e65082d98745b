package dev.gramme.sim.backups;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.snapshot.SnapshotAttempt;
import dev.gramme.protocol.backup.snapshot.SnapshotReply;
import dev.gramme.protocol.backup.snapshot.SnapshotStep;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.clients.strong.BankClient;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Takes snapshots of the bank during a run's faults, and has each one that is accepted audited. The backup blocks, as
 * the command does, so it drives the timeline.
 */
public final class ConsistentBackups implements SnapshotAttempt.Members {
    /** Of the runs with transactions. In the others, nothing holds those back. */
    private static final double SHARE = 0.5;

    private static final long TINY_HEAP_BYTES = 2_000;

    private final SimCluster cluster;
    private final BankClient bank;
    private final Randomness dice;
    private final SnapshotRequests requests;
    private final long endNanos;
    private long snapshot;
    private long maxBytes;

    /** @param endNanos when the time stops. A backup that is still running then dies, and its snapshots must expire */
    public ConsistentBackups(SimCluster cluster, BankClient bank, long endNanos) {
        this.cluster = cluster;
        this.bank = bank;
        this.endNanos = endNanos;
        this.dice = cluster.random().fork("consistent backups");
        this.requests = new SnapshotRequests(cluster, this::pause);
    }

    /** Runs the timeline until the end, with backups if the seed draws them. */
    public void run() {
        if (cluster.scenario().has(Feature.TRANSACTIONS) && dice.chance(SHARE)) {
            for (pause(dice.below(2_000)); !hasEnded(); pause(dice.between(500, 3_000))) {
                List<NodeProcess> serving = cluster.serving();
                if (!serving.isEmpty()) {
                    backUp(dice.pick(serving).topology().settled());
                }
            }
        }
        cluster.timeline().runUntil(endNanos);
    }

    private boolean hasEnded() {
        return cluster.timeline().nowNanos() >= endNanos;
    }

    private void backUp(Ring ring) {
        snapshot++;
        maxBytes = dice.chance(0.1) ? TINY_HEAP_BYTES : Long.MAX_VALUE;
        List<List<String>> owners = IntStream.range(0, cluster.partitions())
                .mapToObj(partition ->
                        ring.owners(partition).stream().map(NodeId::name).toList())
                .toList();
        Set<String> members = owners.stream().flatMap(List::stream).collect(Collectors.toCollection(TreeSet::new));
        SnapshotAttempt attempt = new SnapshotAttempt(members, owners);
        Consumer<SortedMap<Key, VersionSet>> audit = bank.beginAuditOfSnapshot();
        SortedMap<Key, VersionSet> states = new TreeMap<>();
        if (attempt.take(this).isEmpty()
                && attempt.verify(this, readAccounts(attempt, owners, states)).isEmpty()) {
            cluster.reached(RareCase.SNAPSHOT_OF_TRANSACTIONS_ACCEPTED);
            audit.accept(states);
        }
        ask(members, SnapshotStep.END);
    }

    /** Returns the owners that have delivered the partition of each account. */
    private List<List<String>> readAccounts(
            SnapshotAttempt attempt, List<List<String>> owners, SortedMap<Key, VersionSet> states) {
        List<List<String>> contributors = new ArrayList<>();
        for (Key account : bank.accounts()) {
            pause(dice.below(100));
            int partition = cluster.partitionOf(account);
            List<String> delivered = new ArrayList<>();
            for (String owner : owners.get(partition)) {
                if (attempt.participants().contains(owner)) {
                    requests.read(owner, partition, BackupSection.SNAPSHOT).ifPresent(records -> {
                        delivered.add(owner);
                        records.stream()
                                .filter(record -> record.key().equals(account))
                                .map(Message.KeyState::state)
                                .forEach(state -> states.merge(account, state, VersionSet::mergeAndRemember));
                    });
                }
            }
            contributors.add(delivered);
        }
        return contributors;
    }

    @Override
    public SortedMap<String, SnapshotReply> ask(Set<String> members, SnapshotStep step) {
        SortedMap<String, SnapshotReply> replies = new TreeMap<>();
        for (String member : members) {
            replies.put(
                    member,
                    hasEnded() ? SnapshotReply.failed("died") : requests.step(member, snapshot, step, maxBytes));
        }
        return replies;
    }

    @Override
    public long nowMillis() {
        return cluster.timeline().nowNanos() / Timeline.MILLI;
    }

    @Override
    public void pause(long millis) {
        cluster.timeline().runUntil(Math.min(endNanos, cluster.timeline().nowNanos() + millis * Timeline.MILLI));
    }
}
