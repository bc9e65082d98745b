package dev.gramme.protocol.core;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.RetryWindow;

/** The same fences for all partitions. */
public final class SettableFences implements PurgeFences {
    public PurgeFence promised = PurgeFence.NONE;
    public PurgeFence purged = PurgeFence.NONE;

    /** The newest purge that a peer has reported. */
    public PurgeFence observed = PurgeFence.NONE;

    public ClusterState cluster(ClusterView view) {
        return new ClusterState(view, Catalogue.EMPTY, this, RetryWindow.DEFAULT, Knobs.USUAL);
    }

    @Override
    public PurgeFence fence(int partition) {
        return promised;
    }

    @Override
    public PurgeFence promisedFence(int partition) {
        return promised;
    }

    @Override
    public PurgeFence restoreFence(int partition) {
        return promised;
    }

    @Override
    public PurgeFence minimumHintFence(int partition) {
        return promised;
    }

    @Override
    public PurgeFence purgedFence(int partition) {
        return purged;
    }

    @Override
    public PurgeFence minimumMergeFence(int partition) {
        return purged;
    }

    @Override
    public void observe(int partition, PurgeFence fence, PurgeFence purgedFence) {
        observed = PurgeFence.max(observed, purgedFence);
    }
}
