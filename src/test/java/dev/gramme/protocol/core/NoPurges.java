package dev.gramme.protocol.core;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.RetryWindow;

/** The fences of a cluster that never purges tombstones. */
public final class NoPurges implements PurgeFences {
    /** Returns the state of such a cluster, in which no bucket has properties of its own. */
    public static ClusterState cluster(ClusterView view) {
        return new ClusterState(view, Catalogue.EMPTY, new NoPurges(), RetryWindow.DEFAULT, Knobs.USUAL);
    }

    @Override
    public PurgeFence fence(int partition) {
        return PurgeFence.NONE;
    }

    @Override
    public PurgeFence promisedFence(int partition) {
        return PurgeFence.NONE;
    }

    @Override
    public PurgeFence restoreFence(int partition) {
        return PurgeFence.NONE;
    }

    @Override
    public PurgeFence minimumHintFence(int partition) {
        return PurgeFence.NONE;
    }

    @Override
    public PurgeFence purgedFence(int partition) {
        return PurgeFence.NONE;
    }

    @Override
    public PurgeFence minimumMergeFence(int partition) {
        return PurgeFence.NONE;
    }

    @Override
    public void observe(int partition, PurgeFence fence, PurgeFence purgedFence) {}
}
