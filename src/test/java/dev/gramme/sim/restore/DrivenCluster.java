package dev.gramme.sim.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.sim.backups.SimBackup;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A simulated cluster with one client, which waits for each answer and repeats requests that have failed. */
final class DrivenCluster {
    private static final int MAX_ATTEMPTS = 20;
    private static final int TIMEOUT_MILLIS = 6_000;

    final SimCluster cluster;
    private final Randomness dice;
    private final LongConsumer pass;

    /** @param pass lets so many milliseconds pass */
    DrivenCluster(Randomness dice, LongConsumer pass) {
        this(SimCluster.withoutPurges(dice), dice, pass);
    }

    DrivenCluster(SimCluster cluster, Randomness dice, LongConsumer pass) {
        this.cluster = cluster;
        this.dice = dice;
        this.pass = pass;
        cluster.nodes().forEach(SimNode::start);
    }

    void advance(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }

    /** Waits until all nodes are up, and all hints are delivered. */
    void settle() {
        for (int i = 0; i < 600 && !cluster.isFullyReplicated(); i++) {
            pass.accept(100);
        }
    }

    /** Crashes a node for a moment. It proposes with a new ballot afterwards. */
    void crashOne() {
        SimNode node = dice.pick(cluster.nodes());
        node.crash();
        cluster.timeline().after(dice.between(1, 100) * Timeline.MILLI, node::start);
    }

    SortedMap<String, BucketProperties> buckets() {
        return cluster.nodes().getFirst().buckets();
    }

    /** Sets the properties, and waits until all nodes have them. */
    void set(BucketProperties bucket) {
        settle();
        BucketProperties before = buckets().get(bucket.bucket());
        for (int i = 0; i < 100 && (buckets().get(bucket.bucket()) == before || !knowSameBuckets()); i++) {
            if (buckets().get(bucket.bucket()) == before) {
                cluster.nodes().getFirst().process().post(new ControlEvent.SetBucket(1, bucket));
            }
            pass.accept(100);
        }
    }

    private boolean knowSameBuckets() {
        return cluster.nodes().stream().allMatch(node -> node.buckets().equals(buckets()));
    }

    PutOutcome put(PutCommand command) {
        return ask(
                (process, answer) -> process.put(command, answer),
                outcome -> outcome instanceof PutOutcome.Written
                        || (outcome instanceof PutOutcome.Failed failed
                                && failed.failure().isSameEverywhere()));
    }

    void transact(Transaction transaction) {
        this.<Transaction.Outcome>ask(
                (process, answer) -> begin(process, transaction, answer), Transaction.Decided.class::isInstance);
    }

    void begin(NodeProcess process, Transaction transaction, Consumer<Transaction.Outcome> answer) {
        SimNode node = cluster.node(process.node());
        node.run(process, () -> process.transactions().run(transaction, Catalogue.of(node.buckets()), answer));
    }

    /** Returns the value of a key; empty if it has none. */
    String read(Key key) {
        GetOutcome outcome = ask(
                (process, answer) -> process.get(new GetCommand(key, RequestOptions.DEFAULT), answer),
                GetOutcome.Read.class::isInstance);
        Version value = ((GetOutcome.Read) outcome).visible().latestValue();
        return value == null ? "" : value.content().value().text();
    }

    /** Returns the states of a complete backup. */
    List<Message.KeyState> backUp() {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            settle();
            if (tryToBackUp() instanceof SimBackup backup && backup.isComplete()) {
                return backup.states();
            }
            pass.accept(200);
        }
        throw new Unanswered("no backup is complete");
    }

    /** Returns null if no member is working. */
    @Nullable
    SimBackup tryToBackUp() {
        SimBackup backup = cluster.backups().backUp(/* isOfOneNode= */ false);
        for (int i = 0; i < 3_000 && backup != null && !backup.isOver(); i++) {
            pass.accept(10);
        }
        return backup;
    }

    /** Returns the Merkle leaves of the owners that send them from an intact replica. */
    List<long[]> leaves(int partition) {
        List<BackupReply> replies = new ArrayList<>();
        List<NodeId> owners = cluster.rings().settled().owners(partition);
        for (NodeId owner : owners) {
            if (cluster.node(owner).process() instanceof NodeProcess process) {
                process.backUp(partition, BackupSection.LEAVES, null, replies::add);
            }
        }
        for (int i = 0; i < 100 && replies.size() < owners.size(); i++) {
            pass.accept(10);
        }
        return replies.stream()
                .filter(reply -> !reply.leaves().isEmpty() && reply.condition() == ReplicaCondition.INTACT)
                .map(reply -> reply.leaves().stream().mapToLong(Long::longValue).toArray())
                .toList();
    }

    /** Returns the outcome once the state is restored, or certainly missing. */
    RestoreOutcome restore(RestoreOptions options, Message.KeyState record) {
        return ask(
                (process, answer) ->
                        process.restore(cluster.partitionOf(record.key()), options, List.of(record), answer),
                outcome -> outcome.failure() == null || outcome.failure().isSameEverywhere());
    }

    <T> T ask(BiConsumer<NodeProcess, Consumer<T>> request, Predicate<T> isFinal) {
        List<T> answers = List.of();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            answers = new ArrayList<>();
            SimNode node = dice.pick(cluster.nodes());
            NodeProcess process = node.process();
            if (process != null) {
                request.accept(process, answers::add);
                for (int i = 0; i < TIMEOUT_MILLIS / 5 && answers.isEmpty() && node.process() == process; i++) {
                    pass.accept(5);
                }
            }
            if (!answers.isEmpty() && isFinal.test(answers.getFirst())) {
                return answers.getFirst();
            }
            pass.accept(200);
        }
        throw new Unanswered(answers.toString());
    }

    /** A request has failed again and again. */
    static final class Unanswered extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unanswered(String lastAnswer) {
            super("a request fails again and again: " + lastAnswer);
        }
    }
}
