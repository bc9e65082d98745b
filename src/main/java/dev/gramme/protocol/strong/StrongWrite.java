package dev.gramme.protocol.strong;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.Proposer;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.coordinator.ReplyTarget;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.Message;

/** A command for a key of a strong bucket, from its arrival at the proposer until a {@link Round} has decided it. */
final class StrongWrite extends Operation {
    private final PutRequest request;
    private final PutCommand command;
    private final CoordinatorContext context;
    private final long lateNanos;
    /** Whether some owner may hold a state with this write, or may still propose one. */
    private boolean mayHaveActed;

    private boolean answered;

    StrongWrite(PutRequest request, boolean mayHaveActed, EventContext event, CoordinatorContext context) {
        super(
                event.out().nextId(RequestOrigin.COORDINATOR),
                request.partition(),
                event.cluster().purgeFences().fence(request.partition()));
        this.request = request;
        this.command = context.local().withRequestTime((PutCommand) request.write(), event);
        this.mayHaveActed = mayHaveActed;
        this.context = context;
        this.lateNanos = event.nanosIn(Proposer.FRESH_MILLIS);
    }

    PutCommand command() {
        return command;
    }

    PutOutcome carryOut(Decision decision, EventContext event) {
        if (command.action() instanceof Action.Restore restore
                && restore.fence() < event.cluster().purgeFences().minimumMergeFence(partition)) {
            return new PutOutcome.Failed(Failure.UNAVAILABLE, "tombstones were purged since the restore began");
        }
        return event.nanos() < lateNanos ? decision.carryOut(command) : decision.carryOutLate(command);
    }

    /** See {@link ReplyTarget#getsOthersNext}. */
    boolean mayLeadToOtherKeys() {
        return request.replyTarget().getsOthersNext();
    }

    void proposed() {
        mayHaveActed = true;
    }

    /**
     * Answers the client, unless its deadline has done so. Only the owners' own refusal is certain after a proposal.
     */
    void answer(PutOutcome outcome, EventContext event) {
        if (answered) {
            return;
        }
        answered = true;
        context.operations().stepped(this);
        if (mayHaveActed
                && outcome instanceof PutOutcome.Failed failed
                && !failed.failure().isSameEverywhere()) {
            event.out().count(MetricEvent.PUT_INDETERMINATE);
            request.answer(
                    new PutOutcome.Indeterminate(
                            1, Majority.of(event.cluster().view(), partition).size(), failed.detail()),
                    event);
        } else {
            request.answer(outcome, event);
        }
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        // Its round asks the owners.
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        // Its round asks the owners.
    }

    @Override
    public void viewChanged(EventContext event) {
        // Its round asks the owners.
    }

    @Override
    public void wake(EventContext event) {
        if (!answered && event.nanos() >= request.deadlineNanos()) {
            event.out().count(MetricEvent.REQUEST_TIMED_OUT);
            answer(
                    new PutOutcome.Failed(
                            Failure.UNAVAILABLE, "the owners of the key have not agreed before the deadline"),
                    event);
        }
    }

    @Override
    public long wakeNanos() {
        return request.deadlineNanos();
    }

    @Override
    public boolean isFinished() {
        return answered;
    }
}
