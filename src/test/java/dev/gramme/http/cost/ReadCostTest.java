package dev.gramme.http.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The cost of a read follows its answer, not the data or the cluster. With {@code -Dcost.print}, the test prints its
 * figures. {@code -Dcost.rows=Query} runs only the rows whose names contain that text.
 */
@Tag("slow")
class ReadCostTest {
    private static final int NODES = 3;
    private static final int VALUES = 25;
    private static final int GROWTH = 10;

    /** A node that owns nothing asks two owners, or one that asks another. */
    private static final Cost PER_LOOKUP = new Cost(4, 600, 6);

    private static final Cost PER_ITEM = new Cost(0, 800, 4);
    private static final Cost PER_NODE = new Cost(2, 120, 0);

    /** Two owners look into each of 64 partitions. */
    private static final Cost ALL_PARTITIONS = new Cost(0, 16, 1).times(2 * 64);

    private static final List<Read> READS = Stream.concat(RestReads.rows().stream(), TableReads.rows().stream())
            .filter(read -> read.name().contains(System.getProperty("cost.rows", "")))
            .toList();

    private static Map<Read, Cost> small;
    private static Map<Read, Cost> withMoreData;
    private static Map<Read, Cost> withMoreNodes;

    @BeforeAll
    static void measure() {
        try (MeteredCluster cluster = new MeteredCluster(NODES)) {
            create(cluster);
            small = fillAndMeasure(cluster, 0, VALUES);
            withMoreData = fillAndMeasure(cluster, VALUES, GROWTH * VALUES);
        }
        try (MeteredCluster cluster = new MeteredCluster(GROWTH * NODES)) {
            create(cluster);
            withMoreNodes = fillAndMeasure(cluster, 0, VALUES);
        }
    }

    @ParameterizedTest
    @MethodSource("reads")
    void a_read_costs_what_its_answer_allows(Read read) {
        if (System.getProperty("cost.print") != null) {
            System.out.printf(
                    "%s | %s | %s | %s%n", small.get(read), withMoreData.get(read), withMoreNodes.get(read), read);
        }
        assertWithin(read + " in a small cluster", small.get(read), allowance(read, NODES));
        assertWithin(read + " with ten times the data", withMoreData.get(read), allowance(read, NODES));
        assertWithin(read + " with ten times the nodes", withMoreNodes.get(read), allowance(read, GROWTH * NODES));
    }

    static List<Read> reads() {
        return READS;
    }

    private static Cost allowance(Read read, int nodes) {
        Cost ofAnswer = PER_LOOKUP.times(read.lookups()).plus(PER_ITEM.times(read.items()));
        return read.asksEveryNode() ? ofAnswer.plus(PER_NODE.times(nodes - 1)).plus(ALL_PARTITIONS) : ofAnswer;
    }

    private static void assertWithin(String what, Cost cost, Cost limit) {
        assertThat(cost.isWithin(limit))
                .withFailMessage("%s takes %s; the limit is %s", what, cost, limit)
                .isTrue();
    }

    private static void create(MeteredCluster cluster) {
        RestReads.create(cluster);
        TableReads.create(cluster);
        cluster.settle();
    }

    private static Map<Read, Cost> fillAndMeasure(MeteredCluster cluster, int from, int to) {
        for (int first = from; first < to; first += VALUES) {
            RestReads.fill(cluster, first, first + VALUES);
            TableReads.fill(cluster, first, first + VALUES);
        }
        cluster.settle();
        return READS.stream()
                .collect(Collectors.toMap(
                        read -> read, read -> cluster.measure(read, allowance(read, cluster.nodes()))));
    }
}
