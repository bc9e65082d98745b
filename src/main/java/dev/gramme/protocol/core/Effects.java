package dev.gramme.protocol.core;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;

/**
 * The only way in which a state machine acts on the world: it asks here for messages to be sent, {@linkplain Mutation
 * mutations} to be written, and clients to be answered. The effects are collected, and carried out after the event has
 * been handled: by the runtime in production, and by the simulator in tests.
 *
 * <p>In the methods that answer clients, {@code request} is the number under which the client's request came in. The
 * reports at the end tell the rest of the node about background work.
 */
public interface Effects {
    long NO_DEADLINE = Long.MAX_VALUE;

    /** Sends a message, which may be lost. */
    default void send(NodeId to, Message message) {
        send(to, message, NO_DEADLINE);
    }

    /** Sends a message that is of no use after its deadline. If it is still queued then, it is undeliverable. */
    void send(NodeId to, Message message, long deadlineNanos);

    /**
     * Makes the mutations visible at once, and durable soon. The log refuses nothing, so check for room first.
     *
     * @return the write id, under which the commit log will report that they are durable
     */
    WriteId persist(List<Mutation> mutations);

    /** Has {@code waiter} told when the write with this id is durable. Several may wait for one write. */
    void await(WriteId writeId, WriteWaiter waiter);

    DiskReads reads();

    void count(MetricEvent metricEvent);

    /**
     * Reports that two copies of one version of {@code key} differ, so one of them was altered by a fault. The node
     * warns the operator, because the owners will converge on one of the two, which may be the wrong one.
     */
    void versionAltered(Key key);

    /**
     * A new id for a request of {@code origin} to a peer. The reply goes there. No other loop, and no earlier boot of
     * this node, has used the id.
     */
    long nextId(RequestOrigin origin);

    /** Answers a client of this node. */
    void putDone(long request, PutOutcome outcome);

    /** Answers a client of this node. */
    void getDone(long request, GetOutcome outcome);

    /** Answers a client of this node. */
    void listDone(long request, ListOutcome outcome);

    /**
     * Reports that {@code bytes} more have arrived of a partition that this node gains by the ring change
     * {@code proposal}.
     */
    void transferProgressed(Proposal.Id proposal, int partition, long bytes);

    /**
     * Reports that {@code source} can't send the partition. It will be asked again.
     *
     * @param why its store can't be read, or the partition is incomplete there
     */
    void transferRefused(Proposal.Id proposal, int partition, NodeId source, ReplicaStatus why);

    /** Reports that this node has received the whole partition, and that it is durable. */
    void partitionReceived(Proposal.Id proposal, int partition, long keys, long bytes);

    /**
     * Reports the end of an anti-entropy exchange.
     *
     * @param left how many exchanges that an operator asked for have not ended yet
     */
    void exchangeEnded(ExchangeReport exchangeReport, int left);

    /**
     * Asks all members to check their indexes against the values. This is needed after a loss of data or a ring change,
     * either of which may have dropped index updates that were not delivered yet.
     */
    void requestIndexCheck();

    /** Reports entries of an index that the bucket's properties neither have nor show to be dropped. */
    void unknownIndexFound(String bucket, long createdTime);

    /** Reports the partitions in which the drop of a bucket, begun at {@code time}, has had its purge round. */
    void dropFenced(String bucket, long time, List<Integer> partitions);

    /** Reports that the bucket of a deleted table has received an item. */
    void deletedItemsFound(String bucket);

    /** Reports that the rebuild of an index has passed all partitions of this loop. */
    void indexRebuilt(String bucket, Index index, LoopPartitions passed);

    /** Reports the end of a purge round that this node has led. */
    void purgeRoundEnded(PurgeReport purgeReport);
}
