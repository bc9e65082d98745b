package dev.gramme.protocol.dataplane;

import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.antientropy.ExchangeLimits;
import dev.gramme.protocol.hints.HintLimits;
import dev.gramme.protocol.tombstone.PurgeLimits;

/** Variations of a data plane's settings. */
public final class PlaneSettings {
    private PlaneSettings() {}

    public static DataPlaneSettings defaults(NodeId self, int loops) {
        return DataPlaneSettings.of(
                self,
                loops,
                ExchangeLimits.DEFAULT,
                HintLimits.DEFAULT,
                PurgeLimits.DEFAULT,
                ByteBudget.BASE_HEAP_BYTES);
    }

    /** The same limits for another node. */
    public static DataPlaneSettings forNode(DataPlaneSettings s, NodeId node) {
        return new DataPlaneSettings(
                node,
                s.loops(),
                s.maxRequestsPerLoop(),
                s.maxInFlightPerPeer(),
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                s.hintBatch(),
                s.pullsAtOnce(),
                s.pullPageBytes(),
                s.exchanges(),
                s.hints(),
                s.purges(),
                s.heapBytes(),
                s.retryWindow());
    }

    public static DataPlaneSettings withRequests(DataPlaneSettings s, int perLoop, int inFlightPerPeer) {
        return new DataPlaneSettings(
                s.self(),
                s.loops(),
                perLoop,
                inFlightPerPeer,
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                s.hintBatch(),
                s.pullsAtOnce(),
                s.pullPageBytes(),
                s.exchanges(),
                s.hints(),
                s.purges(),
                s.heapBytes(),
                s.retryWindow());
    }

    public static DataPlaneSettings withPulls(DataPlaneSettings s, int atOnce, int pageBytes) {
        return new DataPlaneSettings(
                s.self(),
                s.loops(),
                s.maxRequestsPerLoop(),
                s.maxInFlightPerPeer(),
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                s.hintBatch(),
                atOnce,
                pageBytes,
                s.exchanges(),
                s.hints(),
                s.purges(),
                s.heapBytes(),
                s.retryWindow());
    }

    public static DataPlaneSettings withExchanges(DataPlaneSettings s, ExchangeLimits bounds) {
        return new DataPlaneSettings(
                s.self(),
                s.loops(),
                s.maxRequestsPerLoop(),
                s.maxInFlightPerPeer(),
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                s.hintBatch(),
                s.pullsAtOnce(),
                s.pullPageBytes(),
                bounds,
                s.hints(),
                s.purges(),
                s.heapBytes(),
                s.retryWindow());
    }

    public static DataPlaneSettings withHints(DataPlaneSettings s, HintLimits bounds) {
        return new DataPlaneSettings(
                s.self(),
                s.loops(),
                s.maxRequestsPerLoop(),
                s.maxInFlightPerPeer(),
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                s.hintBatch(),
                s.pullsAtOnce(),
                s.pullPageBytes(),
                s.exchanges(),
                bounds,
                s.purges(),
                s.heapBytes(),
                s.retryWindow());
    }

    public static DataPlaneSettings withHintBatch(DataPlaneSettings s, int hints) {
        return new DataPlaneSettings(
                s.self(),
                s.loops(),
                s.maxRequestsPerLoop(),
                s.maxInFlightPerPeer(),
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                hints,
                s.pullsAtOnce(),
                s.pullPageBytes(),
                s.exchanges(),
                s.hints(),
                s.purges(),
                s.heapBytes(),
                s.retryWindow());
    }

    public static DataPlaneSettings withPurges(DataPlaneSettings s, PurgeLimits bounds) {
        return new DataPlaneSettings(
                s.self(),
                s.loops(),
                s.maxRequestsPerLoop(),
                s.maxInFlightPerPeer(),
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                s.hintBatch(),
                s.pullsAtOnce(),
                s.pullPageBytes(),
                s.exchanges(),
                s.hints(),
                bounds,
                s.heapBytes(),
                s.retryWindow());
    }

    public static DataPlaneSettings withRetryWindow(DataPlaneSettings s, RetryWindow window) {
        return new DataPlaneSettings(
                s.self(),
                s.loops(),
                s.maxRequestsPerLoop(),
                s.maxInFlightPerPeer(),
                s.hedgeCapMillis(),
                s.replicaTimeoutMillis(),
                s.hintBatch(),
                s.pullsAtOnce(),
                s.pullPageBytes(),
                s.exchanges(),
                s.hints(),
                s.purges(),
                s.heapBytes(),
                window);
    }
}
