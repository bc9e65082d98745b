package dev.gramme.protocol.message;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;

/**
 * The new state of a strong key, a document or a key with siblings, as the difference from an earlier one. A write or a
 * lock often changes only a small part of a large state, so messages and the commit log carry this instead.
 * {@code StateDeltas} makes and applies deltas.
 *
 * @param baseDigest the hash of the only state to which the delta applies
 * @param digest the hash of the new state
 * @param accepted the Paxos ballot at which the new state was proposed
 * @param promised the ballot below which the new state accepts no proposal; but see {@link #ofVersions}
 * @param edits a {@link dev.gramme.model.encoding.ByteDelta} between the encoded states; empty if they are equal
 */
public record StateDelta(long baseDigest, long digest, Ballot accepted, Ballot promised, Bytes edits) {
    /**
     * Returns the delta of a key that is not strong. It has no ballots, so {@code promised} names its new version.
     * Version 0.7 reads that field as a ballot, and would mistake a file that is ahead of its log for damage. So the
     * time is inverted, which puts it below {@link Ballot#NONE}.
     */
    public static StateDelta ofVersions(long baseDigest, long digest, Version added, Bytes edits) {
        Ballot version =
                new Ballot(~added.time(), added.dot().actor(), added.dot().counter());
        return new StateDelta(baseDigest, digest, Ballot.NONE, version, edits);
    }

    /** Only {@link #ofVersions} makes a ballot with a negative time. */
    private boolean isOfVersions() {
        return promised.time() < 0;
    }

    /** Returns the hybrid logical time of the promise, or of the new version. */
    public long time() {
        return isOfVersions() ? ~promised.time() : promised.time();
    }

    /**
     * Whether a stored state is at least as late as this delta's result, so that the replay of the commit log loses
     * nothing if it can't apply the delta. The promised ballots are compared first, because a key that was purged may
     * have a new promise, and nothing accepted.
     */
    public boolean isSupersededBy(VersionSet stored) {
        if (isOfVersions()) {
            // The key had no register when this delta was logged. If it has one now, its bucket has become
            // strong since. So the stored state is the later one, whatever its context covers, and no write was lost.
            return stored.register() != null || stored.context().covers(new Dot(promised.actor(), promised.step()));
        }
        Register held = Register.of(stored);
        return held.promised().isAbove(promised)
                || (held.promised().equals(promised) && !accepted.isAbove(held.accepted()));
    }
}
