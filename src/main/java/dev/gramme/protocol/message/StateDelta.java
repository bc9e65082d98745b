package dev.gramme.protocol.message;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;

/**
 * A state of a strong key, as the difference from an earlier one. {@link dev.gramme.protocol.codec.StateDeltas} makes
 * and applies deltas.
 *
 * @param baseDigest of the only state to which the delta applies
 * @param digest of the new state
 * @param accepted by the new state
 * @param promised by the new state
 * @param edits a {@link dev.gramme.model.encoding.ByteDelta} between the encoded states; empty if they are equal
 */
public record StateDelta(long baseDigest, long digest, Ballot accepted, Ballot promised, Bytes edits) {}
