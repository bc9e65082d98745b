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
 * The effects in the test of one state machine. The test overrides the effects that it expects; any other one fails it.
 */
public interface PartialEffects extends Effects {
    private static UnsupportedOperationException unexpected(String effect) {
        return new UnsupportedOperationException("this test expects no " + effect);
    }

    @Override
    default void send(NodeId to, Message message, long deadlineNanos) {
        send(to, message);
    }

    @Override
    default void send(NodeId to, Message message) {
        throw unexpected("message " + message);
    }

    @Override
    default WriteId persist(List<Mutation> mutations) {
        throw unexpected("mutations " + mutations);
    }

    @Override
    default void await(WriteId writeId, WriteWaiter waiter) {
        throw unexpected("waiter for write " + writeId);
    }

    @Override
    default void count(MetricEvent metricEvent) {
        throw unexpected("event " + metricEvent);
    }

    @Override
    default void versionAltered(Key key) {
        throw unexpected("altered version of " + key);
    }

    @Override
    default long nextId(RequestOrigin origin) {
        throw unexpected("request");
    }

    @Override
    default void putDone(long request, PutOutcome outcome) {
        throw unexpected("answer " + outcome);
    }

    @Override
    default void getDone(long request, GetOutcome outcome) {
        throw unexpected("answer " + outcome);
    }

    @Override
    default void listDone(long request, ListOutcome outcome) {
        throw unexpected("answer " + outcome);
    }

    @Override
    default void transferProgressed(Proposal.Id proposal, int partition, long bytes) {
        throw unexpected("transfer of partition " + partition);
    }

    @Override
    default void transferRefused(Proposal.Id proposal, int partition, NodeId source, ReplicaStatus why) {
        throw unexpected("refused transfer of partition " + partition);
    }

    @Override
    default void partitionReceived(Proposal.Id proposal, int partition, long keys, long bytes) {
        throw unexpected("finished transfer of partition " + partition);
    }

    @Override
    default void requestIndexCheck() {
        throw unexpected("request for an index check");
    }

    @Override
    default void indexRebuilt(String bucket, Index index, LoopPartitions passed) {
        throw unexpected("report of a rebuilt index");
    }

    @Override
    default void dropFenced(String bucket, long time, List<Integer> partitions) {
        throw unexpected("report of a drop");
    }

    @Override
    default void deletedItemsFound(String bucket) {
        throw unexpected("report of a deleted table's items");
    }

    @Override
    default void unknownIndexFound(String bucket, long createdTime) {
        throw unexpected("report of an unknown index");
    }

    @Override
    default void exchangeEnded(ExchangeReport exchangeReport, int left) {
        throw unexpected("exchange " + exchangeReport);
    }

    @Override
    default void purgeRoundEnded(PurgeReport purgeReport) {
        throw unexpected("purge round " + purgeReport);
    }

    @Override
    default DiskReads reads() {
        return new ImmediateReads();
    }
}
