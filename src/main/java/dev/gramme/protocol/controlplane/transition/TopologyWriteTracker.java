package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which topology is on this node's disk: the ring, and the node's progress in changing it. Other members may
 * hear only of what a crash can't undo, so the node gossips {@link #durable}, not its newest state.
 *
 * <p>This class does no I/O. {@link #nextWrite} hands out one write at a time, always of the newest state, and
 * {@link #persisted} takes its result. A failed write is repeated after a second, or when the disk has room again.
 *
 * <p>A write can also mark the node's data as incomplete, up to a given epoch. That is needed when a member's ring
 * shows that this node has lost its disk, or was removed by force. The mark is stored before that ring: after a crash
 * the ring would reveal nothing any more, and the partitions would pass for complete.
 */
public final class TopologyWriteTracker {
    static final int RETRY_MILLIS = 1_000;

    private PersistedTopology durable;
    /** The topology that is being written; null if no write is in flight. */
    private @Nullable PersistedTopology pending;

    private long sequence;
    private String error = "";
    private long failedNanos;
    private boolean isBackingOff;
    /**
     * False after {@link #assumeDurable}, until a write has succeeded. Otherwise that topology would equal
     * {@link #durable}, and never be written.
     */
    private boolean isDurableWritten = true;
    /** If not 0, everything that topologies before this epoch held is lost, and the disk does not say so yet. */
    private long incompleteBefore;

    /** The {@link #incompleteBefore} of the write in flight, which is put back if that write fails. */
    private long pendingIncompleteBefore;

    /** @param durable what is on the disk already, or is not worth a write */
    public TopologyWriteTracker(PersistedTopology durable) {
        this.durable = durable;
    }

    public PersistedTopology durable() {
        return durable;
    }

    /** Why the newest state is not on the disk; empty if it is, or will be soon. */
    public String error() {
        return error;
    }

    /** The write to begin now; null if there is none. */
    public ControlEffect.@Nullable PersistTopology nextWrite(PersistedTopology newest) {
        if (pending != null || isBackingOff || (newest.equals(durable) && isDurableWritten && incompleteBefore == 0)) {
            return null;
        }
        pending = newest;
        pendingIncompleteBefore = incompleteBefore;
        incompleteBefore = 0;
        return new ControlEffect.PersistTopology(++sequence, newest, pendingIncompleteBefore);
    }

    /** Has the next write first mark as incomplete all partitions that this node held before this epoch. */
    public void incompleteBefore(long epoch) {
        incompleteBefore = epoch;
    }

    public void persisted(ControlEvent.TopologyPersisted persisted, Now now) {
        if (pending == null || persisted.sequence() != sequence) {
            return;
        }
        error = persisted.error();
        if (error.isEmpty()) {
            durable = pending;
            isDurableWritten = true;
        } else {
            incompleteBefore = Math.max(incompleteBefore, pendingIncompleteBefore);
            isBackingOff = true;
            failedNanos = now.nanos();
        }
        pending = null;
    }

    /**
     * Ends the wait after a failed write, now that the disk has room again. A new owner refuses writes until it has
     * stored the proposal, so any further wait could make clients' requests time out.
     */
    public void retryNow() {
        isBackingOff = false;
    }

    public void tick(Now now) {
        if (isBackingOff && now.nanos() - failedNanos >= TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)) {
            isBackingOff = false;
        }
    }

    /**
     * Other members may hear of this topology before it is on the disk, because it follows from this node's
     * configuration alone.
     */
    public void assumeDurable(PersistedTopology topology) {
        durable = topology;
        isDurableWritten = false;
    }
}
