package dev.gramme.runtime.loops;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.clock.ClusterTime;
import dev.gramme.protocol.controlplane.ActorReuse;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.SiteStatus;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.runtime.metrics.OperatorReports;
import dev.gramme.runtime.traffic.NodeTraffic;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The services that the loops need from the node around them. The control plane publishes membership, bucket properties
 * and access keys here for all other threads.
 *
 * <p>Any loop may call these methods, and none of them blocks.
 */
public interface LoopEnvironment {
    TransactionLoop transactions();

    /** The total size of the large messages in the queues of all data loops, which share one limit. */
    AtomicLong waitingBytes();

    /** The counts for {@code gramme top}. */
    NodeTraffic traffic();

    DiskReaders readers();

    /** The present time, as the members' clocks correct it. */
    Now now();

    void publishTime(ClusterTime published);

    /** Sends messages to other nodes. */
    Bridge bridge();

    /** Runs something short on the event loop that carries the messages between nodes. */
    void runOnEventLoop(Runnable work);

    /** Writes the topology to the disk. A {@link ControlEvent.TopologyPersisted} follows. */
    void persistTopology(ControlEffect.PersistTopology keep);

    /** Hands a new view to all data loops. */
    void publishView(ClusterView published);

    /** Shows the latest view in the metrics and the log. Call this on the control loop. */
    void updateMembers(ClusterSnapshot cluster);

    /** Runs {@code task} once the topology, buckets and access keys published so far have been written to the disk. */
    void afterWrites(Runnable task);

    void publishBuckets(ControlEffect.PublishBuckets published);

    /** Checks requests by these keys from now on, and writes them to the disk. */
    void publishAccessKeys(AccessKeyTable published);

    /** Passes an event from a data loop to the control plane. The event is never lost. */
    void notifyControl(ControlEvent event);

    /** The approximate size of all keys and values that this node stores. */
    long storedBytes();

    /** How often the commit log has been fsynced. */
    long logFsyncs();

    /** Writes on another thread. {@link ControlEvent.EpochsSaved} follows. */
    void saveEpochs(ControlEffect.SaveEpochs write);

    /** Writes on another thread. */
    void saveAttempt(ControlEffect.SaveAttempt write);

    /** See {@link ControlEffect.SettleActor}. */
    void settleActor(ActorReuse actorReuse);

    /** Brings {@link #sites} and the throttle up to date. Call this on the control loop. */
    void publishSnapshot(ClusterSnapshot cluster, long nowNanos);

    /** The status of each site; empty if the cluster is a single site. */
    List<SiteStatus> sites();

    /** Adds to the metric that counts this event. */
    void observed(MetricEvent metricEvent, long amount);

    /**
     * Stops the node.
     *
     * @param reason one sentence for operators
     */
    void stop(String reason, @Nullable Throwable cause);

    /**
     * Returns a handler that stops the node if this work fails. Timers may still fire after the node has closed, and
     * find its parts gone; that is no error.
     */
    Consumer<Throwable> stopOnFailureOf(String work);

    /** The view that the control plane published last. */
    ClusterView view();

    /** The properties of all buckets that have their own, by name. */
    Catalogue buckets();

    /** Collects the results of repairs and tombstone purges. */
    OperatorReports reports();
}
