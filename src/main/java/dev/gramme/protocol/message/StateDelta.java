package dev.gramme.protocol.message;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;

/**
 * The new state of a strong key (its value and Paxos state), as the difference from an earlier one. A write or a lock
 * often changes only a few bytes of a large state, so messages and the commit log carry this instead.
 * {@code StateDeltas} makes and applies deltas.
 *
 * @param baseDigest the hash of the only state to which the delta applies
 * @param digest the hash of the new state
 * @param accepted the Paxos ballot at which the new state was proposed
 * @param promised the ballot below which the new state accepts no proposal
 * @param edits a {@link dev.gramme.model.encoding.ByteDelta} between the encoded states; empty if they are equal
 */
public record StateDelta(long baseDigest, long digest, Ballot accepted, Ballot promised, Bytes edits) {}
