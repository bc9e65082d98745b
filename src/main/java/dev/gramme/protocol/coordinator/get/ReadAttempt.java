package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;

/** One replica that a get has asked for its state of the key, and its answer. {@link ReadAttempts} updates it. */
final class ReadAttempt {
    enum State {
        WAITING,
        /** The replica has answered with all that it ever held of the key. */
        COMPLETE,
        /** The replica has answered, and may have lost some of what it held. */
        INCOMPLETE,
        /** The replica has refused or can't be reached, or its answer is older than a purge. */
        REFUSED
    }

    final NodeId node;
    final long askedNanos;
    State state = State.WAITING;
    /** The state with which the replica has answered. */
    VersionSet found = VersionSet.EMPTY;
    /** The {@linkplain dev.gramme.protocol.core.PurgeFences purge fence} of {@link #found}. */
    long fence;

    ReadAttempt(NodeId node, long askedNanos) {
        this.node = node;
        this.askedNanos = askedNanos;
    }

    boolean isWaiting() {
        return state == State.WAITING;
    }

    /** Whether {@code found} is part of the merged state. */
    boolean isMerged() {
        return state == State.COMPLETE || state == State.INCOMPLETE;
    }
}
