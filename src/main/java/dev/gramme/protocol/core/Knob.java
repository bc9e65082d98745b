package dev.gramme.protocol.core;

/**
 * A size, count or time that only tunes the protocol: every promise holds for any value from {@code least} to
 * {@code usual}. A simulated cluster has too little data to fill a page or a queue of the usual size, so it runs with
 * smaller {@link Knobs}, as FoundationDB's does (Zhou et al. 2021, section 4).
 *
 * @param name unique; the simulator draws the value by it
 * @param usual the value with which nodes run
 */
public record Knob(String name, int usual, int least) {
    public Knob {
        if (least < 0 || least > usual) {
            throw new IllegalArgumentException("the least '" + name + "' must be from 0 to " + usual);
        }
    }
}
