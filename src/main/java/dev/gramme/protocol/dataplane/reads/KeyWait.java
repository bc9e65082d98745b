package dev.gramme.protocol.dataplane.reads;

import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.PlaneEffects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the keys of one event in {@link ParkedEvents} into the cache a few at a time, on other threads, and then emits
 * a {@link DataEffect.Resume}, which has the event handled.
 *
 * <p>A wait can also {@linkplain #follow follow} earlier ones, which keeps the requests for one key in order. It ends
 * when its own loads and all those waits have ended.
 */
final class KeyWait implements KeyLoads.Listener {
    private static final Knob MAX_LOADS_IN_FLIGHT = new Knob("loads of a waiting event", 16, 1);

    private final long id;
    private final KeyLoads loads;
    private final @Nullable BackgroundWork work;
    private final Iterator<Key> keys;
    /** Limits the loads in flight according to the sizes of the states that were loaded so far. */
    private final ReadWindow window = new ReadWindow();

    private final List<KeyWait> followers = new ArrayList<>(0);
    /** The number of earlier waits that this one follows and that have not ended. */
    private int predecessors;

    private int loadsInFlight;
    private long loadedBytes;
    private boolean hasEnded;

    KeyWait(long id, List<Key> keys, @Nullable BackgroundWork work, KeyLoads loads) {
        this.id = id;
        this.keys = keys.iterator();
        this.work = work;
        this.loads = loads;
    }

    /** Keeps this wait from ending before {@code earlier}. Must be called before {@link #proceed}. */
    void follow(KeyWait earlier) {
        // A batch may name a key twice, and must not wait for itself.
        if (earlier.id != id && !earlier.hasEnded) {
            earlier.followers.add(this);
            predecessors++;
        }
    }

    /** Begins the next loads. It stops after a few MiB, because further states would evict the first from the cache. */
    void proceed(ClusterState cluster, PlaneEffects out) {
        while (!hasEnded
                && keys.hasNext()
                && loadedBytes < ReadWindow.MAX_BYTES
                && loadsInFlight < window.size(cluster.knobs().of(MAX_LOADS_IN_FLIGHT))) {
            Key key = keys.next();
            if (loads.isOnDisk(key, cluster)) {
                loadsInFlight++;
                loads.load(cluster.partitionOf(key), key, work, this, out);
            }
        }
        if (isReady()) {
            end(out);
        }
    }

    /**
     * Ends the wait without its loads, because the event has timed out, or the disk has stalled and other owners can
     * serve it. The event and its followers would otherwise stay parked until the disk answers.
     */
    void abandon(PlaneEffects out) {
        if (!hasEnded) {
            end(out);
        }
    }

    @Override
    public boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public void loaded(int sizeBytes, ClusterState cluster, PlaneEffects out) {
        loadsInFlight--;
        loadedBytes += sizeBytes;
        window.ended(sizeBytes);
        proceed(cluster, out);
    }

    private boolean isReady() {
        return !hasEnded && loadsInFlight == 0 && predecessors == 0;
    }

    /** Ends this wait and those that only waited for it. There may be too many of them for a recursion. */
    private void end(PlaneEffects out) {
        ArrayDeque<KeyWait> ready = new ArrayDeque<>(1);
        for (KeyWait next = this; next != null; next = ready.poll()) {
            next.hasEnded = true;
            out.add(new DataEffect.Resume(next.id));
            for (KeyWait follower : next.followers) {
                follower.predecessors--;
                if (follower.isReady()) {
                    ready.add(follower);
                }
            }
        }
    }
}
