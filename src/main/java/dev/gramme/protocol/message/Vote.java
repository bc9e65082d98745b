package dev.gramme.protocol.message;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.VersionSet;

/**
 * Answers a {@link VoteRequest}, once everything that it says is on the owner's disk.
 *
 * @param status {@link ReplicaStatus#LACKING} for an owner whose partition is incomplete. It grants a request only if
 *     it is gaining the partition
 * @param isGranted whether the owner has done as it was asked
 * @param ballot of the request if it is granted, or else a ballot that the next one must exceed
 * @param unchanged whether the owner's state has the digest that was in the request
 * @param state the owner's; empty if it is unchanged, or was not asked for
 */
public record Vote(long id, ReplicaStatus status, boolean isGranted, Ballot ballot, boolean unchanged, VersionSet state)
        implements Message.KeyReply {
    /** The owner can't take part. */
    public static Vote abstention(long id, ReplicaStatus why) {
        return new Vote(id, why, false, Ballot.NONE, false, VersionSet.EMPTY);
    }

    /** The owner has promised a higher ballot, or purged deletes of a later time. */
    public static Vote outbid(long id, Ballot highest) {
        return new Vote(id, ReplicaStatus.OK, false, highest, false, VersionSet.EMPTY);
    }

    /** The owner can't apply the delta with this ballot, and needs the whole state. */
    public static Vote withoutBase(long id, Ballot ballot) {
        return new Vote(id, ReplicaStatus.OUTDATED, false, ballot, false, VersionSet.EMPTY);
    }

    public boolean lacksBase() {
        return status == ReplicaStatus.OUTDATED;
    }

    public boolean isOutbid() {
        return !isGranted && status == ReplicaStatus.OK;
    }
}
