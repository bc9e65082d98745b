package dev.gramme.protocol.damage;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.PolledPage;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.WitnessRequest;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells another owner whether this node's replica of a partition is complete and readable. Errors that nobody has run
 * into yet count too, so it reads all states before it says yes. That takes a while, and the other owner keeps asking.
 */
public final class ReplicaWitness {
    /** A scan that nobody has asked about for this long is abandoned, or its result forgotten. */
    private static final long KEEP_MILLIS = 5_000;

    private static final Knob PAGE_BYTES = new Knob("page that a witness reads", 256 << 10, 256);

    private static final class Scan {
        final int partition;
        final PolledPage<ReplicaStore.Page> page = new PolledPage<>(BackgroundWork.EXCHANGES);

        @Nullable
        Key after;

        ReplicaStatus result = ReplicaStatus.STILL_SCANNING;
        long expiryNanos;

        Scan(int partition) {
            this.partition = partition;
        }

        boolean isRunning() {
            return result == ReplicaStatus.STILL_SCANNING;
        }
    }

    private final NodeId self;
    private final ReplicaStore store;
    private final IncompletePartitions incomplete;
    private final BackgroundBudget budget;

    /** By partition, in the order in which they run. */
    private final Map<Integer, Scan> scans = new LinkedHashMap<>();

    public ReplicaWitness(NodeId self, ReplicaStore store, IncompletePartitions incomplete, BackgroundBudget budget) {
        this.self = self;
        this.store = store;
        this.incomplete = incomplete;
        this.budget = budget;
    }

    public void handle(NodeId from, WitnessRequest request, EventContext event) {
        // Until the other members have confirmed that this node's disk was not rolled back to a snapshot, a replica
        // that looks complete may lack writes.
        ReplicaStatus status = event.cluster().view().isDiskChecked()
                ? knownStatus(request, event.cluster().view().topology().settled())
                : ReplicaStatus.INCOMPLETE;
        if (status == ReplicaStatus.OK) {
            Scan scan = scans.computeIfAbsent(request.partition(), Scan::new);
            scan.expiryNanos = event.nanosIn(KEEP_MILLIS);
            status = scan.result;
        }
        // The answer is no. Forget the scan, so that the next question reads the replica again, which may have
        // recovered.
        if (status != ReplicaStatus.OK && status != ReplicaStatus.STILL_SCANNING) {
            scans.remove(request.partition());
        }
        event.out().send(from, new Message.ReplicaPutReply(request.id(), status));
    }

    private ReplicaStatus knownStatus(WitnessRequest request, Ring ring) {
        if (ring.hash() != request.ring() || !ring.owns(self, request.partition())) {
            return ReplicaStatus.NOT_OWNER;
        }
        // This node may be setting its own file aside right now, which makes the partition incomplete before the file
        // stops being unreadable. Checked in the other order, both tests could pass, and it would vouch for lost data.
        if (store.unreadableFiles().contains(request.partition())) {
            return ReplicaStatus.STORAGE_BROKEN;
        }
        return incomplete.statusOf(request.partition());
    }

    public boolean isBusy() {
        return !scans.isEmpty();
    }

    public void tick(EventContext event) {
        if (!scans.isEmpty()) {
            scans.values().removeIf(scan -> event.nanos() - scan.expiryNanos >= 0);
            scans.values().stream().filter(Scan::isRunning).findFirst().ifPresent(scan -> advance(scan, event));
        }
    }

    private void advance(Scan scan, EventContext event) {
        if (!budget.isOpen(event.nanos())) {
            return;
        }
        Key after = scan.after;
        int maxBytes = budget.sliceBytes(event.knob(PAGE_BYTES));
        try {
            ReplicaStore.Page page =
                    scan.page.poll(scan.partition, () -> store.scan(scan.partition, after, maxBytes), event);
            if (page == null) {
                return;
            }
            budget.used(
                    page.entries().stream()
                            .mapToLong(entry -> StateCodec.sizeHint(entry.state()))
                            .sum(),
                    event.nanos());
            if (page.complete()) {
                scan.result = ReplicaStatus.OK;
            } else {
                scan.after = page.entries().getLast().key();
            }
        } catch (UnreadableException reportedByStore) {
            scan.result = ReplicaStatus.STORAGE_BROKEN;
        }
    }
}
