package dev.gramme.protocol.deletion;

import dev.gramme.model.request.Failure;
import java.util.List;

/** The answer to a request that begins, shows, lists or cancels bulk deletes that run in the background. */
public sealed interface DeleteAnswer {
    record Found(BackgroundDelete delete) implements DeleteAnswer {}

    /** The deletes of one bucket, the newest first. */
    record All(List<BackgroundDelete> deletes) implements DeleteAnswer {
        public All {
            deletes = List.copyOf(deletes);
        }
    }

    /** There is no such delete, or so many have ended after it that it is no longer in the list of statuses. */
    record Unknown() implements DeleteAnswer {}

    /**
     * @param isMaybeDone whether the status of the delete was written, but too few owners have confirmed it, so that
     *     the request may still take effect. The client is then told to repeat it with the same idempotency key: a new
     *     request would begin a second delete, which would also remove what was written in between
     */
    record Failed(Failure failure, String detail, boolean isMaybeDone) implements DeleteAnswer {}
}
