package dev.gramme.protocol.table;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.core.background.ReclaimPace;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Runs the background work for DynamoDB tables at one node. It repeats three tasks independently of each other:
 *
 * <ul>
 *   <li>deleting expired items ({@link ExpiryScan});
 *   <li>removing the items of deleted tables ({@link DeletedTables});
 *   <li>finishing interrupted changes of tables ({@link TableAgreement}). A change is first written to a strong key,
 *       and then to the catalogue.
 * </ul>
 *
 * <p>Every node does the first for its own partitions. One node does the other two for the cluster. Not thread-safe.
 */
public final class TableUpkeep {
    public static final int DEFAULT_PAUSE_MILLIS = 5_000;

    /** A search that finds few expired items pauses this many times as long as it has worked. */
    private static final int REST_FACTOR = 20;

    /**
     * A search may be slow only because it waits for other nodes, so its pause is also limited to this much for each
     * page or item that it has read in vain.
     */
    private static final int MAX_REST_MILLIS_PER_READ = 5;

    private static final int COMPARED_AT_ONCE = 16;

    private final NodeId self;
    private final TableAgreement.Node node;
    private final Supplier<ClusterView> view;
    private final InternalClient client;
    private final DeletedTables deletedTables;
    private final ExpiringTables expiring = new ExpiringTables();
    private final long bootId;

    private long scans;
    private ReclaimPace pace = new ReclaimPace(DEFAULT_PAUSE_MILLIS);
    /** The last bucket that {@link #finishChanges} has compared; empty to begin with the first again. */
    private String comparedUpTo = "";

    /** @param deletes its callbacks must never run concurrently with those of {@code client} */
    public TableUpkeep(
            NodeId self,
            long bootId,
            TableAgreement.Node node,
            Supplier<ClusterView> view,
            LocalClient client,
            BackgroundDeletes deletes) {
        this.self = self;
        this.bootId = bootId;
        this.node = node;
        this.view = view;
        this.client = new InternalClient(client);
        this.deletedTables = new DeletedTables(node, deletes);
    }

    /** @param pauseMillis the usual time between two runs of a task */
    public void start(int pauseMillis) {
        pace = new ReclaimPace(pauseMillis);
        repeat(this::finishChanges, pauseMillis);
        repeat(this::emptyDeletedTables, pauseMillis);
        client.after(pauseMillis, this::repeatScans);
    }

    /** Runs each task once, in place of {@link #start}. */
    public void runOnce(Runnable done) {
        scan(reads -> finishChanges(() -> emptyDeletedTables(done)));
    }

    private void repeat(Consumer<Runnable> task, int pauseMillis) {
        client.after(pauseMillis, now -> task.accept(() -> repeat(task, pauseMillis)));
    }

    private void repeatScans(Now began) {
        scan(wastedReads -> client.after(0, ended -> {
            long restMillis = restMillis(TimeUnit.NANOSECONDS.toMillis(ended.nanos() - began.nanos()), wastedReads);
            client.after(Math.clamp(restMillis, pace.endPass(), Integer.MAX_VALUE), this::repeatScans);
        }));
    }

    static long restMillis(long tookMillis, long reads) {
        return Math.min(REST_FACTOR * tookMillis, MAX_REST_MILLIS_PER_READ * reads);
    }

    private void scan(LongConsumer done) {
        String id = self.name() + '/' + bootId + '/' + ++scans;
        new ExpiryScan(self, id, node, view, client, pace, done).start(expiring.in(node.catalogue()));
    }

    /**
     * Whether this node does the tasks for which one node is enough. They fall to partition 0's first writable owner,
     * or to one with a full disk if there is no other.
     */
    private boolean isFirst() {
        return self.equals(view.get().firstDeletingOwner(0));
    }

    private void emptyDeletedTables(Runnable done) {
        if (isFirst()) {
            deletedTables.empty(done);
        } else {
            done.run();
        }
    }

    /**
     * Compares a few tables with their strong keys. That finishes a change whose node stopped before it could tell the
     * others.
     */
    private void finishChanges(Runnable done) {
        // Only one node compares; the limit 0 gives the others nothing to do. tailMap includes its bound, so it gets
        // the lowest name above the last one.
        List<BucketProperties> next = node.catalogue()
                .tailMap(comparedUpTo + '\0')
                .list(Catalogue.Kind.USED, TableBuckets.PREFIX, isFirst() ? COMPARED_AT_ONCE : 0);
        comparedUpTo = next.size() < COMPARED_AT_ONCE ? "" : next.getLast().bucket();
        compare(next.stream().filter(bucket -> bucket.table() != null).iterator(), done);
    }

    private void compare(Iterator<BucketProperties> tables, Runnable done) {
        if (tables.hasNext()) {
            TableAgreement.refresh(node, client, tables.next().bucket(), outcome -> compare(tables, done));
        } else {
            done.run();
        }
    }
}
