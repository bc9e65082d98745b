package dev.gramme.model.request;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;

/**
 * Says which state (set of siblings) of its key a {@link PutCommand} is applied to: the coordinator's own
 * ({@link Direct}), that merged with the result of a read ({@link AfterRead}), or in a strong bucket the one that the
 * replicas have agreed on ({@link Preconditions}, which also holds the write's conditions).
 */
public sealed interface WriteMode permits WriteMode.Direct, WriteMode.AfterRead, Preconditions {
    WriteMode DIRECT = new Direct();

    /** The command applies to the state that its coordinator holds. */
    record Direct() implements WriteMode {}

    /**
     * The coordinator first merges the result of a read into its state, because a change of a document must know what
     * it replaces.
     *
     * @param state the merged states of R replicas
     * @param fence dates the read relative to the purges of tombstones. A node that has purged since refuses the state,
     *     which could bring back a deleted value ({@link dev.gramme.protocol.core.PurgeFences})
     * @param returnsValue whether the outcome should show the document as this change has left it
     */
    record AfterRead(VersionSet state, PurgeFence fence, boolean returnsValue) implements WriteMode {
        public AfterRead(VersionSet state, PurgeFence fence) {
            this(state, fence, false);
        }

        public AfterRead returningValue(boolean returns) {
            return new AfterRead(state, fence, returns);
        }
    }
}
