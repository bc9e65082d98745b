package dev.gramme.sim.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OnlyDueItemsVanishTest {
    private final SimCluster cluster = SimCluster.ofThree(new Randomness(1), Tampering.NONE);
    private final OnlyDueItemsVanish checker = new OnlyDueItemsVanish(cluster, List.of());

    @Test
    void an_item_is_not_settled_while_a_node_outside_the_ring_has_a_version_that_the_owners_lack() {
        cluster.nodes().forEach(SimNode::start);
        pass(6);
        SimNode member = cluster.nodes().getFirst();
        new RecreatedTables(cluster, new NamesReachLiveTables(cluster)).create(member.process(), "writable", () -> {});
        pass(2);
        ItemRequest put = ItemRequest.at(cluster, member.process(), "writable", "ann");
        put.write(ItemWrites.of(put.table, "PUT", "", ItemWrite.Returned.NONE, Map.of()), "put", () -> {});
        pass(1);
        VersionSet item = cluster.mergedState(put.key);
        Key onlyOutside = Key.of(put.key.bucket(), "bob");

        cluster.pool()
                .add(new Randomness(2))
                .disk()
                .append(List.of(stored(put.key, item), stored(onlyOutside, item)), () -> {}, () -> {});

        assertThat(checker.isSettled(put.key)).isTrue();
        assertThat(checker.isSettled(onlyOutside)).isFalse();
    }

    private Mutation stored(Key key, VersionSet state) {
        return new Mutation.SetState(cluster.partitionOf(key), key, state);
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}
