package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import java.util.function.Supplier;

/**
 * Holds a node to its word: while it handles an event of which it says that it needs no disk, nothing may read or write
 * one. In production an event loop handles such events.
 */
public final class QuickEvents {
    private boolean isQuick;

    /** Handles an event. */
    public <T> T handle(boolean mayWaitForDisk, Supplier<T> work) {
        isQuick = !mayWaitForDisk;
        try {
            return work.get();
        } finally {
            isQuick = false;
        }
    }

    /** Whether the node handles an event now that needs no disk. */
    boolean isHandled() {
        return isQuick;
    }

    /** Whether the key's state is in memory. It is for two keys in three. */
    public static boolean isInMemory(Key key) {
        return Math.floorMod(key.hashCode(), 3) != 0;
    }

    /** To be called before the disk is used. */
    public void diskUsed(String purpose) {
        if (isQuick) {
            throw new IllegalStateException("an event that needs no disk, as the node said, " + purpose);
        }
    }

    /** To be called before a key's state is read that is not in memory. */
    public void read(Key key) {
        if (isQuick) {
            diskUsed("reads " + key);
        }
    }
}
