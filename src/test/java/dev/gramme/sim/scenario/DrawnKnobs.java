package dev.gramme.sim.scenario;

import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.sim.engine.Randomness;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Shrinks a random subset of the product's knobs to between one and four times their least value. A value depends only
 * on the seed and the knob's name, so a new knob takes part at once, and changes no other.
 */
final class DrawnKnobs implements Knobs {
    /** One small limit may keep a larger one from ever being reached, so most seeds shrink only some. */
    private static final List<Double> SHARES = List.of(0.3, 0.6, 1.0);

    private final Randomness dice;
    private final double share;
    private final Consumer<String> notes;
    private final Map<Knob, Integer> values = new IdentityHashMap<>();

    /** @param notes hears of each shrunk knob when it is first used */
    DrawnKnobs(Randomness dice, Consumer<String> notes) {
        this.dice = dice;
        this.share = dice.pick(SHARES);
        this.notes = notes;
    }

    @Override
    public int of(Knob knob) {
        return values.computeIfAbsent(knob, this::draw);
    }

    private int draw(Knob knob) {
        Randomness own = dice.fork(knob.name());
        if (!own.chance(share)) {
            return knob.usual();
        }
        int value = Math.min(knob.usual(), knob.least() << own.below(3));
        notes.accept("*** " + knob.name() + ": " + value + " instead of " + knob.usual());
        return value;
    }
}
