package dev.gramme.sim.clients;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.sim.checks.history.BatchesAreStoredWhole;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A client that writes several records of one key together, as {@code POST /v1/batch} does. Half of its batches are
 * about records that other clients use too. The others write new records, once, which {@link BatchesAreStoredWhole}
 * looks at.
 */
public final class RecordBatcher {
    private static final int MAX_ATTEMPTS = 3;
    private static final int TIMEOUT_MILLIS = 1_000;

    private final SimCluster cluster;
    private final Randomness random;
    private final RecordedRequests requests;
    private final RequestOptions options;
    private int batches;
    private boolean finished;

    public RecordBatcher(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random().fork("record batcher");
        this.requests = new RecordedRequests(cluster, "batcher");
        this.options = RequestOptions.DEFAULT
                .withQuorum(random.chance(0.5) ? Quorum.STRICT : Quorum.SLOPPY)
                .withW(cluster.bucketQuorum())
                .withTimeoutMillis(TIMEOUT_MILLIS);
    }

    /** The next batch does not wait for this one, so that crashes often find one in progress. */
    public void begin() {
        long meanNanos = Timeline.SECOND / (cluster.workload().equals(Workload.RECORDS) ? 16 : 2);
        cluster.timeline().after(random.exponential(meanNanos), () -> {
            if (!finished) {
                boolean isNew = random.chance(0.5);
                send(newBatch(isNew), isNew ? 1 : MAX_ATTEMPTS);
                begin();
            }
        });
    }

    /** Begins no other batch from now on. */
    public void finish() {
        finished = true;
    }

    private List<Write> newBatch(boolean isNew) {
        String bucket = random.chance(0.5) ? Bucket.SIBLINGS : Bucket.LAST_WRITE_WINS;
        String key = isNew ? BatchesAreStoredWhole.PREFIX + ++batches : "cold" + (1 + random.below(2));
        SortedSet<Key> records = new TreeSet<>();
        for (int i = 2 + random.below(3); i > 0; i--) {
            records.add(cluster.record(
                    bucket,
                    key,
                    String.valueOf(isNew ? i : random.below(cluster.workload().coldKeys()))));
        }
        return records.stream()
                .map(record ->
                        cluster.history().write("batcher", record, !isNew && random.chance(0.1), CausalPast.NOTHING, 0))
                .toList();
    }

    private void send(List<Write> batch, int attempts) {
        if (cluster.serving().isEmpty()) {
            return;
        }
        NodeProcess process = random.pick(cluster.serving());
        SequencedMap<PutCommand, Consumer<PutOutcome>> puts = new LinkedHashMap<>();
        List<Boolean> acknowledged = new ArrayList<>();
        for (Write write : batch) {
            requests.send(
                    process, write, options, reply -> puts.put(requests.command(write, options), reply), outcome -> {
                        acknowledged.add(outcome instanceof PutOutcome.Written);
                        if (acknowledged.size() == batch.size()
                                && acknowledged.contains(false)
                                && attempts > 1
                                && !finished) {
                            send(batch, attempts - 1);
                        }
                    });
        }
        process.putTogether(puts);
    }
}
