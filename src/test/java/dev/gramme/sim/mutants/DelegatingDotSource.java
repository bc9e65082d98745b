package dev.gramme.sim.mutants;

import dev.gramme.model.version.Dot;
import dev.gramme.protocol.replica.DotSource;

/** Passes all calls on. Mutants override some of them. */
class DelegatingDotSource implements DotSource {
    private final DotSource dots;

    DelegatingDotSource(DotSource dots) {
        this.dots = dots;
    }

    @Override
    public Dot mint() {
        return dots.mint();
    }

    @Override
    public Dot mintForHint() {
        return dots.mintForHint();
    }

    @Override
    public boolean isProvisional() {
        return dots.isProvisional();
    }

    @Override
    public void renewActor() {
        dots.renewActor();
    }

    @Override
    public void renewHintActor() {
        dots.renewHintActor();
    }

    @Override
    public long actor() {
        return dots.actor();
    }

    @Override
    public long hintActor() {
        return dots.hintActor();
    }
}
