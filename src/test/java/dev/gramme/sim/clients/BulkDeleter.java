package dev.gramme.sim.clients;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.deletion.BackgroundDelete;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.deletion.DeleteAnswer;
import dev.gramme.protocol.deletion.DeletionSettings;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Workload;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client that begins background deletes, one after the other, and asks any node how far they have got. */
public final class BulkDeleter {
    /** All times are shorter than in production, because a simulation is. */
    private static final DeletionSettings SETTINGS = new DeletionSettings(3, 1_500, 200, 300, 700, 2_500);

    private static final long TIMEOUT_NANOS = 5 * Timeline.SECOND;
    private static final long PAUSE_NANOS = Timeline.SECOND / 4;
    private static final int MAX_SECONDS_AFTER_FAULTS = 60;
    /** After this time another node has taken over what seems to be left behind. */
    private static final long REST_NANOS = 6 * Timeline.SECOND;

    /** Deletes in a run with another workload, which they must not disturb much. */
    private static final int FEW = 2;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final SortedMap<String, Write> writes = new TreeMap<>();
    private @Nullable BulkDeletion current;
    private final boolean hasOwnWorkload;
    private boolean finished;
    private boolean stopped;

    public BulkDeleter(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("bulk deleter");
        this.hasOwnWorkload = cluster.workload().equals(Workload.BULK_DELETED);
    }

    /** Starts the background deletes of a process. */
    public BackgroundDeletes startOn(SimNode node, NodeProcess process, BackgroundBudget budget) {
        LocalClient client = cluster.tampering().deletes(new DeletingClient(node, process, writes));
        BackgroundDeletes deletes = new BackgroundDeletes(node.id(), cluster.partitions(), SETTINGS, client, budget);
        deletes.start();
        return deletes;
    }

    public void begin() {
        timeline.after(random.exponential((hasOwnWorkload ? 1 : 4) * Timeline.SECOND), () -> {
            int begun = cluster.history().bulkDeletions().size();
            if (!finished && (hasOwnWorkload || begun < FEW)) {
                String bucket = random.chance(0.6) ? Bucket.SIBLINGS : Bucket.LAST_WRITE_WINS;
                Bytes prefix = Bytes.utf8(
                        random.pick(hasOwnWorkload ? List.of("", "cold", "cold1", "hot") : List.of("cold1", "cold2")));
                int replicas = cluster.scenario().replicas();
                int r = replicas - cluster.bucketQuorum() + 1;
                KeyRange range = cluster.scenario().has(Feature.RECORDS) && random.chance(0.5)
                        ? Lister.someRecords(bucket, random, false)
                        : Lister.keys(bucket, prefix, cluster);
                BulkDeletion bulk = new BulkDeletion("d" + begun, range, r, timeline.nowNanos());
                cluster.history().add(bulk);
                current = bulk;
                begin(bulk);
            }
        });
    }

    private void begin(BulkDeletion bulk) {
        ask((deletes, done) -> deletes.begin(bulk.id(), bulk.range(), done), answer -> {
            if (answer instanceof DeleteAnswer.Found) {
                bulk.begun(timeline.nowNanos());
                follow(bulk);
            } else {
                timeline.after(PAUSE_NANOS, () -> begin(bulk));
            }
        });
    }

    private void follow(BulkDeletion bulk) {
        boolean cancels = random.chance(hasOwnWorkload ? 0.02 : 0.2);
        ask(
                (deletes, done) -> {
                    if (cancels) {
                        deletes.cancel(bulk.id(), done);
                    } else {
                        deletes.find(bulk.id(), done);
                    }
                },
                answer -> {
                    if (answer instanceof DeleteAnswer.Found(BackgroundDelete delete) && delete.isOver()) {
                        if (delete.state() == BackgroundDelete.State.DONE) {
                            bulk.done();
                            cluster.reached(RareCase.BULK_DELETE_DONE);
                        } else {
                            bulk.cancelled(timeline.nowNanos());
                            cluster.reached(RareCase.BULK_DELETE_CANCELLED);
                        }
                        current = null;
                        begin();
                    } else if (finished
                            && answer instanceof DeleteAnswer.Unknown
                            && bulk.mayBeLost(cluster.history())) {
                        current = null;
                    } else {
                        timeline.after(PAUSE_NANOS, () -> follow(bulk));
                    }
                });
    }

    private void ask(
            BiConsumer<BackgroundDeletes, Consumer<DeleteAnswer>> request, Consumer<@Nullable DeleteAnswer> then) {
        List<NodeProcess> serving = cluster.serving();
        if (stopped) {
            return;
        }
        if (serving.isEmpty()) {
            timeline.after(PAUSE_NANOS, () -> then.accept(null));
            return;
        }
        NodeProcess process = random.pick(serving);
        new ReplyOrTimeout<>(timeline, TIMEOUT_NANOS, then)
                .run(reply ->
                        cluster.node(process.node()).run(process, () -> request.accept(process.bulkDeletes(), reply)));
    }

    /** Begins no other delete, and waits until the last one has ended. Returns it if it does not end. */
    public @Nullable BulkDeletion finish() {
        finished = true;
        List<BulkDeletion> all = cluster.history().bulkDeletions();
        all.forEach(bulk -> bulk.healed(timeline.nowNanos()));
        for (int i = 0; i < MAX_SECONDS_AFTER_FAULTS && current != null; i++) {
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
        }
        List<BulkDeletion> cancelled =
                all.stream().filter(BulkDeletion::isCancelled).toList();
        if (!cancelled.isEmpty()) {
            timeline.runUntil(timeline.nowNanos() + REST_NANOS);
            cancelled.forEach(this::showAtEnd);
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
        }
        stopped = true;
        return current;
    }

    private void showAtEnd(BulkDeletion bulk) {
        ask((deletes, done) -> deletes.find(bulk.id(), done), answer -> {
            if (answer instanceof DeleteAnswer.Found(BackgroundDelete delete)) {
                bulk.shownAtEnd(delete.state() == BackgroundDelete.State.CANCELLED);
            }
        });
    }

    /** Returns whether nodes do nothing more about background deletes. */
    boolean isStopped() {
        return stopped;
    }
}
