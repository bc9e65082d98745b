package dev.gramme.runtime.loops;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.KeyWaits;
import dev.gramme.runtime.traffic.LoopTraffic;
import dev.gramme.runtime.traffic.NodeTraffic;
import dev.gramme.runtime.traffic.RequestTrace;
import dev.gramme.runtime.traffic.Target;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callback of one get, put or listing that a {@link DataLoop} carries out, wrapped so that the request is measured.
 * While the request is in flight, the {@link WaitObserver} tells it what it is waiting for (a replica, the disk, a lock
 * or the loop's queue), and it adds that to the {@link RequestTrace} of its HTTP request. When the answer comes, it
 * counts the operation for {@code gramme top}.
 */
final class TracedRequest<T> implements Consumer<T> {
    private final RequestTrace trace;
    private final DataEvent request;
    private final Consumer<T> client;
    private final LoopTraffic traffic;
    private final long askedNanos;

    /** Null for a listing. */
    private final @Nullable Key key;

    private final @Nullable Target target;
    private long accountedUntilNanos;
    private Wait lastWait = Wait.QUEUE;

    TracedRequest(
            RequestTrace trace,
            DataEvent request,
            Consumer<T> client,
            NodeTraffic node,
            LoopTraffic traffic,
            long askedNanos) {
        this.trace = trace;
        this.request = request;
        this.client = client;
        this.traffic = traffic;
        this.askedNanos = askedNanos;
        this.accountedUntilNanos = askedNanos;
        this.key = keyOf(request);
        this.target = key == null ? listedBy(request) : Target.of(key);
        if (target != null) {
            trace.uses(target, node, askedNanos);
        }
    }

    private static @Nullable Key keyOf(DataEvent request) {
        return switch (request) {
            case DataEvent.Get get -> get.command().key();
            case DataEvent.Put put -> put.command().key();
            case DataEvent.PutTogether batch ->
                batch.puts().getFirst().command().key();
            case DataEvent.Renew renew -> renew.renewal().key();
            default -> null;
        };
    }

    private static @Nullable Target listedBy(DataEvent request) {
        if (request instanceof DataEvent.ListPage(long number, ListCommand.Survey survey)) {
            return listedBy(new DataEvent.ListPage(number, survey.first()));
        }
        return request instanceof DataEvent.ListPage(long number, ListCommand.Keys keys)
                ? Target.of(keys.range())
                : null;
    }

    long askedNanos() {
        return askedNanos;
    }

    /** Attributes the time since the previous call. */
    void waited(Wait wait, long untilNanos) {
        if (untilNanos - accountedUntilNanos > 0) {
            trace.waited(wait, accountedUntilNanos, untilNanos);
            accountedUntilNanos = untilNanos;
        }
    }

    /**
     * Attributes the time since the previous call to what the request's key is waiting for now, according to
     * {@code waits}. Returns false if that tells nothing about this request.
     */
    boolean sample(KeyWaits waits, long untilNanos) {
        Wait wait = key == null ? null : waits.of(key);
        if (wait == null || (wait.kind() == Wait.Kind.LOCK && !mayWaitForLock())) {
            return false;
        }
        lastWait = wait;
        waited(wait, untilNanos);
        return true;
    }

    /** Only writes wait for a transaction's lock. Its release travels as a put too, and never waits. */
    private boolean mayWaitForLock() {
        return request instanceof DataEvent.Put put && !(put.command().action() instanceof Action.Release);
    }

    /** The best guess for a request that has timed out. Listings are not sampled, and wait for replicas. */
    Wait lastWait() {
        return key == null ? new Wait(Wait.Kind.REPLICA, List.of()) : lastWait;
    }

    @Override
    public void accept(T outcome) {
        if (target != null) {
            trace.spent(target, accountedUntilNanos - askedNanos);
            traffic.count(target, request, outcome);
        }
        client.accept(outcome);
    }
}
