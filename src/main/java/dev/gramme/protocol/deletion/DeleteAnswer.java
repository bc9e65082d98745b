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

    /** There is no such delete, or it ended so long ago that it is forgotten. */
    record Unknown() implements DeleteAnswer {}

    /** @param isMaybeDone whether the request may take effect later */
    record Failed(Failure failure, String detail, boolean isMaybeDone) implements DeleteAnswer {}
}
