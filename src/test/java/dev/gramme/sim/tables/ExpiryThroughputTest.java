package dev.gramme.sim.tables;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.sim.clients.strong.ItemClient;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The expiry of a table is not bound by the latency of single requests. All times are simulated. */
@Tag("slow")
class ExpiryThroughputTest {
    private static final int ITEMS = 1_500;

    private final SimCluster cluster = SimCluster.forScript(Tampering.NONE);
    private final AtomicInteger removed = new AtomicInteger();

    @Test
    void many_items_expire_within_seconds_although_each_removal_is_slow() {
        cluster.nodes().forEach(SimNode::start);
        advance(5_000);
        fillTable(cluster.nodes().getFirst());

        cluster.serving()
                .forEach(process -> new SlowUpkeep(
                        cluster,
                        process,
                        cluster.random().fork("upkeep"),
                        new TreeMap<>(),
                        (key, listedMillis) -> removed.incrementAndGet()));
        advance(4_000);

        assertThat(removed).hasValue(ITEMS);
    }

    private void fillTable(SimNode node) {
        ObjectNode definition =
                (ObjectNode) StoredItems.parse(Bytes.utf8(SessionTables.DEFINITION.formatted("strong", false)));
        Table table = Table.of(definition.put(Table.TIME_TO_LIVE, TableLife.EXPIRY));
        long wallMillis = node.now().wallMillis();
        String bucket = TableBuckets.next("strong", false, node.buckets(), wallMillis);
        new TablesOfProcess(cluster, node.process())
                .change("strong", "create", present -> TableBuckets.properties(bucket, table, true, 3), outcome -> {});
        advance(2_000);
        ItemWrite put = ItemWrites.of(
                table,
                "PUT",
                "",
                ItemWrite.Returned.NONE,
                Map.of(TableLife.EXPIRY, new Value.Decimal(BigDecimal.valueOf(wallMillis / 1_000))));
        for (int i = 0; i < ITEMS; i++) {
            ItemClient.writeOnce(
                    node.process(), new ItemCall(Key.of(bucket, "s" + i), put, Bytes.utf8("write"), false), () -> {});
            advance(1);
        }
        advance(1_000);
    }

    private void advance(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }
}
