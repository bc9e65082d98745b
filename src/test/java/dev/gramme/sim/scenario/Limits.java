package dev.gramme.sim.scenario;

import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.dataplane.DataPlaneSettings;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.sim.engine.Randomness;
import java.util.function.Consumer;

/** The limits that a seed draws for all its nodes, like the randomised knobs of FoundationDB. */
public final class Limits {
    private final Scenario scenario;
    private final RetryWindow retryWindow;
    private final int pullPageBytes;
    private final Knobs knobs;

    public Limits(Scenario scenario, Randomness dice, Consumer<String> notes) {
        this.scenario = scenario;
        this.knobs = scenario.has(Feature.SMALL_KNOBS) ? new DrawnKnobs(dice.fork("knobs"), notes) : Knobs.USUAL;
        this.retryWindow =
                scenario.has(Feature.SHORT_MEMORIES) ? shortWindow(dice.fork("window")) : RetryWindow.DEFAULT;
        this.pullPageBytes =
                scenario.has(Feature.SMALL_PAGES) ? 256 << dice.below(4) : DataPlaneSettings.DEFAULT_PULL_PAGE_BYTES;
    }

    private static RetryWindow shortWindow(Randomness dice) {
        RetryWindow usual = RetryWindow.DEFAULT;
        int divisor = 1 + dice.below(5);
        return new RetryWindow(
                usual.strongMillis() / divisor,
                usual.freshMillis() / divisor,
                usual.skewMillis() / divisor,
                2 << dice.below(3),
                2 << dice.below(3),
                2 << dice.below(4));
    }

    public RetryWindow retryWindow() {
        return retryWindow;
    }

    public Knobs knobs() {
        return knobs;
    }

    /** Returns how many keys a store examines for one page of a listing. */
    public int pageKeys() {
        return scenario.has(Feature.SMALL_PAGES) ? 2 : Integer.MAX_VALUE;
    }

    public DataPlaneSettings appliedTo(DataPlaneSettings usual) {
        PlaneSettings settings = PlaneSettings.from(usual)
                .pulls(usual.pullsAtOnce(), pullPageBytes)
                .retryWindow(retryWindow)
                .knobs(knobs)
                .hintBatch(Math.min(usual.hintBatch(), pageKeys()));
        return (scenario.has(Feature.TINY_QUEUES) ? settings.requests(2, 3) : settings).build();
    }
}
