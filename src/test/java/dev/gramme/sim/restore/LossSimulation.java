package dev.gramme.sim.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.backups.SimBackup;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.faults.FaultInjector;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Destroys one partition at all its owners, or at all but one: their files, their disks or their machines, which are
 * then replaced or removed. Nodes then crash, lose their disks and join, and at last an operator restores a backup and
 * accepts the loss.
 *
 * <p>The checker demands that no read, listing or backup passes a lost key off as absent, that no lost name is given
 * out again, and that sloppy writes go on. If an owner was spared, the cluster must heal without the operator.
 */
final class LossSimulation {
    private static final BucketProperties NAMES = BucketProperties.builder(Bucket.STRONG)
            .policy(ConflictPolicy.STRONG)
            .build();
    private static final String PLAIN = "plain";
    private static final int PROBES = 6;

    private final Randomness dice;
    private final SimCluster cluster;
    private final DrivenCluster client;
    private final int partition;
    private final Key value;
    private final Key name;
    private final List<String> findings = new ArrayList<>();
    private int keys;
    private int writes;

    private LossSimulation(long seed, Tampering tampering) {
        this.dice = new Randomness(seed);
        this.cluster = SimCluster.withReplicas(dice.pick(List.of(1, 2, 3, 3)), dice, tampering);
        this.client = new DrivenCluster(cluster, dice, this::pass);
        this.partition = dice.below(cluster.partitions());
        this.value = newKey(PLAIN);
        this.name = newKey(NAMES.bucket());
    }

    /** Returns the broken promises. */
    static List<String> run(long seed, Tampering tampering) {
        LossSimulation simulation = new LossSimulation(seed, tampering);
        try {
            simulation.runPhases();
        } catch (DrivenCluster.Unanswered e) {
            simulation.findings.add(e.getMessage());
        }
        return simulation.findings.stream()
                .distinct()
                .map(finding -> "seed " + seed + ": " + finding)
                .toList();
    }

    private void pass(long millis) {
        client.advance(millis);
    }

    private void runPhases() {
        pass(3_000);
        client.set(NAMES);
        client.put(put(value, "kept"));
        client.put(put(name, "kept").withMode(Preconditions.NONE));
        pass(1_000);
        List<Message.KeyState> backup = client.backUp();

        List<SimNode> owners = owners();
        boolean isOneSpared = owners.size() > 1 && dice.chance(0.25);
        destroyCopies(owners.subList(isOneSpared ? 1 : 0, owners.size()));
        probe();
        client.settle();
        if (!isOneSpared) {
            workWhileLost();
            recover(backup);
        }
        expect(client.read(value).equals("kept") && client.read(name).equals("kept"), "a value is missing in the end");
        expect(client.read(newKey(PLAIN)).isEmpty(), "an unwritten key has a value");
        pass(5_000);
        expect(
                owners().stream()
                        .noneMatch(owner -> owner.disk().incompletePartitions().isDamaged(partition)),
                "the partition stays lost");
    }

    private void destroyCopies(List<SimNode> owners) {
        // Only a node that keeps its disk can tell that the cluster is not new.
        boolean hasWitness = cluster.nodes().size() > owners.size();
        if (hasWitness && dice.chance(0.5)) {
            destroyMachines(owners);
            return;
        }
        if (hasWitness && dice.chance(0.4)) {
            owners.forEach(this::wipe);
            return;
        }
        for (SimNode owner : owners) {
            if (owner != owners.getFirst() && dice.chance(0.3)) {
                wipe(owner);
            } else {
                owner.quarantineCorruptPartition(partition, RareCase.CORRUPT_RECORD_READ);
            }
        }
    }

    /** One of several may only lose its disk. Changes that are committed one at a time wait for the later ones. */
    private void destroyMachines(List<SimNode> owners) {
        int wiped = owners.size() > 1 && dice.chance(0.25) ? 1 : 0;
        List<SimNode> dead = owners.subList(wiped, owners.size());
        dead.forEach(cluster.pool()::destroy);
        owners.subList(0, wiped).forEach(this::wipe);
        List<ClusterCommand.Stage> stages =
                dead.stream().map(this::replacementOrRemoval).toList();
        pass(10_000);
        boolean isOneAtATime = dice.chance(0.4);
        for (ClusterCommand.Stage stage : stages) {
            administer(stage);
            pass(1_000);
            if (isOneAtATime || stage.equals(stages.getLast())) {
                administer(new ClusterCommand.Commit(Objects.requireNonNull(
                                administer(new ClusterCommand.Plan()).plan())
                        .id()));
                pass(1_000);
            }
        }
        for (int i = 0; i < 60 && !areDeadMembersGone(); i++) {
            pass(1_000);
        }
        if (!areDeadMembersGone()) {
            throw new DrivenCluster.Unanswered("the dead members stay in the ring");
        }
    }

    private ClusterCommand.Stage replacementOrRemoval(SimNode dead) {
        if (cluster.nodes().size() >= cluster.scenario().replicas() && dice.chance(0.6)) {
            return Operator.stage(StagedChange.Kind.REMOVE, dead.id());
        }
        SimNode successor = cluster.pool().addLike(dead.claim());
        successor.start();
        return Operator.replace(dead.id(), successor.id());
    }

    private ClusterCommandOutcome administer(ClusterCommand command) {
        return client.ask(
                (node, answer) -> node.administer(command, answer),
                outcome -> outcome.refusal().isEmpty());
    }

    private boolean areDeadMembersGone() {
        return cluster.serving().stream()
                .allMatch(node -> Collections.disjoint(
                        node.topology().members(), cluster.pool().destroyed()));
    }

    private void wipe(SimNode node) {
        node.wipeDisk();
        node.start();
    }

    private void workWhileLost() {
        Key later = newKey(PLAIN);
        client.put(put(later, "later"));
        client.put(command(newKey(PLAIN), Content.delete()));
        for (int i = 0; i < 3; i++) {
            disturb();
            probe();
            client.settle();
            pass(5_000);
        }
        probe();
        expect(
                !(client.tryToBackUp() instanceof SimBackup backup && backup.isComplete()),
                "a backup is complete without the lost keys");
        expect(client.read(later).equals("later"), "a write after the loss is missing");
    }

    private void disturb() {
        List<SimNode> owners = owners();
        if (dice.chance(0.4) && cluster.pool().hasRoom()) {
            new FaultInjector(cluster).ringChanges().growTo(cluster.nodes().size() + 1, dice);
        } else if (owners.size() > 1 && dice.chance(0.5)) {
            wipe(owners.getFirst());
        } else {
            client.crashOne();
        }
    }

    private void recover(List<Message.KeyState> backup) {
        for (boolean isCheck : List.of(false, true)) {
            for (Message.KeyState state : backup) {
                RestoreOutcome outcome = client.restore(new RestoreOptions(PurgeFence.NONE, false, isCheck), state);
                expect(outcome.isRestored(), "the backup is rejected: " + outcome.detail());
            }
            client.settle();
        }
        owners().getFirst().disk().incompletePartitions().acceptLoss(partition);
    }

    private void probe() {
        for (int i = 0; i < PROBES; i++) {
            RequestOptions options = dice.pick(List.of(RequestOptions.DEFAULT, RequestOptions.STRICT));
            probeRead(new GetCommand(value, options));
            probeRead(new GetCommand(name, RequestOptions.STRICT));
            ListCommand listing = new ListCommand.Keys(partition, KeyRange.all(PLAIN), 100, false, options);
            if (this.<ListOutcome>askOnce((node, answer) -> node.list(listing, answer))
                    instanceof ListOutcome.Keys page) {
                expect(
                        page.entries().stream().anyMatch(entry -> entry.name().equals(value.fullName())),
                        "a listing omits a lost key");
            }
            BackupReply backup = askOnce((node, answer) -> node.backUp(partition, BackupSection.STATES, null, answer));
            // A joining owner's replica does not count for the settled ring.
            expect(
                    backup.status() != ReplicaStatus.OK
                            || backup.condition() == ReplicaCondition.RECEIVING
                            || backup.page().keyStates().stream()
                                    .anyMatch(state -> state.key().equals(value)),
                    "a backup omits a lost key");
            PutCommand claim = put(name, "taken").withMode(Preconditions.replacing(null));
            PutOutcome claimed = askOnce((node, answer) -> node.put(claim, answer));
            expect(!(claimed instanceof PutOutcome.Written), "a name is given out twice");
            pass(dice.below(1_000));
        }
    }

    private void probeRead(GetCommand get) {
        boolean areOwnersUp = cluster.nodes().stream()
                .allMatch(node -> node.isUp()
                        && owners().stream()
                                .allMatch(owner -> node.process().view().isReadable(owner.id())));
        GetOutcome outcome = askOnce((node, answer) -> node.get(get, answer));
        // A sloppy read may miss any write while owners are down.
        if (outcome instanceof GetOutcome.Read read
                && (areOwnersUp || get.options().strict())) {
            expect(!read.visible().values().isEmpty(), "a lost key is read as absent: " + get.key());
        }
    }

    private <T> T askOnce(BiConsumer<NodeProcess, Consumer<T>> request) {
        return client.ask(request, answer -> true);
    }

    /** Returns the partition's owners in a random order. */
    private List<SimNode> owners() {
        List<SimNode> owners = new ArrayList<>(cluster.rings().settled().owners(partition).stream()
                .map(cluster::node)
                .toList());
        dice.shuffle(owners);
        return owners;
    }

    private Key newKey(String bucket) {
        return Stream.generate(() -> Key.of(bucket, "k" + ++keys))
                .filter(key -> cluster.partitionOf(key) == partition)
                .findFirst()
                .orElseThrow();
    }

    private PutCommand put(Key key, String text) {
        return command(key, Content.value(Bytes.utf8(text), "text/plain"));
    }

    private PutCommand command(Key key, Content content) {
        return new PutCommand(
                key,
                CausalContext.EMPTY,
                0,
                content.withIdempotencyKey(Bytes.utf8("w" + ++writes)),
                RequestOptions.DEFAULT);
    }

    private void expect(boolean holds, String finding) {
        if (!holds) {
            findings.add(finding);
        }
    }
}
