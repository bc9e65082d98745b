package dev.gramme.protocol.dataplane.reads;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.Hedging;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.PlaneEffects;
import dev.gramme.protocol.dataplane.StaleRequestGuard;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds back (<em>parks</em>) the events whose keys are not in memory, while other threads read them. Waiting for the
 * disk would delay all other keys of the data loop too. Not thread-safe.
 *
 * <p>A parked event has not begun. When it resumes, it is checked like an event that the network has delayed, so
 * neither a ring change nor a purge of tombstones has to wait for it. A client's request resumes only while its client
 * still waits, because the client may have written something newer afterwards.
 *
 * <p>{@link #admits} parks an event and starts a {@link KeyWait}. When its keys are loaded, the runtime delivers a
 * {@link DataEvent.Resumed}, for which the plane calls {@link #unwrap} and then {@link #resume}. Requests for one key
 * resume in order of arrival. Background work is parked too, but is neither ordered nor timed out.
 *
 * <p>This node's disk is just one replica. While it is much slower than the peers' reads, requests that the other
 * owners can serve do not wait for it ({@link KeyLoads#isBypassed}).
 */
public final class ParkedEvents {
    /** Beyond this, clients get the answer "overloaded", and messages are dropped. */
    public static final int MAX_EVENTS = 8_192;

    /** The size of the messages that all loops of a node park. Further ones make their loop wait for the disk. */
    static final int MAX_MESSAGE_BYTES = 16 << 20;

    /**
     * The longest wait, whatever the request's timeout. A strong key remembers its recent writes only for a while, so a
     * retry that waited longer could be applied twice.
     */
    static final int MAX_WAIT_MILLIS = RequestOptions.DEFAULT_TIMEOUT_MILLIS;

    private static final String TOO_MANY =
            "more than " + MAX_EVENTS + " requests already wait for this node's disk: try again later";
    private static final String TOO_SLOW =
            "this node's disk did not read the key in time: try again, or ask another node";

    private static final class Parked {
        private final KeyWait wait;
        private final Key firstKey;
        /** The keys for which later requests must queue behind this one; empty for background work. */
        private final List<Key> orderedKeys;

        private final long sinceNanos;
        /** The writes that were being refused, after a pause of the process, when the event arrived. */
        private final StaleRequestGuard.Refused refused;

        private final int messageBytes;

        /** Null once its time is over. */
        private @Nullable DataEvent event;

        Parked(
                DataEvent event,
                KeyWait wait,
                Key firstKey,
                List<Key> orderedKeys,
                long sinceNanos,
                StaleRequestGuard.Refused refused) {
            this.event = event;
            this.wait = wait;
            this.firstKey = firstKey;
            this.orderedKeys = orderedKeys;
            this.sinceNanos = sinceNanos;
            this.refused = refused;
            this.messageBytes =
                    event instanceof DataEvent.Received received ? MessageCodec.sizeHint(received.message()) : 0;
        }
    }

    private final KeyLoads loads;
    private final Hedging hedging;
    private final StaleRequestGuard guard;
    private final int maxMessageBytes;
    private final Map<Long, Parked> byId = new LinkedHashMap<>();

    /** By key, the wait of the last request that has not resumed yet. Used only for lookups. */
    private final Map<Key, KeyWait> lastOfKey = new HashMap<>();

    private long lastId;
    private long messageBytes;

    public ParkedEvents(KeyLoads loads, Hedging hedging, StaleRequestGuard guard, int loops) {
        this.hedging = hedging;
        this.loads = loads;
        this.guard = guard;
        this.maxMessageBytes = MAX_MESSAGE_BYTES / loops;
    }

    /**
     * Whether this is a request that must not be handled now, because one of its keys is only on the disk or has an
     * earlier request parked. A message is not held back if the parked messages are too large already.
     */
    public boolean holdsBackRequest(DataEvent event, ClusterState cluster) {
        List<Key> keys = EventKeys.ofRequest(event);
        for (int i = 0; i < keys.size(); i++) {
            if (lastOfKey.containsKey(keys.get(i)) || loads.isOnDisk(keys.get(i), cluster)) {
                // If the disk is stalled and other owners can serve the request, it skips the disk. It only queues
                // behind a parked request for its key, at most until the next tick. Any other request is held back,
                // except a message for which there are no bytes left: the loop then reads its key itself. On a hung
                // disk that would stop the loop, so such a message is held back too, and refused.
                return bypassesDisk(event, keys.get(i), cluster)
                        ? lastOfKey.containsKey(keys.get(i)) && !isFullFor(event)
                        : hasBytesFor(event) || loads.isHung();
            }
        }
        return false;
    }

    private boolean bypassesDisk(DataEvent event, Key key, ClusterState cluster) {
        return loads.isStalled(key, cluster) && EventKeys.mayGoElsewhere(event, cluster);
    }

    /** On a hung disk, reads stay in flight after their events have timed out, so they count towards the limit too. */
    private boolean isFullFor(DataEvent event) {
        return byId.size() >= MAX_EVENTS || !hasBytesFor(event) || (loads.isHung() && loads.inFlight() >= MAX_EVENTS);
    }

    private boolean hasBytesFor(DataEvent event) {
        return messageBytes < maxMessageBytes || !(event instanceof DataEvent.Received);
    }

    /** Returns whether to handle the event now. If not, it is parked or refused. */
    public boolean admits(DataEvent event, EventContext context, PlaneEffects out) {
        if (!holdsBackRequest(event, context.cluster())) {
            return admits(event, EventKeys.ofBackgroundWork(event, context.cluster()), context, out);
        }
        if (!isFullFor(event)) {
            List<Key> keys = EventKeys.ofRequest(event);
            out.count(MetricEvent.REQUEST_WAITED_FOR_DISK);
            park(event, keys, keys, context, out);
        } else {
            refuse(event, TOO_MANY, out);
        }
        return false;
    }

    /** The same for other work than a request. That is never refused: if there is no room, its loop reads the keys. */
    boolean admits(DataEvent event, List<Key> keys, EventContext context, PlaneEffects out) {
        if (keys.isEmpty()
                || byId.size() >= MAX_EVENTS
                || !hasBytesFor(event)
                || bypassesDisk(event, keys.getFirst(), context.cluster())) {
            return true;
        }
        for (int i = 0; i < keys.size(); i++) {
            if (loads.isOnDisk(keys.get(i), context.cluster())) {
                park(event, keys.subList(i, keys.size()), List.of(), context, out);
                return false;
            }
        }
        return true;
    }

    private void park(DataEvent event, List<Key> keys, List<Key> orderedKeys, EventContext context, PlaneEffects out) {
        KeyWait wait =
                new KeyWait(++lastId, keys, event instanceof DataEvent.Loaded loaded ? loaded.work() : null, loads);
        Parked parked = new Parked(event, wait, keys.getFirst(), orderedKeys, context.nanos(), guard.refused());
        byId.put(lastId, parked);
        messageBytes += parked.messageBytes;
        for (Key key : orderedKeys) {
            KeyWait earlier = lastOfKey.put(key, wait);
            if (earlier != null) {
                wait.follow(earlier);
            }
        }
        wait.proceed(context.cluster(), out);
    }

    /** Returns the parked event that {@code event} resumes; {@code event} itself if there is none. */
    public DataEvent unwrap(DataEvent event) {
        return event instanceof DataEvent.Resumed resumed
                ? Objects.requireNonNullElse(Objects.requireNonNull(byId.get(resumed.id())).event, event)
                : event;
    }

    /** Removes an event whose wait has ended. Returns whether to handle it. */
    public boolean resume(long id, EventContext context) {
        Parked parked = Objects.requireNonNull(byId.remove(id));
        messageBytes -= parked.messageBytes;
        // The entry stays if a later request for the key has taken it over.
        parked.orderedKeys.forEach(key -> lastOfKey.remove(key, parked.wait));
        expireIfDue(parked, context);
        // If a forwarded put has waited here for a second or more, its sender may have written it through another
        // coordinator since, and the key may have been deleted again. Refuse it, as after a pause of the process.
        boolean isAbandoned = parked.event instanceof DataEvent.Received
                && context.nanos() - parked.sinceNanos >= StaleRequestGuard.PAUSE_NANOS;
        guard.alsoRefuse(isAbandoned ? StaleRequestGuard.Refused.ALL_WRITES : parked.refused);
        return parked.event != null;
    }

    public boolean holdsRequestFor(Key key) {
        return lastOfKey.containsKey(key);
    }

    public boolean isBusy() {
        return !byId.isEmpty();
    }

    public void tick(EventContext context, PlaneEffects out) {
        // The disk is stalled when a read takes longer than a get would wait for a peer before it hedges.
        long timeoutNanos = Math.max(
                Hedging.MIN_HEDGE_DELAY_NANOS, hedging.hedgeDelayNanos(RequestKind.READ, KeyLoads.HUNG_MILLIS));
        long farNanos = context.cluster().sites().roundTripMillis() * EventContext.NANOS_PER_MILLI;
        loads.checkForStall(timeoutNanos + farNanos, context.nanos());
        for (Parked parked : byId.values()) {
            expireIfDue(parked, context);
            // The event has timed out, or the other owners can serve it. Either way it need not wait for its keys.
            if (parked.event == null || bypassesDisk(parked.event, parked.firstKey, context.cluster())) {
                parked.wait.abandon(out);
            }
        }
    }

    private static void expireIfDue(Parked parked, EventContext context) {
        DataEvent event = parked.event;
        if (event == null || parked.orderedKeys.isEmpty()) {
            return;
        }
        long maxNanos = Math.min(MAX_WAIT_MILLIS, DataEvent.timeoutMillis(event)) * EventContext.NANOS_PER_MILLI;
        if (context.nanos() - parked.sinceNanos >= maxNanos) {
            parked.event = null;
            refuse(event, TOO_SLOW, context.out());
        }
    }

    private static void refuse(DataEvent event, String why, Effects out) {
        out.count(MetricEvent.REQUEST_REFUSED_OVERLOADED);
        PutOutcome notWritten = new PutOutcome.Failed(Failure.OVERLOADED, why);
        switch (event) {
            case DataEvent.Get get -> out.getDone(get.request(), new GetOutcome.Failed(Failure.OVERLOADED, why));
            case DataEvent.Put put -> out.putDone(put.request(), notWritten);
            case DataEvent.Renew renew -> out.putDone(renew.request(), notWritten);
            case DataEvent.PutTogether batch -> batch.puts().forEach(put -> out.putDone(put.request(), notWritten));
            default -> {
                // A message of another node is dropped without a reply, as if the network had lost it.
            }
        }
    }
}
