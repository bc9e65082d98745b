package dev.gramme.it.torture;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Namespaces;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.torture.history.Circumstances;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Everything that the faults of a campaign act on, and the random numbers that decide where and for how long. */
record Stage(
        Path directory,
        TestCluster cluster,
        Namespaces network,
        Disks disks,
        Probes probes,
        Circumstances circumstances,
        Random random) {
    static final int PARTITIONS = 32;

    /** Returns the members in random order. */
    List<TestNode> shuffledNodes() {
        List<TestNode> nodes = new ArrayList<>(cluster.nodes());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    TestNode anyNode() {
        return shuffledNodes().getFirst();
    }

    /** Lets the time pass for which a fault usually lasts: often long enough for the others to notice it. */
    void last() {
        pass(2_000, 10_000);
    }

    void pass(int leastMillis, int mostMillis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(leastMillis, mostMillis)));
    }

    /** Pauses a node for a moment, every other time, so that two faults meet. */
    void pauseSometimes(TestNode node) {
        if (random.nextBoolean()) {
            node.pause();
            pass(0, 3_000);
            node.resume();
        }
    }

    /** Waits until the cluster has all replicas again, so that the next fault may destroy one. */
    void awaitWhole() {
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
        Members.awaitNoHints(cluster);
    }
}
