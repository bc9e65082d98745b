package dev.gramme.sim.tables;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.deletion.DeletionSettings;
import dev.gramme.protocol.table.TableUpkeep;
import dev.gramme.sim.clients.DeletingClient;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Write;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Runs the production upkeep in a process. It hears late of changes to tables, and holds some writes back, so that
 * clients get in between. Faults of the network do that too, but too rarely.
 */
final class SlowUpkeep extends TablesOfProcess {
    private static final int PAUSE_MILLIS = 500;
    private static final DeletionSettings DELETES = new DeletionSettings(8, 1_500, 200, 300, 700, 2_500);

    /** The buckets whose writes the history must know. The upkeep may take over a delete that a client began. */
    private static final List<String> RECORDED =
            List.of(BackgroundDeletes.STATUSES.bucket(), Bucket.SIBLINGS, Bucket.LAST_WRITE_WINS);

    private final Randomness random;
    private final LocalClient recorded;
    private final ObjLongConsumer<Key> beforeRemoval;

    private Catalogue known = Catalogue.EMPTY;
    private boolean isStopped;
    /** A search judges items by the time of its last listing, and the clock may go back before it removes them. */
    private long latestListingMillis;

    /**
     * @param writes of background deletes outside tables, which the history judges like all plain writes
     * @param beforeRemoval is told of each item that is about to be removed, and of the latest time at which this
     *     upkeep has listed items
     */
    SlowUpkeep(
            SimCluster cluster,
            NodeProcess process,
            Randomness random,
            SortedMap<String, Write> writes,
            ObjLongConsumer<Key> beforeRemoval) {
        super(cluster, process);
        this.random = random;
        this.beforeRemoval = beforeRemoval;
        this.recorded = new DeletingClient(cluster.node(process.node()), process, writes);
        LocalClient client = cluster.tampering().upkeep(this);
        BackgroundBudget budget = new BackgroundController(BackgroundPace.UNLIMITED).of(BackgroundWork.DELETES);
        BackgroundDeletes deletes =
                new BackgroundDeletes(process.node(), cluster.partitions(), DELETES, client, budget);
        deletes.start();
        new TableUpkeep(process.node(), random.next(), this, process::view, client, deletes).start(PAUSE_MILLIS);
        hearNowAndThen();
    }

    /** Lets the cluster become quiet. */
    void stop() {
        isStopped = true;
    }

    private void hearNowAndThen() {
        known = super.catalogue();
        after(random.below(3_000), now -> hearNowAndThen());
    }

    @Override
    public Catalogue catalogue() {
        return known;
    }

    @Override
    public void learn(List<BucketProperties> buckets, Runnable then) {
        super.learn(buckets, () -> {
            known = super.catalogue();
            then.run();
        });
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        super.list(command, (outcome, now) -> {
            latestListingMillis = Math.max(latestListingMillis, now.wallMillis());
            then.accept(outcome, now);
        });
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        if (RECORDED.contains(command.key().bucket())) {
            recorded.put(command, then);
        } else {
            beforeRemoval.accept(command.key(), latestListingMillis);
            after(random.below(random.chance(0.1) ? 400 : 10), now -> super.put(command, then));
        }
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        if (!isStopped) {
            // Exact timers would keep the deletes in step, so that with tiny queues they refuse each other forever.
            super.after(millis + random.below(1 + millis / 4), now -> {
                // A timer from before the stop could begin a delete during the final reads.
                if (!isStopped) {
                    then.accept(now);
                }
            });
        }
    }
}
