package dev.gramme.protocol.core.reads;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.background.BackgroundWork;
import java.util.List;

/**
 * Lets a background task bring keys from the disk into memory without blocking its data loop, and without the callback
 * of {@link DiskReads#load}. The task runs with each tick of the loop's timer. It calls {@link #poll} with the keys
 * that it is about to read, and goes on when that returns true.
 */
public final class PolledLoad {
    private final BackgroundWork work;
    private boolean isBegun;
    private boolean hasEnded;

    public PolledLoad(BackgroundWork work) {
        this.work = work;
    }

    /**
     * Begins to load the keys, unless a load has begun already. Returns true once for each load, after it has ended.
     */
    public boolean poll(List<Key> keys, EventContext event) {
        if (!isBegun) {
            isBegun = true;
            hasEnded = false;
            event.out().reads().load(work, keys, event, at -> hasEnded = true);
        }
        // The end is reported now, so the next poll begins a new load. Keys that are in memory end it at once.
        isBegun = !hasEnded;
        return hasEnded;
    }

    /**
     * Whether the load is still in flight. The task checks this first, so that it does not ask its budget and choose
     * its keys again in each tick, only to find that it can't go on.
     */
    public boolean isWaiting() {
        return isBegun && !hasEnded;
    }
}
