package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;

/** Checks that no node caches a state that it has replaced, purged or dropped while another thread was reading it. */
public final class CachedStatesAreCurrent extends LiveChecker {
    public CachedStatesAreCurrent(Timeline timeline) {
        super(timeline);
    }

    public void cached(SimNode node, Key key, VersionSet state) {
        judged();
        VersionSet current = node.disk().visible().state(key);
        if (!state.equals(current)) {
            addFinding(node.id() + " cached " + state + " for " + key + ", but holds " + current);
        }
    }
}
