package dev.gramme.runtime.follow;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.controlplane.automatic.LastAttempt;
import dev.gramme.storage.NodeStorage;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Stores the {@link LastAttempt}. Without it a failed change may be tried once more, so errors are only logged. */
public final class AttemptFile {
    private static final Logger LOG = Logger.getLogger("gramme");

    private AttemptFile() {}

    public static Optional<LastAttempt> load(NodeStorage storage) {
        try {
            return Optional.ofNullable(storage.loadAutomaticChange()).map(LastAttempt::decode);
        } catch (MalformedException e) {
            LOG.warnf("the record of the last automatic ring change is ignored: %s", e.getMessage());
            return Optional.empty();
        }
    }

    public static void save(NodeStorage storage, LastAttempt attempt) {
        try {
            storage.saveAutomaticChange(attempt.encode());
        } catch (UncheckedIOException e) {
            LOG.warnf(e, "the record of the automatic ring change could not be written");
        }
    }
}
