package dev.gramme.protocol.node.admin;

import dev.gramme.model.document.DocumentState;
import dev.gramme.model.request.Failure;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.WriteWaiter;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.node.Effect;
import dev.gramme.protocol.node.Event;
import dev.gramme.protocol.node.PlaneEffects;
import dev.gramme.protocol.replica.BackupRestore;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.List;
import java.util.Set;

/**
 * Stores the records of a backup again. Each request is answered when everything that it wrote is durable, or can't be.
 * That includes states that it found written but not yet durable.
 */
public final class RestoreOperation {
    /** One request that waits for the disk. */
    private static final class Restore implements WriteWaiter {
        private final long request;
        /** Of the writes that have not ended. */
        private final Set<Long> tokens;

        private final PlaneEffects out;
        private boolean failed;

        Restore(long request, Set<Long> tokens, PlaneEffects out) {
            this.request = request;
            this.tokens = tokens;
            this.out = out;
        }

        @Override
        public void writeEnded(long token, ReplicaStatus status, EventContext event) {
            tokens.remove(token);
            if (failed) {
                return;
            }
            if (status != ReplicaStatus.OK) {
                failed = true;
                boolean full = status == ReplicaStatus.STORAGE_FULL;
                refuse(
                        request,
                        full ? Failure.STORAGE_FULL : Failure.STORAGE_BROKEN,
                        full ? "the disk of this node is full" : "the disk of this node failed",
                        out);
            } else if (tokens.isEmpty()) {
                out.add(new Effect.RestoreDone(request, RestoreOutcome.KEPT));
            }
        }
    }

    private final Replica replica;
    private final BackupRestore backupRestore;

    public RestoreOperation(Replica replica) {
        this.replica = replica;
        this.backupRestore = replica.backupRestore();
    }

    public void restore(Event.Restore event, EventContext context, PlaneEffects out) {
        if (!replica.isWritable()) {
            refuse(event.request(), Failure.STORAGE_FULL, "the disk of this node takes no writes now", out);
            return;
        }
        // A background delete that ran during the backup must not go on, and delete what is restored.
        List<Message.KeyState> records = event.records().stream()
                .filter(each -> !each.key().equals(BackgroundDeletes.RECORDS))
                // Indexes follow from the values.
                .filter(each -> !Entries.isHidden(each.key().bucket()))
                .toList();
        String objection = Admission.objectionToLists(context.cluster());
        if (!objection.isEmpty() && records.stream().anyMatch(each -> DocumentState.hasLists(each.state()))) {
            refuse(event.request(), Failure.UNAVAILABLE, "the backup has appended elements, and " + objection, out);
            return;
        }
        if (backupRestore.isWaitingForFences(records, context.cluster())) {
            refuse(
                    event.request(),
                    Failure.UNAVAILABLE,
                    "this node does not know yet which tombstones were purged",
                    out);
            return;
        }
        int outdated = backupRestore.firstOutdatedPartition(records, event.fence(), context.cluster());
        if (outdated >= 0) {
            String detail = "tombstones of partition " + outdated
                    + " were purged since these records were read, or are about to be: the records may hold deleted"
                    + " values";
            out.count(MetricEvent.OUTDATED_REFUSED);
            out.add(new Effect.RestoreDone(event.request(), new RestoreOutcome(null, true, detail)));
            return;
        }
        Set<Long> tokens;
        try {
            tokens = backupRestore.restore(records, event.fence(), context.cluster(), context.now(), out);
        } catch (StoreBrokenException e) {
            refuse(event.request(), Failure.STORAGE_BROKEN, "a store of this node can't be read", out);
            return;
        }
        if (tokens.isEmpty()) {
            out.add(new Effect.RestoreDone(event.request(), RestoreOutcome.KEPT));
            return;
        }
        Restore restore = new Restore(event.request(), tokens, out);
        tokens.forEach(token -> out.await(token, restore));
    }

    public static void refuse(long request, Failure failure, String detail, PlaneEffects out) {
        out.add(new Effect.RestoreDone(request, new RestoreOutcome(failure, detail)));
    }
}
