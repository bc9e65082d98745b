package dev.gramme.sim.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.FaultInjector;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The upkeep keeps reading a table's strong key, of whose three owners one is dead and one has lost its replica. */
class LostMajorityTest {
    private final SimCluster cluster = SimCluster.ofThree(new Randomness(1), Tampering.NONE);
    private final Key key = Key.of(Catalogue.AGREEMENTS, TableBuckets.prefix("writable"));
    private final int partition = cluster.partitionOf(key);

    /** The first owner has proposed last, so it raises its accepted ballot. The second raises only its promise. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void the_survivors_have_converged_once_they_differ_only_in_ballots(int intactOwner) {
        cluster.nodes().forEach(SimNode::start);
        pass(6);
        List<SimNode> owners = cluster.rings().settled().owners(partition).stream()
                .map(cluster::node)
                .toList();
        SimNode intact = owners.get(intactOwner);
        SimNode rebuilding = owners.get(1 - intactOwner);
        new RecreatedTables(cluster, new NamesReachLiveTables(cluster)).create(intact.process(), "writable", () -> {});
        pass(2);
        cluster.pool().destroy(owners.getLast());
        cluster.serving()
                .forEach(process -> new SlowUpkeep(
                        cluster,
                        process,
                        cluster.random().fork("upkeep"),
                        new TreeMap<>(),
                        (item, listedMillis) -> {}));
        rebuilding.quarantineCorruptPartition(partition, RareCase.CORRUPT_RECORD_READ);
        pass(1);

        List<String> findings =
                new ClusterConverges(cluster, new FaultInjector(cluster).ringChanges()).awaitSurvivors();

        assertThat(findings).isEmpty();
        assertThat(stateAt(rebuilding).register()).isNotEqualTo(stateAt(intact).register());
        assertThat(rebuilding.disk().incompletePartitions().isIncomplete(partition))
                .isTrue();
        assertThat(stateAt(rebuilding).values())
                .hasSize(1)
                .isEqualTo(stateAt(intact).values());
    }

    private VersionSet stateAt(SimNode node) {
        return node.disk().visible().partition(partition).getOrDefault(key, VersionSet.EMPTY);
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
