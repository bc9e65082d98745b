package dev.gramme.runtime.beans;

import dev.gramme.model.version.Now;

/** The time by which the node decides. Code that concerns expiry must use it instead of the machine's clock. */
public interface NodeClock {

    /** Reads the machine's clocks, without any correction. */
    static Now machine() {
        return new Now(System.nanoTime(), System.currentTimeMillis());
    }

    /** Returns the time as the members' clocks correct it. A bean without a cluster has only the machine's. */
    default Now now() {
        return machine();
    }
}
