package dev.gramme.protocol.node.transition;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.node.Effect;
import dev.gramme.protocol.node.Event;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which topology is on this node's disk. Asks for one write at a time, always of the newest state, and repeats a
 * failed write.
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
    /** False after {@link #assumeDurable}, until a write has succeeded. */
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
    public Effect.@Nullable PersistTopology nextWrite(PersistedTopology newest) {
        if (pending != null || isBackingOff || (newest.equals(durable) && isDurableWritten && incompleteBefore == 0)) {
            return null;
        }
        pending = newest;
        pendingIncompleteBefore = incompleteBefore;
        incompleteBefore = 0;
        return new Effect.PersistTopology(++sequence, newest, pendingIncompleteBefore);
    }

    /** Before the next write, the disk must mark everything as incomplete that topologies before this epoch held. */
    public void incompleteBefore(long epoch) {
        incompleteBefore = epoch;
    }

    public void persisted(Event.TopologyPersisted persisted, Now now) {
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
