package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.protocol.core.EventContext;
import org.jspecify.annotations.Nullable;

/**
 * Lets changes of one document that come at the same time share a version. While a version of the document is being
 * stored, further changes wait. Then one version carries out all of them. So a counter that many clients increment
 * costs few versions.
 *
 * <p>Only changes without a read before them take part: they are right whatever else the document holds.
 */
public interface SharedVersions {
    /**
     * Carries out a put, at once or with the next version.
     *
     * @return null if the put has begun; else why nothing was written
     */
    PutOutcome.@Nullable Failed start(PutRequest request, EventContext event, CoordinatorContext context);

    /** A put has written a version, and waits for W replicas. */
    void written(PutRequest request);

    /** Whether {@link #beginWaiting} begins another put. */
    boolean isAnyWaitingFor(PutRequest request);

    /** Carries out the changes that wait for this put, because it has its outcome or takes too long. */
    void beginWaiting(PutRequest request, EventContext event, CoordinatorContext context);
}
