package dev.gramme.protocol.core;

/** Gives each {@link Knob} its value, which stays the same while a node runs. */
@FunctionalInterface
public interface Knobs {
    /** The values of every node outside the simulator. */
    Knobs USUAL = Knob::usual;

    int of(Knob knob);
}
