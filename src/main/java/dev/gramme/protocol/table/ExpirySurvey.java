package dev.gramme.protocol.table;

import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListCommand.ExpiringTable;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.protocol.core.client.InternalClient;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * The first step of an {@link ExpiryScan}: finds out which tables may have expired items in which partitions. It asks
 * each partition about many tables at once, because a request for each table in each partition would delay expiry by
 * minutes in a cluster with a thousand tables. A partition that can't be read is left to the next scan.
 */
final class ExpirySurvey {
    private static final int TABLES_PER_REQUEST = 256;
    private static final int REQUESTS_AT_ONCE = 2;

    /** Searching so many tables within one request costs about as much as reading an item. */
    private static final int SEARCHES_PER_READ = 32;

    /**
     * @param partitions by bucket, those in which the table may have expired items
     * @param reads the cost of the survey, as a number of items read
     */
    record Result(SortedMap<String, List<Integer>> partitions, long reads) {}

    private final InternalClient client;
    private final Iterator<ListCommand.DueTables> requests;
    private final Consumer<Result> then;
    private final SortedMap<String, List<Integer>> due = new TreeMap<>();
    private long reads;
    private int inFlight;

    /** @param tables in the order of their buckets */
    ExpirySurvey(
            InternalClient client,
            List<Integer> partitions,
            List<ExpiringTable> tables,
            long dueMillis,
            Consumer<Result> then) {
        List<List<ExpiringTable>> groups = tables.stream()
                .gather(Gatherers.windowFixed(TABLES_PER_REQUEST))
                .toList();
        this.client = client;
        this.requests = partitions.stream()
                .flatMap(partition ->
                        groups.stream().map(group -> new ListCommand.DueTables(partition, group, dueMillis)))
                .iterator();
        this.then = then;
    }

    void proceed() {
        while (inFlight < REQUESTS_AT_ONCE && requests.hasNext()) {
            ListCommand.DueTables request = requests.next();
            inFlight++;
            client.list(request, (outcome, now) -> answered(request.partition(), outcome));
        }
        if (inFlight == 0) {
            then.accept(new Result(due, reads));
        }
    }

    private void answered(int partition, ListOutcome outcome) {
        if (outcome instanceof ListOutcome.DueTables(List<String> buckets, int searches)) {
            reads += 1 + searches / SEARCHES_PER_READ;
            buckets.forEach(bucket ->
                    due.computeIfAbsent(bucket, first -> new ArrayList<>()).add(partition));
        }
        inFlight--;
        proceed();
    }
}
