package dev.gramme.protocol.dataplane;

import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.antientropy.ExchangeLimits;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.hints.HintLimits;
import dev.gramme.protocol.tombstone.PurgeLimits;

/** Builds a data plane's settings that differ from the usual ones in a few limits. */
public final class PlaneSettings {
    private final DataPlaneSettings base;
    private NodeId self;
    private int maxRequestsPerLoop;
    private int maxInFlightPerPeer;
    private int hintBatch;
    private int pullsAtOnce;
    private int pullPageBytes;
    private ExchangeLimits exchanges;
    private HintLimits hints;
    private PurgeLimits purges;
    private RetryWindow retryWindow;
    private Knobs knobs;

    private PlaneSettings(DataPlaneSettings base) {
        this.base = base;
        self = base.self();
        maxRequestsPerLoop = base.maxRequestsPerLoop();
        maxInFlightPerPeer = base.maxInFlightPerPeer();
        hintBatch = base.hintBatch();
        pullsAtOnce = base.pullsAtOnce();
        pullPageBytes = base.pullPageBytes();
        exchanges = base.exchanges();
        hints = base.hints();
        purges = base.purges();
        retryWindow = base.retryWindow();
        knobs = base.knobs();
    }

    public static DataPlaneSettings defaults(NodeId self, int loops) {
        return DataPlaneSettings.of(
                self,
                loops,
                ExchangeLimits.DEFAULT,
                HintLimits.DEFAULT,
                PurgeLimits.DEFAULT,
                ByteBudget.BASE_HEAP_BYTES);
    }

    /** Starts from the defaults of a node with one loop. */
    public static PlaneSettings builder() {
        return from(defaults(new NodeId("n"), 1));
    }

    public static PlaneSettings from(DataPlaneSettings base) {
        return new PlaneSettings(base);
    }

    public PlaneSettings self(NodeId node) {
        self = node;
        return this;
    }

    public PlaneSettings requests(int perLoop, int inFlightPerPeer) {
        maxRequestsPerLoop = perLoop;
        maxInFlightPerPeer = inFlightPerPeer;
        return this;
    }

    public PlaneSettings pulls(int atOnce, int pageBytes) {
        pullsAtOnce = atOnce;
        pullPageBytes = pageBytes;
        return this;
    }

    public PlaneSettings exchanges(ExchangeLimits limits) {
        exchanges = limits;
        return this;
    }

    public PlaneSettings hints(HintLimits limits) {
        hints = limits;
        return this;
    }

    public PlaneSettings hintBatch(int size) {
        hintBatch = size;
        return this;
    }

    public PlaneSettings purges(PurgeLimits limits) {
        purges = limits;
        return this;
    }

    public PlaneSettings retryWindow(RetryWindow window) {
        retryWindow = window;
        return this;
    }

    public PlaneSettings knobs(Knobs values) {
        knobs = values;
        return this;
    }

    public DataPlaneSettings build() {
        return new DataPlaneSettings(
                self,
                base.loops(),
                maxRequestsPerLoop,
                maxInFlightPerPeer,
                base.hedgeCapMillis(),
                base.replicaTimeoutMillis(),
                hintBatch,
                pullsAtOnce,
                pullPageBytes,
                exchanges,
                hints,
                purges,
                base.heapBytes(),
                retryWindow,
                knobs);
    }
}
