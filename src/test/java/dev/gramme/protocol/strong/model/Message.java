package dev.gramme.protocol.strong.model;

/** A message goes to all owners by the sender's rings. Each may get it at any time, any number of times, or never. */
sealed interface Message {
    Rings rings();

    enum Step {
        LOOK,
        PREPARE,
        ACCEPT
    }

    /**
     * One step of a request.
     *
     * @param countsIncomplete whether the asking node counts the answer of an incomplete gaining owner
     */
    record Ask(
            Step step, int from, int operation, Rings rings, boolean countsIncomplete, Ballot ballot, Version version)
            implements Message {
        Ask accept(Version next) {
            return new Ask(Step.ACCEPT, from, operation, rings, countsIncomplete, ballot.nextStep(), next);
        }
    }

    record Copy(Rings rings, Slot slot, int fence) implements Message {}

    /** The last step of a purge. The fence is the new floor. */
    record Forget(Rings rings, Slot slot, int fence) implements Message {}
}
