package dev.gramme.protocol.coordinator;

import dev.gramme.protocol.core.EventContext;

/**
 * Combines concurrent changes of one document (a JSON value in a bucket with the policy {@code merge}) into one
 * version, much like a group commit. While a version of the document is being replicated, further changes wait. Then a
 * single put carries out all of them. If a hundred clients increment a counter at once, the first increment may be one
 * version and the other 99 a second one.
 *
 * <p>Only changes without a read before them take part, because they are right whatever else the document holds.
 * {@code WaitingChanges}, in {@code put}, is the implementation.
 */
public interface SharedVersions {
    /** Queues a change for the next version, if one is being replicated. Returns whether it did. */
    boolean enqueue(PutRequest request, EventContext event, CoordinatorContext context);

    /** Notes that a put has written its version here and waits for W replicas. Later changes now wait for it. */
    void written(PutRequest request);

    /**
     * Whether any change waits for this put, so that {@link #beginWaiting} would begin another one. That reads the
     * document and may block on the disk, so the put's last step must then not run on a network thread.
     */
    boolean isAnyWaitingFor(PutRequest request);

    /** Carries out the changes that wait for this put, because it has its outcome or takes too long. */
    void beginWaiting(PutRequest request, EventContext event, CoordinatorContext context);
}
