package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;

/** Begins the pages of listings, for this node's clients and for nodes that have forwarded theirs. */
public final class Pages {
    private Pages() {}

    /** Begins a page, or refuses it. Either way, {@code client} gets exactly one answer. */
    public static void start(long client, ListCommand.Page command, EventContext event, CoordinatorContext context) {
        switch (ListPlan.of(command, event, context)) {
            case ListPlan.Refused refused -> event.out().listDone(client, refused.outcome());
            case ListPlan.Admitted plan -> {
                long deadlineNanos = event.nanosIn(command.options().timeoutMillis());
                Client receiver = new Client(client, plan.command(), deadlineNanos, context);
                // Only an owner can compare the states of a strong bucket by the page. Here each key would take a get.
                if (StrongPage.isPossible(command, event.cluster()) && !plan.beginsAt(context.self())) {
                    new ForwardedPage(receiver, plan, deadlineNanos, event, context).start(event);
                } else {
                    new ListOperation(receiver, plan, deadlineNanos, event, context).start(event);
                }
            }
        }
    }

    /**
     * Merges a page of a strong bucket for the node that has forwarded it. A refusal gives no reason, because that node
     * then lists the page itself, and so finds the proper error.
     */
    public static void serve(
            NodeId from, Message.CoordinatePage request, EventContext event, CoordinatorContext context) {
        ListCommand.Keys command = new ListCommand.Keys(
                request.partition(), request.range(), request.maxKeys(), /* values= */ true, RequestOptions.DEFAULT);
        if (StrongPage.isPossible(command, event.cluster())
                && ListPlan.of(command, event, context) instanceof ListPlan.Admitted plan) {
            long deadlineNanos = event.nanosIn(command.options().timeoutMillis());
            new ListOperation(new Peer(from, request), plan, deadlineNanos, event, context).start(event);
        } else {
            event.out().send(from, request.refusal());
        }
    }

    private record Client(long request, ListCommand.Page command, long deadlineNanos, CoordinatorContext context)
            implements MergedPage.Receiver {
        @Override
        public void merged(MergedPage page, Operation source, EventContext event) {
            ListCommand.Keys keys =
                    command instanceof ListCommand.Sorted sorted ? sorted.keys() : (ListCommand.Keys) command;
            new PageCompletion(request, keys, page, deadlineNanos, event, context).startAfter(source, event);
        }

        @Override
        public void ended(ListOutcome outcome, EventContext event) {
            event.out().listDone(request, outcome);
        }
    }

    private record Peer(NodeId node, Message.CoordinatePage request) implements MergedPage.Receiver {
        @Override
        public void merged(MergedPage merged, Operation source, EventContext event) {
            event.out().send(node, new ListReply.Keys(request.id(), ReplicaStatus.OK, merged.page(), merged.fence()));
        }

        @Override
        public void ended(ListOutcome failure, EventContext event) {
            event.out().send(node, request.refusal());
        }
    }
}
