package dev.gramme.protocol.dataplane.background;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.RequestIds;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Measures the latency of one data plane, so that background work can be throttled when it slows clients down. It sees
 * each event before the plane does and the resulting effects afterwards, and times a request from its event to the
 * effect that answers it.
 *
 * <p>It reports how long clients wait for answers, how long other nodes wait until a write that they coordinate is
 * durable here, how late the plane's timer events (ticks) come, and how many events are queued then.
 *
 * <p>Hints, repairs and requests for internal keys do not count, or they would throttle a node that has no clients. Not
 * thread-safe.
 */
public final class ForegroundLatency {
    /**
     * Writes of other nodes that are measured at once. Beyond that, the oldest ones are forgotten, because some are
     * never answered: their node has given up, or needs to know more first.
     */
    static final int MAX_WATCHED = 8_192;

    private record FromPeer(NodeId from, long id) {}

    private final BackgroundAdmission control;
    /** When each unanswered request of a client arrived, by its id; likewise {@link #writes} for other nodes. */
    private final Map<Long, Long> requests = new HashMap<>();

    private final Map<FromPeer, Long> writes = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<FromPeer, Long> eldest) {
            return size() > MAX_WATCHED;
        }
    };

    public ForegroundLatency(BackgroundAdmission control) {
        this.control = control;
    }

    /**
     * Starts to measure the request that the event brings.
     *
     * @param tickDueNanos when the next tick was due
     */
    public void eventBegins(DataEvent event, long tickDueNanos, long nowNanos) {
        if (event instanceof DataEvent.Put put
                && BackupContents.isOfClient(put.command().key())) {
            requests.put(put.request(), nowNanos);
        } else if (event instanceof DataEvent.Renew renew) {
            requests.put(renew.request(), nowNanos);
        } else if (event instanceof DataEvent.Get get
                && BackupContents.isOfClient(get.command().key())) {
            requests.put(get.request(), nowNanos);
        } else if (event instanceof DataEvent.Received(NodeId from, Message.ReplicaPut put)
                && RequestIds.originOf(put.id()) == RequestOrigin.COORDINATOR
                && BackupContents.isOfClient(put.key())) {
            writes.put(new FromPeer(from, put.id()), nowNanos);
        } else if (event instanceof DataEvent.Received(NodeId from, VoteRequest vote)
                && !(vote instanceof VoteRequest.Look)
                && BackupContents.isOfClient(vote.key())) {
            // A look is left out because it writes nothing. Its quick answers would hide slow writes.
            writes.put(new FromPeer(from, vote.id()), nowNanos);
        } else if (event instanceof DataEvent.Tick(int queued)) {
            control.observe(LatencySignal.LATE_TICKS, Math.max(0, nowNanos - tickDueNanos), nowNanos);
            control.observe(LatencySignal.QUEUED_EVENTS, queued, nowNanos);
        }
    }

    /** Ends the measurement of requests that these effects answer. */
    public void eventEnds(List<DataEffect> effects, long nowNanos) {
        for (int i = 0; i < effects.size(); i++) {
            DataEffect effect = effects.get(i);
            if (effect instanceof DataEffect.Answer(long request, PutOutcome outcome)) {
                observe(LatencySignal.PUTS, requests.remove(request), nowNanos);
            } else if (effect instanceof DataEffect.Answer(long request, GetOutcome outcome)) {
                observe(LatencySignal.GETS, requests.remove(request), nowNanos);
            } else if (effect instanceof DataEffect.Send(NodeId to, Message.ReplicaPutReply reply, long deadline)) {
                observe(LatencySignal.REPLICA_WRITES, writes.remove(new FromPeer(to, reply.id())), nowNanos);
            } else if (effect instanceof DataEffect.Send(NodeId to, Vote vote, long deadline)) {
                observe(LatencySignal.REPLICA_WRITES, writes.remove(new FromPeer(to, vote.id())), nowNanos);
            }
        }
    }

    private void observe(LatencySignal what, @Nullable Long since, long nowNanos) {
        if (since != null) {
            control.observe(what, nowNanos - since, nowNanos);
        }
    }
}
