package dev.gramme.protocol.replica;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.ListCodec;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers one {@link ListRequest.Survey}. It reads the partitions in batches, so that other reads get their turn.
 *
 * <p>Most of the partitions belong to other data loops, which may drop them or find damage at any moment. A partition
 * that was dropped or damaged would then look as if it had no keys. So it is left out unless it is intact and in the
 * same generation before and after its read, and no ring change takes it from this node.
 */
final class SurveyRead {
    private static final int BATCHES_AT_ONCE = 4;
    private static final Knob PARTITIONS_PER_BATCH = new Knob("partitions in a batch of a survey", 64, 1);

    /** Neither a batch nor the survey reads on once its pages have this size. */
    private static final int ENOUGH_BYTES = 256 << 10;

    private final NodeId self;
    private final ListRequest.Survey request;
    private final ReplicaStore store;
    private final IncompletePartitions incompletePartitions;
    private final BiConsumer<ListReply, EventContext> then;
    private final ArrayDeque<Integer> unread;
    private final SortedMap<Integer, ListReply.Page> pages = new TreeMap<>();
    private long bytes;
    private int batchesInFlight;

    /** True during {@link #start}, which a batch that is read at once calls again. */
    private boolean isStarting;

    SurveyRead(
            NodeId self,
            ListRequest.Survey request,
            ReplicaStore store,
            IncompletePartitions incompletePartitions,
            BiConsumer<ListReply, EventContext> then) {
        this.self = self;
        this.request = request;
        this.store = store;
        this.incompletePartitions = incompletePartitions;
        this.then = then;
        this.unread = new ArrayDeque<>(request.partitions());
    }

    void start(EventContext event) {
        if (isStarting) {
            return;
        }
        isStarting = true;
        while (batchesInFlight < BATCHES_AT_ONCE && bytes < ENOUGH_BYTES && !unread.isEmpty()) {
            startBatch(event);
        }
        isStarting = false;
        if (batchesInFlight == 0) {
            then.accept(new ListReply.Survey(request.id(), ReplicaStatus.OK, request.partition(), pages), event);
        }
    }

    private void startBatch(EventContext event) {
        // Estimating the sizes of buckets takes many reads, so such a batch has only one partition.
        int size = request.first() instanceof ListRequest.Buckets ? 1 : event.knob(PARTITIONS_PER_BATCH);
        List<Integer> batch = new ArrayList<>();
        while (batch.size() < size && !unread.isEmpty()) {
            int partition = unread.remove();
            if (mayAnswer(partition, event.cluster())) {
                batch.add(partition);
            }
        }
        if (batch.isEmpty()) {
            return;
        }
        batchesInFlight++;
        long wallMillis = event.now().wallMillis();
        // The read moves to another thread only if the partition that it names has a file, so name such a one.
        int onDisk = batch.stream().filter(store::hasFile).findFirst().orElse(batch.getFirst());
        event.out()
                .reads()
                .readPage(
                        onDisk,
                        ReadLane.LARGE,
                        () -> read(batch, wallMillis),
                        event,
                        (found, at) -> batchEnded(found.get(), at),
                        /* startOver= */ at -> batchEnded(new TreeMap<>(), at));
    }

    private void batchEnded(SortedMap<Integer, ListReply.Page> found, EventContext event) {
        batchesInFlight--;
        pages.putAll(found);
        bytes += found.values().stream().mapToInt(ListCodec::sizeHint).sum();
        start(event);
    }

    /**
     * Whether to read the partition; if not, the coordinator lists it separately. A strict listing names the ring whose
     * owners it counts, and 0 stands for any other. It needs all acknowledged writes, which a disk may lack until the
     * other members have confirmed that it was not rolled back.
     */
    private boolean mayAnswer(int partition, ClusterState cluster) {
        Topology topology = cluster.view().topology();
        long strictRing = request.first().ring();
        return partition < topology.settled().partitions()
                && topology.keeps(self, partition)
                && (strictRing == 0
                        || (cluster.view().isDiskChecked() && topology.mayAnswerFor(self, partition, strictRing)));
    }

    /** Runs on any thread. */
    private SortedMap<Integer, ListReply.Page> read(List<Integer> batch, long wallMillis) {
        SortedMap<Integer, ListReply.Page> found = new TreeMap<>();
        long foundBytes = 0;
        for (int partition : batch) {
            if (readIfIntact(partition, wallMillis) instanceof ListReply.Page page) {
                found.put(partition, page);
                foundBytes += ListCodec.sizeHint(page);
                if (foundBytes >= ENOUGH_BYTES || endsAmongDeletedKeys(page)) {
                    break;
                }
            }
        }
        return found;
    }

    /** Whether the page was cut short without finding a key. It has then used up the work allowed for one read. */
    private static boolean endsAmongDeletedKeys(ListReply.Page page) {
        return page instanceof ListReply.Keys keys
                && keys.page().keys().isEmpty()
                && keys.page().last() != null;
    }

    private ListReply.@Nullable Page readIfIntact(int partition, long wallMillis) {
        int generation = store.generation(partition);
        if (!isIntact(partition)) {
            return null;
        }
        try {
            ListReply.Page page = switch (request.first()) {
                case ListRequest.Keys keys ->
                    new ListReply.Keys(
                            /* id= */ 0,
                            ReplicaStatus.OK,
                            store.list(partition, keys.range(), keys.maxKeys(), /* withStates= */ false, wallMillis),
                            PurgeFence.NONE);
                case ListRequest.Buckets buckets ->
                    new ListReply.Buckets(/* id= */ 0, ReplicaStatus.OK, store.buckets(partition, buckets.after()));
            };
            return isIntact(partition) && store.generation(partition) == generation ? page : null;
        } catch (UnreadableException reportedByTheStore) {
            return null;
        }
    }

    private boolean isIntact(int partition) {
        return incompletePartitions.statusOf(partition) == ReplicaStatus.OK;
    }
}
