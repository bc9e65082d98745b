package dev.gramme.http.rest;

import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.protocol.drop.DroppedBuckets;

/**
 * A bucket that is being dropped has the default properties. The data plane refuses its keys, but requests that are
 * judged before they get there would be accepted, or refused for a misleading reason.
 */
public final class DroppedBucketCheck {
    private DroppedBucketCheck() {}

    public static void refuseIfBeingDropped(BucketProperties bucket) {
        if (bucket.isBeingDropped()) {
            throw ProblemKind.BUCKET_DROPPED.failed(DroppedBuckets.refusal(bucket.bucket()));
        }
    }
}
