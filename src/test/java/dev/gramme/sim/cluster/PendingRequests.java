package dev.gramme.sim.cluster;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The requests of one kind that a process has not answered yet. */
final class PendingRequests<T> {
    private record Request<T>(int loop, Consumer<T> requester) {}

    private final SortedMap<Long, Request<T>> open = new TreeMap<>();
    /** The epoch of the loop's topology when it began to handle each request. */
    private final SortedMap<Long, Long> started = new TreeMap<>();

    void add(long request, int loop, Consumer<T> requester) {
        open.put(request, new Request<>(loop, requester));
    }

    /** Records that the loop begins to handle a request. */
    void recordStart(long request, long epoch) {
        started.put(request, epoch);
    }

    /** Counts the loop's older requests that pass the filter as if they began under this topology. */
    void recordRestart(int loop, long epoch, LongPredicate filter) {
        started.replaceAll(
                (request, began) -> began < epoch && loopOf(request) == loop && filter.test(request) ? epoch : began);
    }

    /** Records that a request has not begun after all, and will begin under a topology that is not known yet. */
    void recordWaiting(long request) {
        started.remove(request);
    }

    /** Removes an answered request. Returns the callback that waits for the answer; null if none does. */
    @Nullable
    Consumer<T> remove(long request) {
        started.remove(request);
        Request<T> found = open.remove(request);
        return found == null ? null : found.requester();
    }

    int count() {
        return open.size();
    }

    /** Returns whether a loop has an unanswered request that passes the filter and began under an older topology. */
    boolean hasOlderThan(int loop, long epoch, LongPredicate filter) {
        return started.entrySet().stream()
                .anyMatch(request -> request.getValue() < epoch
                        && loopOf(request.getKey()) == loop
                        && filter.test(request.getKey()));
    }

    private int loopOf(long request) {
        Request<T> found = open.get(request);
        return found == null ? -1 : found.loop();
    }
}
