package dev.gramme.protocol.dataplane.reads;

import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.dataplane.PlaneEffects;
import org.jspecify.annotations.Nullable;

/**
 * A read from the disk that runs on another thread, so that it does not hold up other requests. A data plane hands this
 * object to the runtime. That calls {@link #run} on a reader thread, and passes the object back as an event, in which
 * the plane calls {@link #ended}.
 */
public abstract class DiskRead {
    DiskRead() {}

    /** The kind of read, such as small or background. Each kind has its own threads, so that none delays another. */
    public abstract ReadLane lane();

    /** The background work that is charged for this read; null if it is for a request. */
    public abstract @Nullable BackgroundWork work();

    /** Reads, and keeps the result. May run on any thread. */
    public abstract void run();

    /**
     * Uses the result, on the loop. Any further actions, such as messages or another read, are added to {@code out}.
     */
    public abstract void ended(EventContext event, PlaneEffects out);

    /** Whether {@link #ended} may itself wait for the disk, and so must not run on a thread that may never block. */
    public abstract boolean mayWaitAtEnd();
}
