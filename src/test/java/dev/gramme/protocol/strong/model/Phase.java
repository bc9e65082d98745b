package dev.gramme.protocol.strong.model;

/** How far a node is in the change of the ring. LOCKED is missing, because the model has no rival proposals. */
enum Phase {
    UNAWARE,
    AWARE,
    PREPARED,
    RECEIVED,
    /** Its new requests count as READY, but it has not reported that yet. */
    READING_NEW,
    READY,
    SETTLED;

    Rings rings() {
        return this == UNAWARE ? Rings.OLD : this == SETTLED ? Rings.NEW : Rings.BOTH;
    }

    boolean isBefore(Phase other) {
        return compareTo(other) < 0;
    }
}
