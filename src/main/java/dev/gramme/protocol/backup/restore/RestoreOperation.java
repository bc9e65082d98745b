package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.BackupRestore;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores one page of a backup, or verifies it ({@link RestoreOptions#isCheck}).
 *
 * <p>Most states are merged ({@link BackupRestore}), and are restored when they are durable at this node. A key of a
 * strong bucket goes to its proposer, like a client's write, and is restored when its owners have agreed.
 *
 * <p>Other keys are read before they are merged, and left as they are if they have {@link ReusedDots}. The reads are
 * not needed for keys that are new to all owners ({@link AbsenceCheck}).
 *
 * <p>A backup is refused if its fence is older than a purge here, because it could bring deleted values back.
 */
public final class RestoreOperation {
    /** The most keys whose writes or reads are in flight, so that clients' requests find room. */
    private static final int MAX_IN_FLIGHT = 128;

    /** No further key is begun while the states in flight have this size. */
    private static final int MAX_BYTES_IN_FLIGHT = 1 << 20;

    /**
     * A write ends once the present states of its keys have this size, because the merged ones are as large. The index
     * entries that they may have count too.
     */
    private static final Knob MAX_MERGED_BYTES = new Knob("states that a restore merges at once", 4 << 20, 1);

    /** The keys of a page that spans more partitions are read one by one, which takes hardly more messages. */
    private static final Knob MAX_ABSENCE_CHECKS = new Knob("absence checks of a restored page", 8, 0);

    /**
     * An owner that was down may lack the restored keys, so a bucket's R of 1 is too few. The quorum is not strict,
     * because the owners of a new cluster stay incomplete while one of them is down.
     */
    private static final RequestOptions READS = RequestOptions.DEFAULT.withR(RequestOptions.MAJORITY);

    /** One request. It is answered when all its parts have ended, or at the first failure. */
    private static final class Page {
        final RestoreOptions options;
        final Consumer<RestoreOutcome> client;
        final List<KeptValue> kept = new ArrayList<>();
        /** The states that are still to merge, once no key is {@link #unread}. */
        final SortedMap<Key, Message.KeyState> merged = new TreeMap<>();

        /** The sizes of the present states, which may be far larger than those in the backup. */
        final Map<Key, Integer> presentBytes = new HashMap<>();

        final ReadWindow window = new ReadWindow();

        /** The writes of the last merge that have not ended. */
        int writes;

        /**
         * The keys that must still be read, or found absent, before the merge. Starts at 1, as {@link #openParts} does.
         */
        int unread = 1;
        /** Starts at 1 for the request itself, so that it is not answered before all its parts have begun. */
        int openParts = 1;

        boolean isAnswered;

        Page(RestoreOptions options, Consumer<RestoreOutcome> client) {
            this.options = options;
            this.client = client;
        }

        void partEnded(RestoreOutcome outcome) {
            kept.addAll(outcome.kept());
            if (!isAnswered && (--openParts == 0 || !outcome.isRestored())) {
                isAnswered = true;
                client.accept(outcome.isRestored() ? RestoreOutcome.restored(kept) : outcome);
            }
        }
    }

    private enum Step {
        READ_BEFORE_MERGE,
        PROPOSE,
        READ_BACK
    }

    private record Waiting(Page page, Message.KeyState keyState, Step step) {}

    private final Replica replica;
    private final BackupRestore backupRestore;
    private final Coordinator coordinator;
    private final AbsenceCheck absenceCheck;
    private final int maxInFlight;
    /** Bounded by the limit on the memory for request bodies. */
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    private final Queue<Page> readyToMerge = new ArrayDeque<>();
    private int inFlight;
    private long bytesInFlight;

    /** @param maxRequests the coordinator's limit. A page that exceeded it would be refused on every attempt */
    public RestoreOperation(Replica replica, Coordinator coordinator, AbsenceCheck absenceCheck, int maxRequests) {
        this.maxInFlight = Math.clamp(maxRequests / 2, 1, MAX_IN_FLIGHT);
        this.replica = replica;
        this.backupRestore = replica.backupRestore();
        this.coordinator = coordinator;
        this.absenceCheck = absenceCheck;
    }

    public void restore(
            List<Message.KeyState> sent,
            RestoreOptions options,
            EventContext context,
            Consumer<RestoreOutcome> client) {
        List<Message.KeyState> keyStates = sent.stream()
                .filter(each -> BackupContents.isOfClient(each.key()))
                .toList();
        Page page = new Page(options, client);
        if (page.options.isCheck()) {
            keyStates.stream().filter(RestoreOperation::isWritten).forEach(each -> enqueue(page, each, Step.READ_BACK));
            page.partEnded(RestoreOutcome.RESTORED);
        } else {
            RestoreOutcome refusal = refusal(keyStates, page.options.fence(), context);
            if (refusal == null) {
                storeTransactions(page, sent, context);
                store(page, keyStates, context);
            } else {
                page.partEnded(refusal);
            }
        }
        tick(context);
    }

    /** Returns why the page can't be stored now; null if it can. */
    private @Nullable RestoreOutcome refusal(List<Message.KeyState> keyStates, PurgeFence fence, EventContext context) {
        ClusterState cluster = context.cluster();
        if (!replica.isWritable()) {
            return new RestoreOutcome(Failure.STORAGE_FULL, "the disk of this node takes no writes now");
        }
        for (Message.KeyState each : keyStates) {
            // The restore makes the bucket strong first, but this node may not have heard of that yet. It would merge
            // the state like a plain one, past the key's consensus. So the client must try again.
            if (each.state().register() != null && cluster.policy(each.key()) != ConflictPolicy.STRONG) {
                String detail = "the bucket " + each.key().bucket() + " is strong in the backup, but not at this node";
                return new RestoreOutcome(Failure.UNAVAILABLE, detail);
            }
            if (cluster.view().version().allowsPreviousRelease() && DocumentState.hasCurrentForm(each.state())) {
                return new RestoreOutcome(
                        Failure.CHANGE_REFUSED,
                        "the backup has documents that 0.9 can't read: run gramme cluster raise-version first");
            }
        }
        if (backupRestore.isWaitingForFences(keyStates, cluster)) {
            return new RestoreOutcome(Failure.UNAVAILABLE, "this node does not know yet which tombstones were purged");
        }
        int outdated = backupRestore.firstOutdatedPartition(keyStates, fence, cluster);
        if (outdated < 0) {
            return null;
        }
        context.out().count(MetricEvent.OUTDATED_REFUSED);
        String detail = "tombstones of partition " + outdated
                + " were purged since these records were read, or are about to be: the records may hold deleted values";
        return new RestoreOutcome(/* failure= */ null, /* outdated= */ true, detail);
    }

    private void store(Page page, List<Message.KeyState> keyStates, EventContext context) {
        ClusterState cluster = context.cluster();
        SortedMap<Integer, List<Message.KeyState>> unread = new TreeMap<>();
        for (Message.KeyState each : keyStates) {
            if (cluster.policy(each.key()) != ConflictPolicy.STRONG) {
                page.unread++;
                unread.computeIfAbsent(cluster.partitionOf(each.key()), first -> new ArrayList<>())
                        .add(each);
            } else if (isWritten(each)) {
                enqueue(page, each, Step.PROPOSE);
            }
        }
        unread.forEach((partition, states) -> {
            if (unread.size() > context.knob(MAX_ABSENCE_CHECKS)) {
                readUnlessAbsent(page, states, /* areAbsent= */ false);
            } else {
                List<Key> keys = states.stream().map(Message.KeyState::key).toList();
                absenceCheck.ask(partition, keys, context, areAbsent -> readUnlessAbsent(page, states, areAbsent));
            }
        });
        readEnded(page);
    }

    private void readUnlessAbsent(Page page, List<Message.KeyState> keyStates, boolean areAbsent) {
        for (Message.KeyState each : keyStates) {
            if (areAbsent) {
                page.merged.put(each.key(), each);
                readEnded(page);
            } else {
                enqueue(page, each, Step.READ_BEFORE_MERGE);
            }
        }
    }

    private void readEnded(Page page) {
        if (--page.unread == 0) {
            readyToMerge.add(page);
        }
    }

    private RestoreOutcome compare(Page page, Message.KeyState keyState, GetOutcome outcome) {
        // If the owners have lost the key's data, the read fails although the restore is the remedy. Such a key counts
        // as empty, and any other failure fails the page.
        if (outcome instanceof GetOutcome.Failed failed && failed.failure() != Failure.DATA_LOST) {
            return new RestoreOutcome(failed.failure(), keyState.key() + ": " + failed.detail());
        }
        if (outcome instanceof GetOutcome.Read read && !read.isConfirmed()) {
            return RestoreCheck.unconfirmed(keyState.key());
        }
        VersionSet present = outcome instanceof GetOutcome.Read read ? read.replicaState() : VersionSet.EMPTY;
        if (!ReusedDots.areIn(present, keyState.state())) {
            page.merged.put(keyState.key(), keyState);
            page.presentBytes.put(keyState.key(), StateCodec.sizeHint(present));
        }
        readEnded(page);
        return RestoreOutcome.RESTORED;
    }

    /** Begins the next writes of a page, each as one of its open parts. RESTORED means only that they have begun. */
    private RestoreOutcome merge(Page page, EventContext context) {
        List<Message.KeyState> merged = new ArrayList<>();
        for (long bytes = 0; bytes < context.knob(MAX_MERGED_BYTES) && !page.merged.isEmpty(); ) {
            merged.add(page.merged.pollFirstEntry().getValue());
            Key key = merged.getLast().key();
            Indexes indexes = context.cluster().bucket(key.bucket()).indexes();
            bytes += page.presentBytes.getOrDefault(key, 0) + Indexes.ENTRY_BYTES * indexes.mostOverArrays();
        }
        // A purge may have begun during the reads, and the merge could then bring deleted values back. So check the
        // page again.
        if (refusal(merged, page.options.fence(), context) instanceof RestoreOutcome refusal) {
            return refusal;
        }
        Set<WriteId> writeIds;
        try {
            writeIds = backupRestore.restore(
                    merged, page.options.fence(), context.cluster(), context.now(), context.out());
        } catch (StoreBrokenException e) {
            return new RestoreOutcome(Failure.STORAGE_BROKEN, "a store of this node can't be read");
        }
        page.openParts += writeIds.size();
        page.writes = writeIds.size();
        writeIds.forEach(writeId -> context.out().await(writeId, (ended, at) -> {
            page.writes--;
            mergeRest(page);
            page.partEnded(RestoreOutcome.RESTORED);
        }));
        mergeRest(page);
        return RestoreOutcome.RESTORED;
    }

    private void mergeRest(Page page) {
        if (page.writes == 0 && !page.merged.isEmpty()) {
            page.openParts++;
            readyToMerge.add(page);
        }
    }

    /** Queues the transaction statuses, if a client's retry may still ask for them. */
    private void storeTransactions(Page page, List<Message.KeyState> keyStates, EventContext context) {

        keyStates.stream()
                .filter(each ->
                        BackedUpTransactions.answersRetries(each, context.now().confirmedMillis()))
                .forEach(each -> enqueue(page, each, Step.PROPOSE));
    }

    /**
     * Whether a client has ever written the key. Consensus on a strong key stores its promises even if there is no
     * value, under a placeholder version that is not worth restoring.
     */
    private static boolean isWritten(Message.KeyState keyState) {
        return keyState.state().siblings().stream()
                .anyMatch(version -> !version.dot().equals(Register.NEVER_WRITTEN));
    }

    private void enqueue(Page page, Message.KeyState keyState, Step step) {
        page.openParts++;
        waiting.add(new Waiting(page, keyState, step));
    }

    /** Whether keys wait for a {@link #tick}. */
    public boolean isBusy() {
        return !waiting.isEmpty() || !readyToMerge.isEmpty();
    }

    /**
     * Begins the next writes and reads. Their answers do not begin further ones, because an answer may be handled on a
     * thread that must not wait for the disk.
     */
    public void tick(EventContext context) {
        for (int room = maxInFlight - inFlight; room > 0 && mayBeginNext(); ) {
            Waiting next = waiting.remove();
            if (!next.page.isAnswered) {
                room--;
                begin(next.page, next.keyState, next.step, context);
            }
        }
        if (readyToMerge.poll() instanceof Page page && !page.isAnswered) {
            page.partEnded(merge(page, context));
        }
    }

    private boolean mayBeginNext() {
        return waiting.peek() instanceof Waiting next
                && bytesInFlight < MAX_BYTES_IN_FLIGHT
                && (next.step == Step.PROPOSE || inFlight < next.page.window.size(maxInFlight));
    }

    private void begin(Page page, Message.KeyState keyState, Step step, EventContext context) {
        Key key = keyState.key();
        PurgeFence fence = context.cluster()
                .purgeFences()
                .fenceOfRestored(context.cluster().partitionOf(key), page.options.fence());
        // The key keeps its own pre-consensus history, so that of the backup is left out.
        Action.Restore restore = new Action.Restore(
                Register.withoutPreConsensusHistory(keyState.state()),
                // A transaction status is no value that a client could have deleted. HIGHEST passes every purge.
                BackupContents.isOfClient(key) ? fence : PurgeFence.HIGHEST,
                page.options.isForeign());
        int sizeBytes = StateCodec.sizeHint(keyState.state());
        Consumer<RestoreOutcome> ended = outcome -> {
            inFlight--;
            bytesInFlight -= sizeBytes;
            page.partEnded(outcome);
        };
        inFlight++;
        bytesInFlight += sizeBytes;
        if (step != Step.PROPOSE) {
            coordinator.get(
                    read -> {
                        page.window.ended(
                                read instanceof GetOutcome.Read found ? StateCodec.sizeHint(found.replicaState()) : 0);
                        ended.accept(
                                step == Step.READ_BACK
                                        ? RestoreCheck.judge(keyState, restore, read, context)
                                        : compare(page, keyState, read));
                    },
                    new GetCommand(key, READS),
                    context);
        } else {
            // Preconditions.NONE makes this a write to a strong key without conditions. The proposer applies the
            // action, which keeps the present version if that is later than the backup's.
            coordinator.put(
                    written -> ended.accept(outcomeOf(key, written)),
                    new PutCommand(key, CausalContext.EMPTY, /* seenTime= */ 0, restore, RequestOptions.DEFAULT)
                            .withMode(Preconditions.NONE),
                    context);
        }
    }

    private static RestoreOutcome outcomeOf(Key key, PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written -> RestoreOutcome.RESTORED;
            case PutOutcome.Failed failed -> new RestoreOutcome(failed.failure(), key + ": " + failed.detail());
            case PutOutcome.Indeterminate open -> new RestoreOutcome(Failure.UNAVAILABLE, key + ": " + open.detail());
        };
    }
}
