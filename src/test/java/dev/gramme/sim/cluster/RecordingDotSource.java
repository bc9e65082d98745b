package dev.gramme.sim.cluster;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.replica.DotSource;

/** Reports every dot that a node mints to the checkers. */
record RecordingDotSource(SimCluster cluster, NodeId node, DotSource source) implements DotSource {
    @Override
    public Dot mint() {
        return recorded(source.mint());
    }

    @Override
    public Dot mintForHint() {
        return recorded(source.mintForHint());
    }

    private Dot recorded(Dot dot) {
        cluster.ringChangeRules().minted(node, dot);
        cluster.history().ledger().recordMinted(node, dot, cluster.timeline().nowNanos());
        return dot;
    }

    @Override
    public boolean isProvisional() {
        return source.isProvisional();
    }

    @Override
    public void renewActor() {
        source.renewActor();
    }

    @Override
    public void renewHintActor() {
        source.renewHintActor();
    }

    @Override
    public long actor() {
        return source.actor();
    }

    @Override
    public long hintActor() {
        return source.hintActor();
    }
}
