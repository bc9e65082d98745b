package dev.gramme.protocol.message;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.VersionSet;

/**
 * An owner's answer to a {@link VoteRequest}. The owner answers only once everything that the vote says is on its disk.
 *
 * @param status {@link ReplicaStatus#INCOMPLETE} for an owner that may lack part of the partition. It might have
 *     forgotten a promise or a committed write, so it grants a request only if a ring change is making it a new owner.
 *     That vote is safe while proposers also need a majority of the old owners, who have the data
 * @param isGranted whether the owner has done as it was asked
 * @param ballot of the request if it is granted, or else a ballot that the next one must exceed
 * @param unchanged whether the owner's state has the digest that was in the request
 * @param state the owner's; empty if it is unchanged, or was not asked for
 */
public record Vote(long id, ReplicaStatus status, boolean isGranted, Ballot ballot, boolean unchanged, VersionSet state)
        implements Message.KeyReply {
    /** The owner can't take part. */
    public static Vote abstention(long id, ReplicaStatus why) {
        return new Vote(id, why, /* isGranted= */ false, Ballot.NONE, /* unchanged= */ false, VersionSet.EMPTY);
    }

    /** The ballot is too low: the owner has promised a higher one, or has purged tombstones that are newer than it. */
    public static Vote outbid(long id, Ballot highest) {
        return new Vote(
                id, ReplicaStatus.OK, /* isGranted= */ false, highest, /* unchanged= */ false, VersionSet.EMPTY);
    }

    /** The request had only the difference from a state that the owner lacks. The owner needs the whole state. */
    public static Vote withoutBase(long id, Ballot ballot) {
        return new Vote(
                id, ReplicaStatus.OUTDATED, /* isGranted= */ false, ballot, /* unchanged= */ false, VersionSet.EMPTY);
    }

    /**
     * Whether this is {@link #withoutBase}. In a vote, {@code OUTDATED} has no other meaning: a ballot from before a
     * purge is {@link #outbid} instead.
     */
    public boolean lacksBase() {
        return status == ReplicaStatus.OUTDATED;
    }

    public boolean isOutbid() {
        return !isGranted && status == ReplicaStatus.OK;
    }
}
