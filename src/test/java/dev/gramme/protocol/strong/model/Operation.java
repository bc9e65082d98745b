package dev.gramme.protocol.strong.model;

/** A client's request. It keeps its number when the client repeats it. */
record Operation(int number, Kind kind) {
    enum Kind {
        READ,
        WRITE,
        /** A write with a condition: the key must have no value. */
        CREATE,
        DELETE
    }
}
