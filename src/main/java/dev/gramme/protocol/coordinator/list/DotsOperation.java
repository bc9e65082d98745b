package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds out which writes exist in the cluster now. A background delete of many keys begins with this, because it must
 * spare the versions that are written while it runs.
 *
 * <p>This operation asks all members for their <i>last dots</i>, the highest of each actor so far, and joins the
 * answers into one causal context, which covers the earlier writes and no later one.
 *
 * <p>The result lacks the dots of members that are down or stay silent. The delete does not fail for that: it judges
 * their versions by their timestamps instead, which is less exact.
 */
public final class DotsOperation extends Operation {
    /** Times that a member is asked if it is silent or unreachable: the connection may come back at once. */
    private static final int ATTEMPTS = 3;

    private final long client;
    private final CoordinatorContext context;
    private final SortedSet<NodeId> waiting = new TreeSet<>();
    /** The members whose dots are missing, including an evicted one and those that are no longer awaited. */
    private final SortedSet<NodeId> missing = new TreeSet<>();

    private CausalContext last = CausalContext.EMPTY;
    private int attempts;
    private long timeoutAtNanos;
    private boolean answered;

    private DotsOperation(long client, ListCommand.Dots command, EventContext event, CoordinatorContext context) {
        // A purge waits for the operations whose fence is lower than its own. This one writes nothing, so it takes the
        // highest fence and holds up no purge.
        super(event.out().nextId(RequestOrigin.COORDINATOR), command.partition(), PurgeFence.HIGHEST);
        this.client = client;
        this.context = context;
    }

    public static void start(long client, ListCommand.Dots command, EventContext event, CoordinatorContext context) {
        GetOutcome.Failed refusal =
                Admission.refusal(/* needed= */ 1, Quorum.SLOPPY, /* partition= */ 0, event, context);
        if (refusal != null) {
            event.out().listDone(client, new ListOutcome.Failed(refusal.failure(), refusal.detail()));
            return;
        }
        DotsOperation operation = new DotsOperation(client, command, event, context);
        context.operations().add(operation);
        operation.askAll(event);
        context.operations().stepped(operation);
    }

    private void askAll(EventContext event) {
        missing.addAll(event.cluster().view().topology().membersAndEvicted());
        for (NodeId member : event.cluster().view().topology().members()) {
            if (!member.equals(context.self()) && event.cluster().view().mayAnswer(member)) {
                waiting.add(member);
            }
        }
        // Dots are not on the disk, so the answer comes at once.
        context.local().list(request(), event, (reply, at) -> {
            if (reply instanceof ListReply.Dots own) {
                take(context.self(), own);
            }
        });
        ask(event);
    }

    private ListRequest request() {
        return new ListRequest.Dots(id, partition);
    }

    private void ask(EventContext event) {
        attempts++;
        timeoutAtNanos = event.nanosIn(context.limits().replicaTimeoutMillis()
                + event.cluster().sites().roundTripMillis());
        waiting.forEach(member -> event.out().send(member, request()));
        answerIfComplete(event);
    }

    private void take(NodeId from, ListReply.Dots reply) {
        if (reply.status() == ReplicaStatus.OK) {
            last = last.join(reply.last());
            missing.remove(from);
        }
    }

    private void answerIfComplete(EventContext event) {
        if (waiting.isEmpty() && !answered) {
            answered = true;
            event.out().listDone(client, new ListOutcome.Dots(last, missing.isEmpty()));
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply message, EventContext event) {
        if (message instanceof ListReply.Dots reply && waiting.remove(from)) {
            take(from, reply);
            answerIfComplete(event);
        }
    }

    @Override
    public void viewChanged(EventContext event) {
        waiting.removeIf(member -> !event.cluster().view().mayAnswer(member));
        answerIfComplete(event);
    }

    @Override
    public void wake(EventContext event) {
        if (event.nanos() < timeoutAtNanos) {
            return;
        }
        if (attempts == ATTEMPTS) {
            waiting.clear();
            answerIfComplete(event);
        } else {
            ask(event);
        }
    }

    @Override
    public long wakeNanos() {
        return timeoutAtNanos;
    }

    @Override
    public boolean isFinished() {
        return answered;
    }
}
