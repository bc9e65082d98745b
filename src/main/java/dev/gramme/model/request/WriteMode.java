package dev.gramme.model.request;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
     * @param fence dates the read relative to the purges of tombstones. A node that has purged since refuses a state
     *     with unknown versions, which may be deleted ones ({@link dev.gramme.protocol.core.PurgeFences})
     * @param returnsValue whether the outcome should show the document as this change has left it
     * @param isOutline whether {@code state} comes without its siblings, because the coordinator probably has them. It
     *     is then never merged, and a coordinator that {@linkplain #isKnownTo lacks something} refuses the command
     * @param unexpired for the PUT of a document, the {@link ClientContext#unexpired} of the command's context
     */
    record AfterRead(
            VersionSet state,
            PurgeFence fence,
            boolean returnsValue,
            boolean isOutline,
            @Nullable CausalContext unexpired)
            implements WriteMode {
        public AfterRead(VersionSet state, PurgeFence fence, boolean returnsValue) {
            this(state, fence, returnsValue, false, null);
        }

        public AfterRead(VersionSet state, PurgeFence fence) {
            this(state, fence, false);
        }

        public AfterRead returningValue(boolean returns) {
            return new AfterRead(state, fence, returns, isOutline, unexpired);
        }

        public AfterRead withUnexpired(@Nullable CausalContext other) {
            return new AfterRead(state, fence, returnsValue, isOutline, other);
        }

        public AfterRead outline() {
            return new AfterRead(
                    new VersionSet(state.context(), List.of(), state.replaced()), fence, returnsValue, true, unexpired);
        }

        /** Whether a replica's state has all versions and remembered writes of this read, or later ones. */
        public boolean isKnownTo(VersionSet held) {
            return held.context().covers(state.context())
                    && held.replaced().union(state.replaced()).equals(held.replaced());
        }
    }
}
