package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import org.jspecify.annotations.Nullable;

/** One replica that a get has asked for its state of the key, and its answer. {@link ReadAttempts} updates it. */
final class ReadAttempt {
    enum State {
        WAITING,
        /** The replica has answered with all that it ever held of the key. */
        COMPLETE,
        /** The replica has answered, and may have lost some of what it held. */
        INCOMPLETE,
        /** The replica has refused or can't be reached, or its answer predates a purge of tombstones. */
        REFUSED
    }

    final NodeId node;
    long askedNanos;
    State state = State.WAITING;
    /** Null unless the replica has answered. */
    @Nullable
    ReplicaStatus status;
    /** The versions of the key with which the replica has answered. */
    VersionSet found = VersionSet.EMPTY;
    /** How recent {@link #found} is, by a number that grows with each purge of tombstones. */
    PurgeFence fence = PurgeFence.NONE;

    /** The digest of {@link #found}; 0 until it is needed. */
    long foundDigest;

    /**
     * The answer whose digest the requests to this replica carry, and for which its reply "unchanged" stands. It is set
     * only once, or a late reply to an earlier request would be taken for another state.
     */
    @Nullable
    ReadAttempt baseline;

    /** Whether the replica was last asked only for a digest. */
    boolean isAskedForDigest;

    /** Its answer to that. The attempt keeps waiting until the state with this digest is known. */
    Message.@Nullable ReplicaDigest digest;

    ReadAttempt(NodeId node, long askedNanos) {
        this.node = node;
        this.askedNanos = askedNanos;
    }

    boolean isWaiting() {
        return state == State.WAITING;
    }

    /** Whether the replica owes an answer. */
    boolean isSilent() {
        return isWaiting() && digest == null;
    }

    boolean holdsDigest() {
        return isWaiting() && digest != null;
    }

    /** Whether {@code found} is merged into the result of the get. */
    boolean isMerged() {
        return state == State.COMPLETE || state == State.INCOMPLETE;
    }
}
