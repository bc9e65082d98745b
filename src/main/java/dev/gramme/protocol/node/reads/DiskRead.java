package dev.gramme.protocol.node.reads;

import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.node.PlaneEffects;

/** A read that a data plane hands to another thread, and gets back with its result. */
public abstract class DiskRead {
    DiskRead() {}

    public abstract ReadLane lane();

    /** Reads, and keeps the result. May run on any thread. */
    public abstract void run();

    /** Uses the result, on the loop. */
    public abstract void ended(EventContext event, PlaneEffects out);

    /** Whether {@link #ended} may wait for the disk. */
    public abstract boolean mayWaitAtEnd();
}
