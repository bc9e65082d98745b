package dev.gramme.sim.clients;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Scenario;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The R and W that an operator has chosen for the plain buckets, with {@link Feature#BUCKET_QUORUMS}. Clients and
 * the history go on using numbers. A request leaves a number out if it is the bucket's, and names any other, so a node
 * that treats the two ways differently breaks the history's promises.
 */
public final class BucketQuorums {
    /** A bucket's R and W. */
    public record Choice(int r, int w) {}

    private final SimCluster cluster;
    private final Map<String, Choice> byBucket = new TreeMap<>();

    public BucketQuorums(SimCluster cluster) {
        this.cluster = cluster;
        Randomness dice = cluster.random().fork("bucket quorums");
        Scenario scenario = cluster.scenario();
        int n = scenario.replicas();
        if (!scenario.has(Feature.BUCKET_QUORUMS) || scenario.changesReplicas()) {
            return;
        }
        List<Choice> overlapping = List.of(new Choice(1, n), new Choice(1, n), new Choice(n, 1));
        byBucket.put(Bucket.CHOSEN, dice.pick(overlapping));
        // A listing asks enough owners to meet the bucket's W, so it would miss the writes that name a smaller one.
        if (Stream.of(Feature.LISTINGS, Feature.RECORDS, Feature.BACKGROUND_DELETES)
                .noneMatch(scenario::has)) {
            for (String bucket : List.of(Bucket.SIBLINGS, Bucket.LAST_WRITE_WINS)) {
                byBucket.put(bucket, dice.chance(0.25) ? new Choice(1, 1) : dice.pick(overlapping));
            }
        }
    }

    /** Returns null if the bucket has the usual quorums. */
    public @Nullable Choice of(String bucket) {
        return byBucket.get(bucket);
    }

    /** @param asked options in which 0 stands for {@link SimCluster#bucketQuorum} */
    RequestOptions sent(String bucket, RequestOptions asked) {
        if (!(of(bucket) instanceof Choice choice) || asked.quorum() == Quorum.LOCAL) {
            return asked;
        }
        int r = asked.r() == 0 ? cluster.bucketQuorum() : asked.r();
        int w = asked.w() == 0 ? cluster.bucketQuorum() : asked.w();
        // A node that has not heard of the choice yet, or has lost it with its disk, would take the default.
        boolean isKnown = cluster.nodes().stream().allMatch(node -> knows(node, bucket));
        return asked.withR(isKnown && r == choice.r ? 0 : r).withW(isKnown && w == choice.w ? 0 : w);
    }

    private static boolean knows(SimNode node, String bucket) {
        return node.buckets().containsKey(bucket);
    }
}
