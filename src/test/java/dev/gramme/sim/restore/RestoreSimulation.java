package dev.gramme.sim.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.KnownBuckets;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.backup.restore.UnverifiedLeaves;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.NetworkConditions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Restores two backups of one simulated cluster into another one, which is in use: it has its own properties and
 * tables, and its keys are written, read and refused before and between the restores. The steps are those of {@code
 * gramme restore}. Nodes crash and messages are lost during them.
 *
 * <p>The checker demands that each key ends with its latest write in either cluster, that it can be written, and that
 * its bucket has the backup's conflict policy and indexes. A deleted table must stay deleted.
 */
final class RestoreSimulation {
    /** A step that the restore gets wrong, to show that the checker notices. */
    enum Flaw {
        NONE,
        MERGES_STRONG_KEYS,
        KEEPS_PROPERTIES,
        OVERLOOKS_TABLES,
        OVERLOOKS_DELETED_TABLES,
        LOSES_RECORDS
    }

    private static final String TABLE = "orders";
    private static final BucketProperties ORDERS = KnownBuckets.table(TABLE, 1, "id");
    private static final BucketProperties ACCOUNTS = BucketProperties.builder("accounts")
            .policy(ConflictPolicy.STRONG)
            .quorums(2, 2)
            .build();
    private static final BucketProperties CACHES = BucketProperties.builder("caches")
            .policy(ConflictPolicy.LAST_WRITE_WINS)
            .quorums(2, 2)
            .indexes(Indexes.of(List.of(Index.of("city", List.of("/city")))))
            .build();

    private static final Preconditions NEVER_HOLDS =
            new Preconditions(false, new Preconditions.Tags(false, List.of(new Dot(5, 5))), null);
    private static final int OPERATIONS = 16;

    /** A key as the application names it: by its bucket or table. */
    private record Name(String place, String key) {}

    private final Randomness dice;
    private final Flaw flaw;
    private final DrivenCluster source;
    private final DrivenCluster target;
    /** Otherwise the clusters have the same name, and the target is not written before the last backup. */
    private final boolean isForeign;

    private final SortedMap<Name, String> latest =
            new TreeMap<>(Comparator.comparing(Name::place).thenComparing(Name::key));
    private final List<String> findings = new ArrayList<>();
    private boolean isTableDeleted;
    private int requests;
    private int verifiedByLeaves;

    private RestoreSimulation(long seed, Flaw flaw) {
        this.dice = new Randomness(seed);
        this.flaw = flaw;
        this.source = new DrivenCluster(dice.fork("source"), this::pass);
        this.target = new DrivenCluster(dice.fork("target"), this::pass);
        this.isForeign = dice.chance(0.6);
    }

    /** Returns the broken promises. */
    static List<String> run(long seed, Flaw flaw) {
        RestoreSimulation simulation = new RestoreSimulation(seed, flaw);
        try {
            simulation.runPhases();
        } catch (DrivenCluster.Unanswered e) {
            simulation.findings.add(e.getMessage());
        }
        return simulation.findings.stream()
                .map(finding -> "seed " + seed + ": " + finding)
                .toList();
    }

    /** Whether the seed verifies some key by its Merkle leaf alone. */
    static boolean verifiesByLeaves(long seed) {
        RestoreSimulation simulation = new RestoreSimulation(seed, Flaw.NONE);
        simulation.runPhases();
        return simulation.verifiedByLeaves > 0;
    }

    private void pass(long millis) {
        source.advance(millis);
        target.advance(millis);
    }

    private void runPhases() {
        pass(3_000);
        List.of(ACCOUNTS, CACHES, ORDERS).forEach(source::set);
        setUpTarget();
        for (boolean isLast : List.of(false, true)) {
            for (int i = 0; i < OPERATIONS; i++) {
                boolean atSource = dice.chance(0.6);
                use(atSource ? source : target, atSource || isForeign);
            }
            List<Message.KeyState> backup = source.backUp();
            for (int i = 0; i < OPERATIONS / 2; i++) {
                use(target, isForeign || isLast);
            }
            restore(backup);
            check();
        }
        latest.keySet().forEach(name -> {
            Key key = keyOf(name, target);
            if (key != null) {
                write(target, name, key, Content.value(Bytes.utf8("last"), "text/plain"), 0);
            }
        });
        check();
    }

    private void setUpTarget() {
        switch (dice.below(3)) {
            case 0 -> List.of(ACCOUNTS, CACHES).forEach(target::set);
            case 1 -> {
                target.set(BucketProperties.builder(ACCOUNTS.bucket())
                        .quorums(2, 2)
                        .hasRecords(true)
                        .build());
                target.set(
                        BucketProperties.builder(CACHES.bucket()).quorums(3, 1).build());
            }
            default -> {}
        }
        switch (dice.below(4)) {
            case 0, 1 -> target.set(KnownBuckets.table(TABLE, 2, "id"));
            case 2 -> {
                target.set(ORDERS);
                target.set(ORDERS.with(TableDefinition.DELETED));
                isTableDeleted = true;
            }
            default -> {}
        }
    }

    /** Returns null if the cluster does not have the bucket or table as the application needs it. */
    private @Nullable Key keyOf(Name name, DrivenCluster at) {
        return at.buckets().reversed().values().stream()
                .filter(bucket -> bucket.bucket().equals(name.place)
                        || bucket.bucket().startsWith(TableBuckets.prefix(name.place)))
                .filter(bucket -> !bucket.isRetired() && bucket.policy() != ConflictPolicy.SIBLINGS)
                .map(bucket -> Key.of(bucket.bucket(), name.key))
                .findFirst()
                .orElse(null);
    }

    private void use(DrivenCluster at, boolean mayWrite) {
        Name name = new Name(dice.pick(List.of(ACCOUNTS.bucket(), CACHES.bucket(), TABLE)), "k" + dice.below(2));
        Key key = keyOf(name, at);
        if (key == null) {
            return;
        }
        Content value = Content.value(Bytes.utf8("v" + requests), "text/plain");
        boolean isStrong = !name.place.equals(CACHES.bucket());
        switch (dice.below(mayWrite ? 8 : 3)) {
            case 0 -> at.read(key);
            case 1, 2 -> {
                if (dice.chance(0.3)) {
                    at.crashOne();
                }
                if (isStrong) {
                    at.put(command(key, value, 0, NEVER_HOLDS));
                }
            }
            case 3 -> write(at, name, key, Content.delete(), 0);
            case 4 -> {
                write(at, name, key, value, 1);
                pass(1_100);
                latest.put(name, "");
            }
            default -> write(at, name, key, value, 0);
        }
    }

    private void write(DrivenCluster at, Name name, Key key, Content content, int ttlSeconds) {
        at.put(command(key, content, ttlSeconds, WriteMode.DIRECT));
        latest.put(name, content.value().text());
    }

    private PutCommand command(Key key, Content content, int ttlSeconds, WriteMode mode) {
        Action put = new Action.Put(content.withIdempotencyKey(Bytes.utf8("r" + requests++)));
        RequestOptions options = ttlSeconds == 0 ? RequestOptions.DEFAULT : RequestOptions.DEFAULT.withTtlSeconds(1);
        return new PutCommand(key, CausalContext.EMPTY, 0, put, options, 0, mode);
    }

    private void restore(List<Message.KeyState> backup) {
        BackupContents contents = new BackupContents(source.buckets().values());
        backup.forEach(contents::add);
        List<BucketProperties> seen = new ArrayList<>(target.buckets().values());
        seen.removeIf(bucket -> flaw == Flaw.OVERLOOKS_TABLES && bucket.table() != null && !bucket.isRetired());
        seen.removeIf(bucket -> flaw == Flaw.OVERLOOKS_DELETED_TABLES && bucket.isRetired());
        RestorePlan plan = new RestorePlan(contents, new KnownBuckets(seen, this::hasValues), List.of(), false);
        findings.addAll(plan.differences());
        plan.changes().stream()
                .filter(bucket ->
                        flaw != Flaw.KEEPS_PROPERTIES || !target.buckets().containsKey(bucket.bucket()))
                .forEach(target::set);
        checkCatalogue();
        List<Message.KeyState> records = plan.route(backup, source.cluster.partitions());
        NetworkConditions calm = target.cluster.network().conditions();
        target.cluster
                .network()
                .conditions(new NetworkConditions(0.05, 0.1, 0.1, 20 * Timeline.MILLI, true, 1, 0, false));
        records.forEach(this::send);
        target.cluster.network().conditions(calm);
        target.settle();
        if (flaw == Flaw.NONE || flaw == Flaw.LOSES_RECORDS) {
            unverified(plan, records).stream()
                    .map(record -> target.restore(new RestoreOptions(PurgeFence.HIGHEST, isForeign, true), record))
                    .filter(outcome -> !outcome.isRestored())
                    .map(RestoreOutcome::detail)
                    .forEach(findings::add);
        }
    }

    /** Returns the states that the owners' Merkle leaves don't verify. The others must have the same versions. */
    private List<Message.KeyState> unverified(RestorePlan plan, List<Message.KeyState> records) {
        int partitions = target.cluster.partitions();
        if (!UnverifiedLeaves.areComparable(plan, source.cluster.partitions(), partitions)) {
            return records;
        }
        List<Message.KeyState> unverified = new ArrayList<>();
        SortedMap<Integer, List<Message.KeyState>> byPartition = records.stream()
                .collect(Collectors.groupingBy(
                        record -> target.cluster.partitionOf(record.key()), TreeMap::new, Collectors.toList()));
        byPartition.forEach((partition, states) -> {
            long[] backedUp = new long[MerkleTree.LEAVES];
            states.forEach(each -> backedUp[MerkleTree.leafOf(each.key().token(), partitions)] +=
                    MerkleTree.entryHash(each.key().token(), StateDigest.of(each.state())));
            int replicas = target.cluster.scenario().replicas();
            unverified.addAll(UnverifiedLeaves.of(backedUp, target.leaves(partition), replicas, partitions)
                    .select(states));
        });
        for (Message.KeyState each : records) {
            if (!unverified.contains(each)) {
                verifiedByLeaves++;
                if (!target.cluster
                        .mergedState(each.key())
                        .siblings()
                        .equals(each.state().siblings())) {
                    findings.add("the leaves verify " + each.key() + ", which has another state");
                }
            }
        }
        return unverified;
    }

    private void send(Message.KeyState record) {
        if (dice.chance(0.2)) {
            target.cluster.timeline().after(dice.below(3_000) * Timeline.MICRO, target::crashOne);
        }
        if (flaw == Flaw.MERGES_STRONG_KEYS) {
            target.settle();
            List<NodeId> owners = target.cluster.rings().settled().owners(target.cluster.partitionOf(record.key()));
            for (NodeId owner : owners) {
                NodeId from = owner.equals(owners.getFirst()) ? owners.getLast() : owners.getFirst();
                target.cluster
                        .node(owner)
                        .receive(from, new Message.ReplicaPut(1, record.key(), record.state(), null, PurgeFence.NONE));
            }
            pass(10);
        } else if (flaw != Flaw.LOSES_RECORDS) {
            target.restore(new RestoreOptions(PurgeFence.HIGHEST, isForeign, false), record);
        }
    }

    private boolean hasValues(String bucket) {
        return latest.keySet().stream()
                .anyMatch(name -> !target.cluster
                        .mergedState(Key.of(bucket, name.key))
                        .values()
                        .isEmpty());
    }

    private void checkCatalogue() {
        for (BucketProperties wanted : List.of(ACCOUNTS, CACHES)) {
            BucketProperties found = target.buckets().get(wanted.bucket());
            if (found.policy() != wanted.policy()
                    || found.indexes().all().size() != wanted.indexes().all().size()) {
                findings.add("the bucket has other properties: " + found);
            }
        }
        if (isTableDeleted && keyOf(new Name(TABLE, "k"), target) != null) {
            findings.add("the deleted table is back");
        }
    }

    private void check() {
        latest.forEach((name, value) -> {
            if (!isTableDeleted || !name.place.equals(TABLE)) {
                Key key = keyOf(name, target);
                String found = key == null ? null : target.read(key);
                if (!value.equals(found)) {
                    findings.add(name + " has '" + found + "', and its latest write was '" + value + "'");
                }
            }
        });
    }
}
