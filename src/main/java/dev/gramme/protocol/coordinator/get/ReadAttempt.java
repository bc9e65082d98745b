package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;

/** One replica that a get has asked for its state of the key. */
final class ReadAttempt {
    enum State {
        WAITING,
        /** The replica has answered with all that it ever held of the key. */
        COMPLETE,
        /** The replica has answered, and may have lost some of what it held. */
        INCOMPLETE,
        REFUSED
    }

    final NodeId node;
    final long askedNanos;
    State state = State.WAITING;
    VersionSet found = VersionSet.EMPTY;
    /** {@code found} is no older ({@link dev.gramme.protocol.core.PurgeFences}). */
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
