package dev.gramme.runtime.beans;

import dev.gramme.model.request.Failure;

/** A valid change of a bucket was refused, and has had no effect. */
public class RefusedBucketException extends RuntimeException {
    private final Failure failure;

    public RefusedBucketException(Failure failure, String message) {
        super(message);
        this.failure = failure;
    }

    public Failure failure() {
        return failure;
    }
}
