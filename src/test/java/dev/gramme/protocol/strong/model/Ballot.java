package dev.gramme.protocol.strong.model;

/** @param step 0 in a Prepare; counts the Accepts that follow it */
record Ballot(int time, int actor, int step) {
    static final Ballot NONE = new Ballot(0, 0, 0);

    Ballot nextStep() {
        return new Ballot(time, actor, step + 1);
    }

    boolean isAbove(Ballot other) {
        return time != other.time ? time > other.time : actor != other.actor ? actor > other.actor : step > other.step;
    }
}
