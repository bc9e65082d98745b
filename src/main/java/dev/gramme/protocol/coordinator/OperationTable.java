package dev.gramme.protocol.coordinator;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.RetiredBuckets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests in progress in one data loop. The table has three duties:
 *
 * <ul>
 *   <li>It finds the {@link Operation} that a reply belongs to, and wakes operations when their timers are due.
 *   <li>It bounds their number ({@link #isFull}).
 *   <li>It tells ring changes and tombstone purges whether requests from before them are still running
 *       ({@link #isCaughtUp}, {@link #isAnyOlderThan}).
 * </ul>
 */
public final class OperationTable {
    private final int maxRequests;
    /** In the order in which they began. */
    private final Map<Long, Operation> byId = new LinkedHashMap<>();

    /** See {@link #furtherId}. Used only for lookups. */
    private final Map<Long, Operation> byFurtherId = new HashMap<>();

    private final Deadlines deadlines = new Deadlines();

    /** The current epoch. Each operation notes the epoch under which it began. */
    private long epoch;

    private int unanswered;
    /**
     * Operations that are handing their request over to a new one. They must not take its room: see {@link
     * #startInPlaceOf}.
     */
    private int replaced;

    /** Of the unanswered ones, those that this node coordinates. Only they have chosen owners. */
    private int coordinated;
    /** Of the coordinated ones, those that began under an earlier topology. */
    private int underEarlierTopology;

    private boolean isTogether;
    /** The answer of {@link #isFull} while it must not change; null at other times. */
    private @Nullable Boolean fixedFull;

    /** @param epoch of the topology under which requests begin: see {@link #isCaughtUp} */
    public OperationTable(int maxRequests, long epoch) {
        this.maxRequests = maxRequests;
        this.epoch = epoch;
    }

    /** Whether another request must be refused. Answered ones that still wait for a replica hold memory too. */
    public boolean isFull() {
        return fixedFull != null
                ? fixedFull
                : unanswered >= maxRequests
                        || byId.size() - replaced >= maxRequests * (1 + CoordinatorLimits.LINGERING_PER_REQUEST);
    }

    /**
     * Runs {@code start}, which begins the puts of one batch. {@link #isFull} keeps its answer meanwhile, so that the
     * table admits all of them or none.
     */
    public void together(Runnable start) {
        fixedFull = isFull();
        isTogether = true;
        start.run();
        isTogether = false;
        fixedFull = null;
    }

    /**
     * Starts a request that was admitted before: {@link #isFull} is false meanwhile. The forwarded puts of a batch need
     * this when they come back to this node one by one, or a table that fills up in between would refuse only some of
     * them.
     *
     * @param start returns null if the request has begun, else why not
     */
    public PutOutcome.@Nullable Failed admitted(Supplier<PutOutcome.@Nullable Failed> start) {
        Boolean before = fixedFull;
        fixedFull = false;
        PutOutcome.Failed refusal = start.get();
        fixedFull = before;
        return refusal;
    }

    /** Whether requests begin {@link #together} now. */
    public boolean isTogether() {
        return isTogether;
    }

    public int size() {
        return byId.size();
    }

    /** Adds an operation before its first step: see {@link #stepped}. */
    public void add(Operation operation) {
        byId.put(operation.id, operation);
        operation.epoch = epoch;
        operation.counted = true;
        unanswered++;
        coordinated += operation.isCoordinatedHere() ? 1 : 0;
    }

    /**
     * Adds the next stage of a request, such as the gets of a listing after its pages. It inherits the epoch, because
     * it builds on the answers of the owners that the first stage chose. So a ring change goes on waiting for it.
     */
    public void addAfter(Operation finished, Operation next) {
        stepped(finished);
        add(next);
        next.epoch = finished.epoch;
        underEarlierTopology += next.isCoordinatedHere() && next.epoch != epoch ? 1 : 0;
    }

    /**
     * Starts a request that is to take the place of {@code operation}, as when this node coordinates a put that it had
     * forwarded in vain. The old operation does not count meanwhile, or a full table would refuse the request although
     * it adds none.
     *
     * @param start returns null if the new request has begun, else why not
     */
    public PutOutcome.@Nullable Failed startInPlaceOf(
            Operation operation, Supplier<PutOutcome.@Nullable Failed> start) {
        operation.counted = false;
        unanswered--;
        replaced++;
        PutOutcome.Failed refusal = start.get();
        replaced--;
        if (refusal != null) {
            operation.counted = true;
            unanswered++;
        }
        return refusal;
    }

    /** Null if nothing waits for a reply with this id: it is late, duplicated, or meant for an earlier boot. */
    public @Nullable Operation get(long id) {
        Operation operation = byId.get(id);
        return operation != null ? operation : byFurtherId.get(id);
    }

    /** Returns another id whose replies go to {@code operation}, which can then tell two requests to one node apart. */
    public long furtherId(Operation operation, EventContext event) {
        // Copy the bit that says whether the operation began with the news of its table's deletion. The present state
        // of the bucket would let one that began before pass for informed.
        long id = event.out().nextId(RequestOrigin.COORDINATOR) | (operation.id & RetiredBuckets.KNOWN);
        byFurtherId.put(id, operation);
        operation.furtherIds =
                Stream.concat(operation.furtherIds.stream(), Stream.of(id)).toList();
        return id;
    }

    /** A snapshot, in the order in which they began. */
    public List<Operation> all() {
        return List.copyOf(byId.values());
    }

    /**
     * Whether a request on {@code partition} is in progress that began under an older fence. The next purge must wait
     * for such requests.
     */
    public boolean isAnyOlderThan(int partition, PurgeFence fence) {
        return byId.values().stream().anyMatch(each -> each.partition == partition && each.fence.isOlderThan(fence));
    }

    /**
     * Updates the counts, and removes {@code operation} if it is finished or else sets its timer. Call this after
     * anything that may have changed the operation, or it may never be woken or removed. A repeated call is harmless.
     */
    public void stepped(Operation operation) {
        if (operation.counted && operation.isAnswered()) {
            operation.counted = false;
            unanswered--;
            if (operation.isCoordinatedHere()) {
                coordinated--;
                underEarlierTopology -= operation.epoch == epoch ? 0 : 1;
            }
        }
        if (operation.isFinished()) {
            if (byId.remove(operation.id) != null) {
                operation.furtherIds.forEach(byFurtherId::remove);
                operation.release();
            }
        } else if (operation.wakeNanos() < operation.armedNanos) {
            // Timers are never cancelled. If the time has moved later, the old timer wakes the operation early.
            operation.armedNanos = operation.wakeNanos();
            deadlines.add(operation.armedNanos, operation.id);
        }
    }

    /** Returns the earliest timer of an operation in progress; {@link Operation#NEVER} if there is none. */
    public long dueNanos() {
        // Most requests end long before their timers. Drop those timers, or each would wake the loop for nothing.
        while (!deadlines.isEmpty() && !byId.containsKey(deadlines.firstId())) {
            deadlines.poll();
        }
        return deadlines.isEmpty() ? Operation.NEVER : deadlines.firstNanos();
    }

    public void wakeDue(EventContext event) {
        while (deadlines.isDue(event.nanos())) {
            Operation operation = byId.get(deadlines.poll());
            if (operation != null) {
                operation.armedNanos = Operation.NEVER;
                operation.wake(event);
                stepped(operation);
            }
        }
    }

    /** Requests begin under the topology of this epoch from now on. */
    public void topologyChanged(long next) {
        if (next != epoch) {
            epoch = next;
            underEarlierTopology = coordinated;
        }
    }

    /**
     * Whether every unanswered request that this node coordinates began under the present topology. A request keeps the
     * owners with which it began, so other nodes may build on this node's topology only then.
     */
    public boolean isCaughtUp() {
        return underEarlierTopology == 0;
    }
}
