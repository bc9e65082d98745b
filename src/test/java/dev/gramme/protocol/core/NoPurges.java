package dev.gramme.protocol.core;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;

/** The fences of a cluster that never purges tombstones. */
public final class NoPurges implements PurgeFences {
    /** Returns the state of such a cluster, in which no bucket has properties of its own. */
    public static ClusterState cluster(ClusterView view) {
        return new ClusterState(view, Catalogue.EMPTY, new NoPurges());
    }

    @Override
    public long fence(int partition) {
        return 0;
    }

    @Override
    public long promisedFence(int partition) {
        return 0;
    }

    @Override
    public long restoreFence(int partition) {
        return 0;
    }

    @Override
    public long minimumHintFence(int partition) {
        return 0;
    }

    @Override
    public long purgedFence(int partition) {
        return 0;
    }

    @Override
    public long minimumMergeFence(int partition) {
        return 0;
    }

    @Override
    public void observe(int partition, long fence, long purgedFence) {}
}
