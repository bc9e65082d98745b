package dev.gramme.testing.generators;

import dev.gramme.protocol.core.background.BackgroundBudget;
import org.jspecify.annotations.Nullable;

/** A background budget that a test opens and closes. */
public final class TestBudget implements BackgroundBudget {
    public boolean open = true;
    /** The largest slice that the budget grants. */
    public int mostBytes = Integer.MAX_VALUE;
    /** For how long the budget is closed after each slice. */
    public long pauseNanos;

    /** Sum of all slices in bytes. */
    public long took;

    private @Nullable Long usedNanos;

    @Override
    public boolean isOpen(long nowNanos) {
        return open && (usedNanos == null || nowNanos - usedNanos >= pauseNanos);
    }

    @Override
    public int sliceBytes(int most) {
        return Math.min(most, mostBytes);
    }

    @Override
    public void used(long bytes, long nowNanos) {
        took += bytes;
        usedNanos = nowNanos;
    }
}
