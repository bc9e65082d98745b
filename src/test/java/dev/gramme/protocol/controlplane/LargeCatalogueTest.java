package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.message.Message;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cost of a change follows the change, and not the size of the catalogue. */
@Tag("slow")
class LargeCatalogueTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final TableDefinition DEFINITION = new TableDefinition("d".repeat(600), false);

    private final ControlCluster cluster = new ControlCluster(3, 1);
    private int tables;

    /** @param allocatedBytes stands for the work, which a clock can't measure on a busy machine */
    private record Cost(long sentBytes, long allocatedBytes) {}

    /** All have the same name, as in a test suite that creates its table again and again. */
    private BucketProperties nextTable() {
        String bucket = TableBuckets.prefix("orders") + String.format("%06ds", ++tables);
        return BucketProperties.builder(bucket)
                .policy(ConflictPolicy.STRONG)
                .quorums(2, 2)
                .time(tables)
                .build()
                .with(DEFINITION);
    }

    private void load(int used, int deleted) {
        List<BucketProperties> all = IntStream.range(0, used + deleted)
                .mapToObj(i -> i < deleted
                        ? nextTable().retired()
                        : BucketProperties.defaults("other" + i, 3)
                                .with(DEFINITION)
                                .at(1))
                .toList();
        Process first = cluster.at(1);
        first.plane.handle(new ControlEvent.LearnBuckets(1, all), cluster.now());
        first.handle(new ControlEvent.LearnBuckets(1, List.of(nextTable().retired())));
    }

    private Cost createAndDelete(int count) {
        cluster.running().forEach(process -> process.effects.clear());
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < count; i++) {
            Process at = cluster.at(1 + i % 2);
            Catalogue known = Catalogue.of(at.published);
            assertThat(TableBuckets.inUse(TableBuckets.prefix("orders"), known)).isEmpty();
            assertThat(known.containsKey(TableBuckets.next("orders", false, known, 0)))
                    .isFalse();
            BucketProperties table = nextTable();
            at.handle(new ControlEvent.DraftBucket(1, table));
            at.handle(new ControlEvent.LearnBuckets(1, List.of(table)));
            at.handle(new ControlEvent.LearnBuckets(1, List.of(table.retired().at(table.time() + 1))));
            cluster.run(50);
        }
        return new Cost(sentBytes(), THREADS.getCurrentThreadAllocatedBytes() - allocated);
    }

    private List<Integer> exchanges() {
        return cluster.running().stream()
                .flatMap(process -> process.effects.stream())
                .filter(effect -> effect instanceof ControlEffect.Send send && send.message() instanceof Message.Sync)
                .map(effect -> MessageCodec.sizeHint(((ControlEffect.Send) effect).message()))
                .toList();
    }

    private long sentBytes() {
        return exchanges().stream().mapToLong(Integer::longValue).sum();
    }

    private void assertAllEqual() {
        cluster.running()
                .forEach(process -> assertThat(process.published.equals(cluster.at(1).published))
                        .isTrue());
    }

    @Test
    void after_10_000_tables_and_100_000_deleted_ones_a_change_costs_about_as_much_as_the_first() {
        cluster.start(1);
        cluster.start(2);
        cluster.run(1_000);
        Cost first = createAndDelete(100);

        cluster.running().forEach(process -> process.effects.clear());
        load(10_000, 100_000);
        cluster.run(5_000);
        assertAllEqual();
        assertThat(cluster.at(2).published.size()).isGreaterThan(109_000);
        assertThat(exchanges()).as("pages").allMatch(bytes -> bytes < 600_000);
        Cost last = createAndDelete(100);

        assertThat(last.sentBytes()).isLessThan(2 * first.sentBytes());
        assertThat(last.allocatedBytes()).isLessThan(2 * first.allocatedBytes());
    }

    @Test
    void a_node_that_was_cut_off_gets_little_more_than_what_it_has_missed() {
        cluster.startAll();
        cluster.run(1_000);
        load(3_000, 3_000);
        cluster.run(3_000);
        cluster.isolate(3);
        createAndDelete(10);
        cluster.at(3).handle(new ControlEvent.SetBucket(1, BucketProperties.defaults("alone", 3)));
        cluster.running().forEach(process -> process.effects.clear());

        cluster.healLinks();
        cluster.run(3_000);

        assertAllEqual();
        assertThat(cluster.at(1).published.containsKey("alone")).isTrue();
        assertThat(sentBytes()).as("of a catalogue of 2 MB").isLessThan(400_000);
    }

    @Test
    void a_node_that_has_missed_a_change_catches_up_while_other_changes_go_on() {
        cluster.startAll();
        cluster.run(1_000);
        load(1_000, 0);
        cluster.run(3_000);
        cluster.isolate(3);
        cluster.at(1).handle(new ControlEvent.SetBucket(1, BucketProperties.defaults("missed", 3)));
        cluster.run(50);
        cluster.healLinks();

        createAndDelete(40);

        assertThat(cluster.at(3).published.containsKey("missed")).isTrue();
    }

    @Test
    void a_restarted_member_fetches_the_buckets_that_it_has_missed_before_its_view_is_current() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.kill(3);
        load(10_000, 0);
        cluster.run(2_000);

        Process returned = cluster.restart(3);
        for (int millis = 0; millis < 2_000 && !returned.plane.view().isCurrent(); millis++) {
            cluster.run(1);
        }

        assertThat(returned.plane.view().isCurrent()).isTrue();
        assertAllEqual();
    }
}
