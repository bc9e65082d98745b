package dev.gramme.sim.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.catalogue.AbsentMembers;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.network.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Injects {@link Fault#MISS_NEW_BUCKETS}. A plain bucket becomes strong with a history, a strong one gets a history,
 * and a plain one gets a stream of keys, by the same steps as in the REST API. Clients use them on either side of a
 * network partition, and again when it has healed but the member that was cut off has not heard the news.
 */
public final class MissedBuckets {

    private static final int KEYS = 18;
    /** Lost messages can make a second member seem absent. */
    private static final int MAX_TRIES = 10;

    private static final RequestOptions BRIEF = RequestOptions.DEFAULT.withTimeoutMillis(1_000);

    private final SimCluster cluster;
    private final Randomness dice;
    private final MissedBucketsKeepPromises checker;
    private final List<SimNode> nodes;
    private int writes;

    private MissedBuckets(SimCluster cluster) {
        this.cluster = cluster;
        this.dice = cluster.random().fork("missed buckets");
        this.checker = new MissedBucketsKeepPromises(cluster);
        this.nodes = new ArrayList<>(cluster.nodes());
        dice.shuffle(nodes);
    }

    /** Runs the cluster through the fault, if the scenario has it. */
    public static Optional<MissedBucketsKeepPromises> run(SimCluster cluster) {
        if (!cluster.scenario().has(Fault.MISS_NEW_BUCKETS)) {
            return Optional.empty();
        }
        MissedBuckets fault = new MissedBuckets(cluster);
        fault.cutOffTwo();
        fault.writeBeforeHistory();
        fault.cutOffOne();
        return Optional.of(fault.checker);
    }

    private void cutOffTwo() {
        NetworkPartition split = cutOff(2);
        if (tryToSetBuckets()) {
            useDefaultQuorums();
        }
        reconnect(split);
        pass(2_000);
    }

    /** Afterwards the member that will be cut off leads some keys. */
    private void writeBeforeHistory() {
        set(Bucket.LATE_HISTORY, ConflictPolicy.STRONG, null);
        pass(1_000);
        for (int i = 0; i < KEYS; i++) {
            informed().put(nextPut(key(Bucket.LATE_HISTORY, i), BRIEF), outcome -> {});
        }
        pass(1_000);
    }

    private void cutOffOne() {
        NetworkPartition split = cutOff(1);
        if (IntStream.range(0, MAX_TRIES).noneMatch(attempt -> tryToSetBuckets())) {
            checker.add("the buckets can't be set while one member is cut off");
        }
        pass(ChangeStream.LEASE_MILLIS);
        IntStream.range(0, KEYS).forEach(i -> checker.streamBegan(key(Bucket.LATE_HISTORY, i)));
        for (int i = 0; i < KEYS; i++) {
            writeAlone(key(Bucket.LATE_PLAIN, i));
            writeAlone(key(Bucket.LATE_STRONG, i));
            writeAlone(key(Bucket.LATE_STRONG, dice.below(KEYS)));
            if (i % 3 == 0) {
                writeAgreed(i);
            }
        }
        useDefaultQuorums();
        if (dice.chance(0.5)) {
            cluster.disturbed();
            nodes.getFirst().crash();
            nodes.getFirst().start();
            pass(100);
        }
        absent().withholdBuckets(() -> {
            reconnect(split);
            for (int i = 1; i < KEYS; i += 3) {
                pass(dice.between(0, 500));
                writeAlone(key(Bucket.LATE_STRONG, i));
                writeAgreed(i);
            }
            for (int i = 0; i < KEYS; i++) {
                absent().put(nextPut(key(Bucket.LATE_HISTORY, i), BRIEF), outcome -> {});
            }
            useDefaultQuorums();
        });
        cluster.disturbed();
    }

    private boolean tryToSetBuckets() {
        if (!areEnoughInformed()) {
            return false;
        }
        set(Bucket.LATE_STRONG, ConflictPolicy.STRONG, new ChangeStream(true, 1, 0));
        set(Bucket.LATE_HISTORY, ConflictPolicy.STRONG, new ChangeStream(true, 1, 0));
        set(Bucket.LATE_PLAIN, ConflictPolicy.SIBLINGS, new ChangeStream(false, 1, 0));
        return areEnoughInformed();
    }

    private void set(String bucket, ConflictPolicy policy, @Nullable ChangeStream stream) {
        BucketProperties properties = BucketProperties.builder(bucket).policy(policy).hasRecords(true).stream(stream)
                .build();
        informed().post(new ControlEvent.SetBucket(1, properties));
    }

    private boolean areEnoughInformed() {
        List<KeyComparison> answers = new ArrayList<>();
        informed().compareWithAll(answers::add);
        while (answers.isEmpty()) {
            pass(10);
        }
        AbsentMembers absent =
                new AbsentMembers(answers.getFirst().others(), informed().view());
        BucketProperties before =
                BucketProperties.defaults(Bucket.LATE_STRONG, cluster.scenario().replicas());
        return absent.rejectionOfStrong(before).isEmpty()
                && absent.rejectionOfStream(before).isEmpty();
    }

    private void writeAlone(Key key) {
        absent().put(nextPut(key, BRIEF.withW(1)), outcome -> {
            if (outcome instanceof PutOutcome.Written written) {
                checker.writtenAlone(key, written.dot());
            }
        });
    }

    private void writeAgreed(int number) {
        Key key = key(Bucket.LATE_STRONG, number);
        informed().put(nextPut(key, BRIEF).withMode(Preconditions.NONE), outcome -> {
            if (outcome instanceof PutOutcome.Written written) {
                checker.agreed(key, written.dot());
            }
        });
    }

    private void useDefaultQuorums() {
        for (int i = 0; i < KEYS; i += 3) {
            Key key = key(Bucket.LATE_STRONG, i);
            absent().get(new GetCommand(key, BRIEF), checker::answeredUninformed);
            absent().put(nextPut(key(Bucket.LATE_STRONG, KEYS + i), BRIEF), checker::answeredUninformed);
        }
        pass(1_500);
    }

    private PutCommand nextPut(Key key, RequestOptions options) {
        Bytes value = Bytes.utf8("late " + ++writes);
        return new PutCommand(
                key, CausalContext.EMPTY, 0, Content.value(value, "text/plain").withIdempotencyKey(value), options);
    }

    private Key key(String bucket, int number) {
        return cluster.key(bucket, "k", number);
    }

    private NodeProcess absent() {
        return Objects.requireNonNull(nodes.getFirst().process());
    }

    private NodeProcess informed() {
        return Objects.requireNonNull(nodes.getLast().process());
    }

    private NetworkPartition cutOff(int members) {
        NetworkPartition split = new NetworkPartition(
                new TreeSet<>(nodes.stream().limit(members).map(SimNode::id).toList()), /* oneWay= */ false);
        cluster.disturbed();
        cluster.network().split(split);
        return split;
    }

    private void reconnect(NetworkPartition split) {
        cluster.disturbed();
        cluster.network().reconnect(split);
    }

    private void pass(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }
}
