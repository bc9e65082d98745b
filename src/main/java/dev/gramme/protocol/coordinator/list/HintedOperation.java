package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members for their hints in a range of one partition, for a background delete.
 *
 * <p>An acknowledged write is on W nodes, each of which is an owner or keeps a hint. So if fewer than W members are
 * absent, the write is among these hints, or else at one of the owners that have answered. The caller lists those
 * afterwards, so that a hint which is delivered in between is found too. If more are absent, the operation fails.
 */
public final class HintedOperation extends Operation {
    private final long client;
    private final ListCommand.Hinted command;
    private final SortedSet<NodeId> waiting = new TreeSet<>();
    private final SortedMap<NodeId, ListReply.Hinted> replies = new TreeMap<>();
    private final long timeoutAtNanos;
    private boolean isAnswered;

    private HintedOperation(long client, ListCommand.Hinted command, EventContext event, CoordinatorContext context) {
        // It writes nothing, so it takes the highest fence, and holds up no purge.
        super(event.out().nextId(RequestOrigin.COORDINATOR), command.partition(), PurgeFence.HIGHEST);
        this.client = client;
        this.command = command;
        this.timeoutAtNanos = event.nanosIn(context.limits().replicaTimeoutMillis()
                + event.cluster().sites().roundTripMillis());
    }

    public static void start(long client, ListCommand.Hinted command, EventContext event, CoordinatorContext context) {
        ClusterView view = event.cluster().view();
        // A strong write is on a majority of its owners, and members of 0.9 do not know the request.
        if (event.cluster().bucket(command.range().bucket()).policy() == ConflictPolicy.STRONG
                || !view.version().hasRisen()) {
            event.out().listDone(client, new ListOutcome.Hinted(List.of(), /* last= */ null, /* owners= */ 0));
            return;
        }
        GetOutcome.Failed refusal =
                Admission.refusal(/* needed= */ 1, Quorum.SLOPPY, command.partition(), event, context);
        if (refusal != null) {
            event.out().listDone(client, new ListOutcome.Failed(refusal.failure(), refusal.detail()));
            return;
        }
        HintedOperation operation = new HintedOperation(client, command, event, context);
        context.operations().add(operation);
        ListRequest request =
                new ListRequest.Hinted(operation.id, command.partition(), command.range(), command.after());
        for (NodeId member : view.topology().members()) {
            if (!member.equals(context.self()) && view.mayAnswer(member)) {
                operation.waiting.add(member);
                event.out().send(member, request);
            }
        }
        // Hints are read on the loop, so this node's answer comes at once.
        operation.waiting.add(context.self());
        context.local().list(request, event, (reply, at) -> operation.replied(context.self(), reply, at));
        context.operations().stepped(operation);
    }

    @Override
    public void replied(NodeId from, Message.KeyReply message, EventContext event) {
        if (message instanceof ListReply.Hinted reply && waiting.remove(from)) {
            if (reply.status() == ReplicaStatus.OK) {
                replies.put(from, reply);
            }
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
        if (event.nanos() >= timeoutAtNanos) {
            waiting.clear();
            answerIfComplete(event);
        }
    }

    private void answerIfComplete(EventContext event) {
        if (waiting.isEmpty() && !isAnswered) {
            isAnswered = true;
            event.out().listDone(client, outcome(event));
        }
    }

    private ListOutcome outcome(EventContext event) {
        ClusterView view = event.cluster().view();
        BucketProperties bucket = event.cluster().bucket(command.range().bucket());
        List<NodeId> absent = view.topology().membersAndEvicted().stream()
                .filter(member -> !replies.containsKey(member))
                .toList();
        if (absent.size() >= bucket.leastReplicas(view)) {
            return new ListOutcome.Failed(
                    Failure.UNAVAILABLE, absent + " did not answer, and may have the only copies of values");
        }
        // An evicted member may have been an owner, and a strict listing of all owners would wait for it.
        long absentOwners = absent.stream()
                .filter(member -> view.ring().owns(member, partition)
                        || member.equals(view.topology().evicted()))
                .count();
        Key last = replies.values().stream()
                .flatMap(reply -> Stream.ofNullable(reply.last()))
                .min(Key::compareEncoded)
                .orElse(null);
        int owners = (int) Math.max(1, view.ring().ownersPerPartition() - absentOwners);
        return new ListOutcome.Hinted(entries(last, bucket.policy(), event.now().wallMillis()), last, owners);
    }

    /** Merges the members' hints of each key up to {@code last}. */
    private List<ListOutcome.Entry> entries(@Nullable Key last, ConflictPolicy policy, long wallMillis) {
        SortedMap<Key, VersionSet> states = new TreeMap<>();
        PurgeFence oldest = PurgeFence.HIGHEST;
        for (ListReply.Hinted reply : replies.values()) {
            oldest = reply.hints().isEmpty() ? oldest : PurgeFence.min(oldest, reply.fence());
            reply.hints().stream()
                    .filter(hint -> last == null || hint.key().compareEncoded(last) <= 0)
                    .forEach(hint -> states.merge(hint.key(), hint.state(), VersionSet::mergeAndRemember));
        }
        List<ListOutcome.Entry> entries = new ArrayList<>();
        for (Map.Entry<Key, VersionSet> each : states.entrySet()) {
            VersionSet resolved = DocumentState.resolve(each.getValue(), policy, wallMillis);
            GetOutcome.Read read = new GetOutcome.Read(
                    resolved, wallMillis, /* fastest= */ null, replies.size(), each.getValue(), oldest);
            if (!read.visible().values().isEmpty()) {
                entries.add(new ListOutcome.Entry(each.getKey().fullName(), read));
            }
        }
        return entries;
    }

    @Override
    public long wakeNanos() {
        return timeoutAtNanos;
    }

    @Override
    public boolean isFinished() {
        return isAnswered;
    }
}
