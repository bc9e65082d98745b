package dev.gramme.protocol.dataplane;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.core.WriteWaiters;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the {@link DataEffect}s of a data plane while it handles one event. The plane does no I/O: its components
 * call the methods of {@link Effects} to send, write or answer, and each call only adds to a list. The plane
 * {@linkplain #take takes} that list at the end of the event, for the runtime to carry out.
 *
 * <p>This class also issues the ids of requests to other nodes, and of writes to the log.
 */
public final class PlaneEffects implements Effects {
    /** One shared effect for each metric, so that counting allocates nothing. */
    private static final DataEffect.Observed[] SINGLE = Arrays.stream(MetricEvent.values())
            .map(each -> new DataEffect.Observed(each, 1))
            .toArray(DataEffect.Observed[]::new);

    private final WriteWaiters waiters;
    private final DiskReads reads;
    private final int loop;
    private final RequestIds ids;
    private long lastWrite;
    private final List<DataEffect> effects = new ArrayList<>();

    PlaneEffects(int loop, RequestIds ids, WriteWaiters waiters, DiskReads reads) {
        this.reads = reads;
        this.waiters = waiters;
        this.loop = loop;
        this.ids = ids;
    }

    /** Returns the effects since the last call. */
    List<DataEffect> take() {
        if (effects.isEmpty()) {
            return List.of();
        }
        List<DataEffect> taken = new ArrayList<>(effects);
        effects.clear();
        return taken;
    }

    int size() {
        return effects.size();
    }

    public void add(DataEffect effect) {
        effects.add(effect);
    }

    @Override
    public void send(NodeId to, Message message, long deadlineNanos) {
        effects.add(new DataEffect.Send(to, message, deadlineNanos));
    }

    @Override
    public WriteId persist(List<Mutation> mutations) {
        WriteId writeId = new WriteId(++lastWrite);
        effects.add(new DataEffect.Persist(writeId, mutations));
        return writeId;
    }

    @Override
    public void await(WriteId writeId, WriteWaiter waiter) {
        waiters.add(writeId, waiter);
    }

    @Override
    public DiskReads reads() {
        return reads;
    }

    @Override
    public void count(MetricEvent metricEvent) {
        effects.add(SINGLE[metricEvent.ordinal()]);
    }

    @Override
    public long nextId(RequestOrigin origin) {
        return ids.next(origin);
    }

    @Override
    public void putDone(long request, PutOutcome outcome) {
        effects.add(new DataEffect.Answer(request, outcome));
    }

    @Override
    public void getDone(long request, GetOutcome outcome) {
        effects.add(new DataEffect.Answer(request, outcome));
    }

    @Override
    public void listDone(long request, ListOutcome outcome) {
        effects.add(new DataEffect.Answer(request, outcome));
    }

    @Override
    public void exchangeEnded(ExchangeReport exchangeReport, int left) {
        effects.add(new DataEffect.ExchangeEnded(loop, exchangeReport, left));
    }

    @Override
    public void versionAltered(Key key) {
        effects.add(new DataEffect.VersionAltered(key));
    }

    @Override
    public void purgeRoundEnded(PurgeReport purgeReport) {
        effects.add(new DataEffect.PurgeRoundEnded(loop, purgeReport));
    }

    @Override
    public void transferProgressed(Proposal.Id proposal, int partition, long bytes) {
        effects.add(new DataEffect.TellControl(new ControlEvent.TransferProgressed(proposal, partition, bytes)));
    }

    @Override
    public void transferRefused(Proposal.Id proposal, int partition, NodeId source, ReplicaStatus why) {
        effects.add(new DataEffect.TellControl(new ControlEvent.TransferRefused(proposal, partition, source, why)));
    }

    @Override
    public void requestIndexCheck() {
        effects.add(new DataEffect.TellControl(new ControlEvent.CheckIndexes()));
    }

    @Override
    public void indexRebuilt(String bucket, Index index, LoopPartitions passed) {
        effects.add(new DataEffect.TellControl(new ControlEvent.IndexRebuilt(bucket, index, passed)));
    }

    @Override
    public void unknownIndexFound(String bucket, long createdTime) {
        effects.add(new DataEffect.TellControl(new ControlEvent.UnknownIndexFound(bucket, createdTime)));
    }

    @Override
    public void dropFenced(String bucket, long time, List<Integer> partitions) {
        effects.add(new DataEffect.TellControl(new ControlEvent.DropFenced(bucket, time, partitions)));
    }

    @Override
    public void deletedItemsFound(String bucket) {
        effects.add(new DataEffect.TellControl(new ControlEvent.DeletedItemsFound(bucket)));
    }

    @Override
    public void partitionReceived(Proposal.Id proposal, int partition, long keys, long bytes) {
        effects.add(new DataEffect.TellControl(new ControlEvent.PartitionReceived(proposal, partition, keys, bytes)));
    }
}
