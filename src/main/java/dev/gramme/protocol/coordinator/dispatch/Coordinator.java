package dev.gramme.protocol.coordinator.dispatch;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.BundleSizes;
import dev.gramme.protocol.coordinator.CommandRequest;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.CoordinatorLimits;
import dev.gramme.protocol.coordinator.IncompleteReplicas;
import dev.gramme.protocol.coordinator.MissedBases;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.OperationTable;
import dev.gramme.protocol.coordinator.OwnDisk;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.coordinator.Proposer;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.ReplicaSelector;
import dev.gramme.protocol.coordinator.ReplyTarget;
import dev.gramme.protocol.coordinator.RestartedOwners;
import dev.gramme.protocol.coordinator.StoredSize;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.coordinator.get.GetOperation;
import dev.gramme.protocol.coordinator.list.DotsOperation;
import dev.gramme.protocol.coordinator.list.HintedOperation;
import dev.gramme.protocol.coordinator.list.Pages;
import dev.gramme.protocol.coordinator.list.SurveyOperation;
import dev.gramme.protocol.coordinator.put.ForwardedCommand;
import dev.gramme.protocol.coordinator.put.ForwardedPutFilter;
import dev.gramme.protocol.coordinator.put.Offers;
import dev.gramme.protocol.coordinator.put.PutOperation;
import dev.gramme.protocol.coordinator.put.WaitingChanges;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.hedge.Hedging;
import dev.gramme.protocol.core.replica.LocalReplica;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for the requests of one data loop (DeCandia et al. 2007, 4.5).
 *
 * <p>A request becomes an {@link Operation}, to which the coordinator passes all later events:
 *
 * <ul>
 *   <li>A get becomes a {@link GetOperation}, and a listing begins in {@link Pages} or a {@link SurveyOperation}.
 *   <li>A put becomes a {@code PutOperation} if this node is the best one to coordinate it, and otherwise a
 *       {@link ForwardedCommand}, which sends it to a node that calls {@link #coordinatePut}.
 *   <li>A request that this node coordinates in a strong bucket goes to the {@link Proposer}.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class Coordinator {
    /** Writes over smaller values reserve nothing for them, so they are served even if memory is short. */
    private static final Knob UNCOUNTED_BYTES = new Knob("uncounted stored value", 16 << 10, 16);

    /** The refusal of an owner that {@linkplain ReplicaSelector#leavesToFallback leaves a put to a fallback}. */
    public static final PutOutcome.Failed NO_FENCES =
            new PutOutcome.Failed(Failure.UNAVAILABLE, "this node has not heard from the other owners: try again");

    private final CoordinatorContext context;
    private final OperationTable operations;
    private final ForwardedPutFilter forwardedPuts;

    /** @param epoch of the current topology: see {@link #isCaughtUp} */
    public Coordinator(
            CoordinatorLimits limits,
            LocalReplica local,
            OwnDisk ownDisk,
            Hedging hedging,
            Proposer proposer,
            long epoch) {
        this.operations = new OperationTable(limits.maxRequests(), epoch);
        this.context = new CoordinatorContext(
                limits,
                local,
                ownDisk,
                new PeerLatency(limits.maxInFlightPerPeer()),
                hedging,
                new IncompleteReplicas(),
                new RestartedOwners(limits.self()),
                new MissedBases(),
                operations,
                new WaitingChanges(),
                new BundleSizes(),
                proposer);
        this.forwardedPuts = new ForwardedPutFilter(limits.self());
    }

    /** A client of this node gets a key. */
    public void get(long client, GetCommand command, EventContext event) {
        GetOperation.start((outcome, at) -> at.out().getDone(client, outcome), command, event, context);
    }

    /** Another part of this loop gets a key. */
    public void get(Consumer<GetOutcome> then, GetCommand command, EventContext event) {
        GetOperation.start((outcome, at) -> then.accept(outcome), command, event, context);
    }

    /**
     * A client of this node wants a page of a listing, or the ids of all members' latest writes
     * ({@link DotsOperation}).
     */
    public void list(long client, ListCommand command, EventContext event) {
        switch (command) {
            case ListCommand.Page page -> Pages.start(client, page, event, context);
            case ListCommand.ExpiredItems items -> context.local().listExpired(client, items, event);
            case ListCommand.DueTables tables -> context.local().listDueTables(client, tables, event);
            case ListCommand.Survey survey -> SurveyOperation.start(client, survey, event, context);
            case ListCommand.Hinted hinted -> HintedOperation.start(client, hinted, event, context);
            case ListCommand.Dots dots -> DotsOperation.start(client, dots, event, context);
        }
    }

    /** Another node has forwarded a page of a strong bucket. */
    public void coordinatePage(NodeId from, Message.CoordinatePage request, EventContext event) {
        Pages.serve(from, request, event, context);
    }

    /**
     * A client of this node puts a key. The best candidate coordinates the put: mostly an owner, which may be this node
     * or another.
     */
    public void put(long client, PutCommand command, EventContext event) {
        long storedBytes = StoredSize.of(command.key(), command.memory(), event, context);
        // The put holds both the old state and the new one.
        if (storedBytes > event.knob(UNCOUNTED_BYTES) && !command.memory().take(2 * storedBytes)) {
            event.out().putDone(client, PutOutcome.NO_MEMORY);
            return;
        }
        PutCommand dated = context.local().withRequestTime(command, event);
        if (!canDate(command, dated, event)) {
            event.out().putDone(client, new PutOutcome.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED));
            return;
        }
        route(CommandRequest.of(new ReplyTarget.Client(client), dated, event), event, context);
    }

    /**
     * Whether this node knows the time well enough for the write.
     *
     * @param dated {@code asked} with this node's time. Their expiries differ if a time to live applies
     */
    private static boolean canDate(PutCommand asked, PutCommand dated, EventContext event) {
        long expiresMillis = dated.action().expiresMillis();
        ConflictPolicy policy = event.cluster().policy(dated.key());
        return switch (event.now().trust()) {
            // The clock is not set or not checked yet, and may be far behind. A write that depends on its time could be
            // acknowledged and yet expire at once, lose to an older write, or look too old to a strong key.
            case UNKNOWN ->
                expiresMillis == 0 && policy != ConflictPolicy.LAST_WRITE_WINS && policy != ConflictPolicy.STRONG;
            // The machine's clock has jumped forward, and a time to live would count from the later time. In a strong
            // bucket, a lease could then outlast its holder by the whole jump.
            case JUMPED -> expiresMillis == asked.action().expiresMillis() || policy != ConflictPolicy.STRONG;
            case UNCONFIRMED, CONFIRMED -> true;
        };
    }

    /** Another part of this loop writes a key. {@code then} must not begin other requests. */
    public void put(Consumer<PutOutcome> then, PutCommand command, EventContext event) {
        route(CommandRequest.of(new ReplyTarget.Local(then), command, event), event, context);
    }

    /**
     * Runs {@code start}, which begins or continues the puts of one batch, so that they stay in step: none of them
     * waits to share a version, and the limits on requests and messages admit all of them or none.
     */
    public void together(Runnable start) {
        operations.together(() -> inBundles(start));
    }

    /**
     * Runs a step in which the puts of a batch may begin here, or go on to another node. During the step, a peer has
     * room for all of their messages or for none, and the memory of their states is limited as a whole.
     */
    private void inBundles(Runnable step) {
        context.latency().together(() -> context.bundleSizes().together(step));
    }

    /**
     * Coordinates a command here if this node is the best candidate. Forwards it if another node is, or if this node
     * refuses it for a reason that need not hold elsewhere.
     */
    public static void route(CommandRequest request, EventContext event, CoordinatorContext context) {
        PutOutcome.Failed refusal = context.operations().isFull()
                ? Admission.overloaded(event)
                : Admission.refusal(request, event.cluster());
        if (refusal != null) {
            request.answer(refusal, event);
            return;
        }
        List<NodeId> candidates = ReplicaSelector.coordinators(request, event, context);
        boolean isBestHere = !candidates.isEmpty() && candidates.getFirst().equals(context.self());
        if (candidates.isEmpty()) {
            refusal = request.isStrong()
                    ? context.proposer().noMajority(request.partition(), event)
                    : Admission.tooFewNodes(request, 0, request.needed(), event, context);
        } else if (isBestHere) {
            refusal = begin(request, event, context);
        } else {
            // Not a real refusal: it leads to forwarding below, and the client gets it only if that yields
            // no better answer.
            refusal = ForwardedCommand.UNREACHABLE;
        }
        if (refusal == null) {
            return;
        }
        if (refusal.failure().isFinal()) {
            request.answer(refusal, event);
        } else {
            ForwardedCommand.start(request, candidates, isBestHere, refusal, event, context);
        }
    }

    /** Returns null if the put has begun here; else why nothing was written. */
    private static PutOutcome.@Nullable Failed begin(
            CommandRequest request, EventContext event, CoordinatorContext context) {
        if (!(request.asPlainPut() instanceof PutRequest put)) {
            return context.proposer().propose(request, /* mayHaveActed= */ false, event, context);
        }
        return context.sharedVersions().enqueue(put, event, context) ? null : PutOperation.start(put, event, context);
    }

    /**
     * A client of this node renews the expiry of what it has read. This node coordinates that itself, as an owner or
     * not: a renewal creates no new version.
     */
    public void renew(long client, Renewal renewal, EventContext event) {
        PutRequest request = PutRequest.of(new ReplyTarget.Client(client), renewal, event);
        // The renewal was made for a bucket that was not strong. Carried out now, it would bypass Paxos.
        if (event.cluster().policy(renewal.key()) == ConflictPolicy.STRONG) {
            request.answer(
                    new PutOutcome.Failed(Failure.UNAVAILABLE, "the bucket has just become strong: try again"), event);
        } else {
            PutOutcome.Failed refusal = Admission.refusal(request, event.cluster());
            if (refusal == null) {
                refusal = PutOperation.start(request, event, context);
            }
            if (refusal != null) {
                request.refuse(refusal, context, event);
            }
        }
    }

    /**
     * Whether the request is a duplicate of a forwarded put that came before: see {@link
     * ForwardedPutFilter#isDuplicate}.
     */
    public boolean isDuplicate(NodeId from, Message.KeyRequest request) {
        return request instanceof Message.CoordinatePut put && forwardedPuts.isDuplicate(from, put);
    }

    /**
     * A peer forwards its client's put. This node coordinates it, as an owner or as a fallback, and never forwards it
     * again. Duplicates were dropped before ({@link #isDuplicate}).
     */
    public void coordinatePut(NodeId from, Message.CoordinatePut message, EventContext event) {
        if (!forwardedPuts.turnsAway(from, message, event)) {
            ReplyTarget peer = new ReplyTarget.Peer(from, message.id(), message.offerEndMillis());
            CommandRequest request = CommandRequest.of(peer, message.command(), event);
            if (!Offers.declines(request, event, context)) {
                coordinateHere(from, request, event);
            }
        }
    }

    private void coordinateHere(NodeId from, CommandRequest request, EventContext event) {
        PutOutcome.Failed refusal = Admission.refusal(request, event.cluster());
        // A read of a strong key needs no round of votes if the owners' states agree.
        if (request.isRead() && context.proposer().look(request, event, context)) {
            return;
        }
        if (refusal == null && ReplicaSelector.leavesToFallback(request, from, event.cluster(), context.self())) {
            refusal = NO_FENCES;
        } else if (refusal == null) {
            refusal = begin(request, event, context);
        }
        if (refusal != null) {
            request.refuse(refusal, context, event);
        }
    }

    /**
     * Returns the only key whose state this node reads or writes when it gets a reply with this id. Null if there may
     * be others: a listing gets its next keys at once, and if no request here has the id, a background task may.
     */
    public @Nullable Key onlyKeyAfterReply(long id) {
        Operation operation = operations.get(id);
        return operation == null ? null : operation.onlyKey();
    }

    /** Hands a reply to the request that waits for it, if there is one here. */
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        Operation operation = operations.get(reply.id());
        if (operation != null) {
            operation.replied(from, reply, event);
            operations.stepped(operation);
        }
    }

    /** Tells the request with this id that its exchange with {@code node} is advancing, if it is in progress here. */
    public void progressed(NodeId node, long request, EventContext event) {
        Operation operation = operations.get(request);
        if (operation != null) {
            operation.progressed(node, event);
            operations.stepped(operation);
        }
    }

    /** Tells the request with this id that a message of it did not arrive, if it is in progress here. */
    public void undeliverable(NodeId to, long request, EventContext event) {
        Operation operation = operations.get(request);
        if (operation != null) {
            operation.undeliverable(to, event);
            operations.stepped(operation);
        }
    }

    /** Takes over a new view of the cluster, which may come with a new topology: see {@link #isCaughtUp}. */
    public void viewChanged(EventContext event) {
        context.restartedOwners().viewChanged(event);
        operations.topologyChanged(event.cluster().view().topology().epoch());
        inBundles(() -> {
            for (Operation operation : operations.all()) {
                operation.viewChanged(event);
                operations.stepped(operation);
            }
        });
    }

    public void tick(EventContext event) {
        // The puts of a batch are due at the same time, and go on to the same node.
        inBundles(() -> operations.wakeDue(event));
    }

    /** When {@link #tick} has work next; {@link Operation#NEVER} without requests. */
    public long dueNanos() {
        return operations.dueNanos();
    }

    /** Tells what the unanswered requests wait for, the oldest first. */
    public void describeWaits(Wait.Observer observer) {
        for (Operation operation : operations.all()) {
            if (!operation.isAnswered()) {
                operation.describeWait(observer);
            }
        }
    }

    /** How many requests are in progress, with the answered ones that still wait for a replica. */
    public int requestsInFlight() {
        return operations.size();
    }

    /** Whether every unanswered request that this node coordinates began under the present topology. */
    public boolean isCaughtUp() {
        return operations.isCaughtUp();
    }

    /**
     * Whether a request on {@code partition} is in progress that began before the purge with {@code fence}. That purge
     * must wait for it.
     */
    public boolean hasOlderRequests(int partition, PurgeFence fence) {
        return operations.isAnyOlderThan(partition, fence);
    }

    /** Slows down the writes to a strong bucket whose change history has fallen behind: see {@link Proposer#pace}. */
    public void pace(ShardMessage.Pace pace, EventContext event) {
        context.proposer().pace(pace, event, context);
    }
}
