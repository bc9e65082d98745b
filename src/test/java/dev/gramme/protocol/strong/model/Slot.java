package dev.gramme.protocol.strong.model;

/** An owner's state of the key: the version that it has accepted last, and the highest ballot it has promised. */
record Slot(Ballot accepted, Version version, Ballot promised) {
    static final Slot EMPTY = new Slot(Ballot.NONE, Version.NONE, Ballot.NONE);

    Slot promise(Ballot ballot) {
        return ballot.isAbove(promised) ? new Slot(accepted, version, ballot) : this;
    }

    Slot accept(Ballot ballot, Version next) {
        return new Slot(ballot, next, promised);
    }

    boolean hasVersion() {
        return accepted.isAbove(Ballot.NONE);
    }

    boolean hasOpenPromise() {
        return promised.isAbove(accepted);
    }
}
