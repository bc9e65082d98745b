package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.ListCommand;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Lets an owner merge a {@link StrongPage}, and a second owner if the first is slow. If that fails, this node collects
 * the names itself and gets each value, which also yields the proper error if too few owners are left.
 */
final class ForwardedPage extends Operation {
    private final MergedPage.Receiver receiver;
    private final ListCommand.Keys command;
    private final int needed;
    private final CoordinatorContext context;
    private final PageHedge hedge;
    private final List<NodeId> unasked;
    private final SortedSet<NodeId> waiting = new TreeSet<>();
    private final long deadlineNanos;
    private long giveUpNanos;
    private boolean isOver;

    ForwardedPage(
            MergedPage.Receiver receiver,
            ListPlan.Admitted plan,
            long deadlineNanos,
            EventContext event,
            CoordinatorContext context) {
        // A page is never written anywhere, so it takes the highest fence, which holds up no purge.
        super(event.nextId(plan.command().bucket()), plan.command().partition(), PurgeFence.HIGHEST);
        this.receiver = receiver;
        this.command = (ListCommand.Keys) plan.command();
        this.needed = plan.needed();
        this.context = context;
        this.hedge = new PageHedge(RequestKind.FORWARDED_PAGE, context);
        this.unasked = new ArrayList<>(plan.candidates());
        this.deadlineNanos = deadlineNanos;
        unasked.remove(context.self());
    }

    void start(EventContext event) {
        context.operations().add(this);
        renewTimeout(event);
        askNextIfNoneIsAwaited(event);
        context.operations().stepped(this);
    }

    /**
     * Allows for the round trip to the owner and for its own to the others, but leaves half of the remaining time for
     * {@link #listHere}.
     */
    private void renewTimeout(EventContext event) {
        int roundTripMillis = event.cluster().sites().roundTripMillis();
        giveUpNanos = Math.min(
                event.nanosIn(context.limits().replicaTimeoutMillis() + 2 * roundTripMillis),
                event.nanos() + (deadlineNanos - event.nanos()) / 2);
    }

    private void askNextIfNoneIsAwaited(EventContext event) {
        if (isOver || !waiting.isEmpty()) {
            return;
        }
        if (unasked.isEmpty()) {
            listHere(event);
        } else {
            askNext(event);
        }
    }

    private void askNext(EventContext event) {
        NodeId owner = unasked.removeFirst();
        waiting.add(owner);
        hedge.asked(owner, event);
        event.out()
                .send(
                        owner,
                        new Message.CoordinatePage(id, partition, command.range(), command.limit()),
                        deadlineNanos);
    }

    private void listHere(EventContext event) {
        isOver = true;
        switch (ListPlan.of(command, event, context)) {
            case ListPlan.Refused refused -> receiver.ended(refused.outcome(), event);
            case ListPlan.Admitted plan ->
                new ListOperation(receiver, plan, deadlineNanos, event, context).startAfter(this, event);
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply message, EventContext event) {
        if (!(message instanceof ListReply.Keys reply && waiting.remove(from))) {
            return;
        }
        // Any other status means that the owner could not merge a majority's pages, and does not say why. Listing here
        // either succeeds or finds the error that the client should get.
        if (reply.status() == ReplicaStatus.OK) {
            hedge.answered(from, waiting, event);
            isOver = true;
            receiver.merged(new MergedPage(reply.page(), needed, reply.fence(), /* isStrong= */ true), this, event);
        } else {
            listHere(event);
        }
    }

    /** A large page is still arriving. A hedge would only fetch it twice. */
    @Override
    public void progressed(NodeId node, EventContext event) {
        hedge.cancel();
        renewTimeout(event);
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        waiting.remove(to);
        askNextIfNoneIsAwaited(event);
    }

    @Override
    public void viewChanged(EventContext event) {
        waiting.removeIf(owner -> !event.cluster().view().isReadable(owner));
        askNextIfNoneIsAwaited(event);
    }

    @Override
    public void wake(EventContext event) {
        if (event.nanos() >= giveUpNanos) {
            listHere(event);
        } else if (event.nanos() >= hedge.dueNanos()) {
            hedge.cancel();
            if (!unasked.isEmpty() && hedge.take(waiting, event)) {
                askNext(event);
            }
        }
    }

    @Override
    public long wakeNanos() {
        return Math.min(hedge.dueNanos(), giveUpNanos);
    }

    @Override
    public boolean isFinished() {
        return isOver;
    }
}
