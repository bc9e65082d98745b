package dev.gramme.model.version;

/**
 * Identifies one write: the {@code counter}-th write of {@code actor} (Preguiça et al. 2010). It corresponds to the
 * (node, counter) pair that a coordinator puts into a vector clock in Dynamo, but is kept apart from the
 * {@link CausalContext} of earlier writes. No dot is ever given to two writes.
 *
 * @param actor the identity under which a node numbers its writes: a random 64-bit id. A node takes a new one when it
 *     may have forgotten some of its writes, as after a crash
 * @param counter from 1, one sequence per actor over all keys
 */
public record Dot(long actor, long counter) implements Comparable<Dot> {
    public Dot {
        if (counter < 1) {
            throw new IllegalArgumentException("a dot's counter starts at 1, not " + counter);
        }
    }

    /** An arbitrary total order. Between different actors, it says nothing about which write came first. */
    @Override
    public int compareTo(Dot other) {
        int byActor = Long.compareUnsigned(actor, other.actor);
        return byActor != 0 ? byActor : Long.compare(counter, other.counter);
    }

    /** Written by hand, because the generated method is slow until the JVM has compiled it fully. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Dot dot && actor == dot.actor && counter == dot.counter;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(actor) + Long.hashCode(counter);
    }

    @Override
    public String toString() {
        return Long.toHexString(actor) + ":" + counter;
    }
}
