package dev.gramme.protocol.replica;

import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import java.util.Optional;

/**
 * Limits how far puts may enlarge the state of one key. Clients that never send a context pile up siblings. Each write
 * then costs all of them, at every replica, until the state no longer fits into a message. So such a put is refused
 * before its version is created. A put that leaves fewer siblings is never refused.
 *
 * <p>Merging has no limit, because a replica must keep whatever it receives. The byte limit leaves room for that: the
 * states of three coordinators that could not reach each other fit into one frame of the transport together (12 MiB).
 */
final class SiblingLimits {
    /** Values and tombstones of one key. */
    static final int MAX_SIBLINGS = 128;
    /** For a state with several siblings. The size of a single value is checked when a client sends it. */
    static final int MAX_STATE_BYTES = 4 << 20;

    private SiblingLimits() {}

    /**
     * Returns why {@code content} may not be added to {@code before}; empty if it may.
     *
     * @param replaced the causal context that covers the siblings which the put replaces
     */
    static Optional<Rejection> rejection(
            VersionSet before, CausalContext replaced, Content content, ConflictPolicy policy) {
        // In both cases the put leaves a single version.
        if (before.siblings().isEmpty() || policy == ConflictPolicy.LAST_WRITE_WINS) {
            return Optional.empty();
        }
        int siblings = 1;
        long bytes = StateCodec.sizeHint(content);
        for (Version sibling : before.siblings()) {
            if (!replaced.covers(sibling.dot())) {
                siblings++;
                bytes += StateCodec.sizeHint(sibling.content());
            }
        }
        // Merges may have taken the key beyond a limit already. A put that shrinks it must pass, or clients could not
        // resolve it step by step.
        if (siblings > MAX_SIBLINGS && siblings >= before.siblings().size()) {
            return Rejection.of("the key would have " + siblings + " siblings; the limit is " + MAX_SIBLINGS);
        }
        if (siblings > 1 && bytes > MAX_STATE_BYTES && bytes >= StateCodec.sizeHint(before)) {
            return Rejection.of(
                    "the key's siblings would take " + bytes + " bytes together; the limit is " + MAX_STATE_BYTES);
        }
        return Optional.empty();
    }
}
