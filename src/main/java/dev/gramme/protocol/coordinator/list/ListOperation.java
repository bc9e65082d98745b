package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.document.DocumentState;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.coordinator.Admission;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.protocol.coordinator.ReplicaSelector;
import dev.gramme.protocol.coordinator.get.GetOperation;
import dev.gramme.protocol.coordinator.get.ReservedRead;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One page of a listing, in one partition, at the node that the client asked.
 *
 * <ol>
 *   <li>Ask R owners for their pages, and others in place of those that do not answer, suspects last. A strict listing
 *       asks so many that one of them has each acknowledged write.
 *   <li>Merge the pages, as far as the shortest one reaches.
 *   <li>Get each key on which the owners differ ({@link ListedKeyReads}): one of them may have missed its last write or
 *       its delete. That also repairs the stale one.
 * </ol>
 *
 * <p>So a listing shows what gets with the same quorum would find. A key that R owners hold with values only needs no
 * get: whatever their merged state is, it has a value. The sizes of buckets are estimates, so one owner suffices.
 *
 * <p>If the client wants values, the first owner sends the states of records, and the others their digests. A record on
 * which they agree needs no get either, unless its bucket is strong: a page does not tell whether a state is settled.
 *
 * <p>The page of an incomplete owner does not count. If R others can't be reached, a sloppy listing takes what there
 * is. A strict one never does. Fallbacks are not asked: they have only hints, which lie in no order of keys.
 */
public final class ListOperation extends Operation {
    private final long client;
    private final ListCommand.Page command;
    private final CoordinatorContext context;
    private final int needed;
    private final boolean strict;
    private final long strictRing;
    private final List<NodeId> candidates;
    private final long deadlineNanos;

    private int next;
    private final SortedSet<NodeId> waiting = new TreeSet<>();
    private final List<ListReply> complete = new ArrayList<>();
    private final List<ListReply> incomplete = new ArrayList<>();
    private boolean isAnyBuildingIndex;
    private boolean isAskingItself;
    private long patienceNanos;
    private long askAgainNanos;
    /** The states in the pages are not older than this fence. */
    private long oldestFence = Long.MAX_VALUE;

    private @Nullable ListedKeyReads reads;
    private boolean answered;

    private ListOperation(
            long client,
            ListCommand.Page command,
            int needed,
            List<NodeId> candidates,
            EventContext event,
            CoordinatorContext context) {
        // A page is no state that could undo a purge. The gets have fences of their own.
        super(event.out().nextId(RequestOrigin.COORDINATOR), command.partition(), Long.MAX_VALUE);
        this.client = client;
        this.command = command;
        this.context = context;
        this.needed = needed;
        this.strict = command.options().strict();
        this.strictRing = strict ? event.cluster().view().ring().version() : 0;
        this.candidates = candidates;
        this.deadlineNanos = event.nanosIn(command.options().timeoutMillis());
        this.patienceNanos = (context.limits().replicaTimeoutMillis()
                        + event.cluster().sites().roundTripMillis())
                * EventContext.NANOS_PER_MILLI;
        this.askAgainNanos = event.nanos() + patienceNanos;
    }

    public static void start(long client, ListCommand.Page page, EventContext event, CoordinatorContext context) {
        ClusterState cluster = event.cluster();
        ListCommand.Page command = page instanceof ListCommand.Keys keys ? withMajorityIfStrong(keys, cluster) : page;
        Quorum quorum = command.options().quorum();
        int asked = needed(command, cluster);
        GetOutcome.Failed refusal = Admission.refusal(asked, quorum, event, context);
        // If there are fewer owners than that, no other node can have missed or kept a write.
        int needed = Math.min(
                asked, cluster.view().ring().owners(command.partition()).size());
        List<NodeId> owners = refusal != null
                ? List.of()
                : ReplicaSelector.forReads(command.partition(), true, quorum, event, context);

        List<NodeId> candidates = owners.stream()
                .filter(owner -> cluster.view().understands(owner, Formats.LISTINGS))
                .toList();
        int least = quorum.isStrict() ? needed : Math.clamp(owners.size(), 1, needed);
        if (refusal == null && candidates.size() < least) {
            refusal = candidates.size() < owners.size()
                    ? new GetOutcome.Failed(
                            Failure.UNAVAILABLE, cluster.view().objectionTo("a listing", Formats.LISTINGS))
                    : Admission.tooFewReplicas(needed, quorum, candidates.size(), event);
        }
        if (refusal != null) {
            event.out().listDone(client, new ListOutcome.Failed(refusal.failure(), refusal.detail()));
            return;
        }
        ListOperation listing = new ListOperation(client, command, needed, candidates, event, context);
        context.operations().add(listing);
        listing.askUntilEnough(event);
        listing.mergeIfEnough(event);
        context.operations().stepped(listing);
    }

    /** Like a get, a listing of a strong bucket needs more than half of the owners, whatever quorum it asks for. */
    private static ListCommand.Keys withMajorityIfStrong(ListCommand.Keys keys, ClusterState cluster) {
        if (cluster.bucket(keys.range().bucket()).policy() != ConflictPolicy.STRONG) {
            return keys;
        }
        RequestOptions asked = keys.options();
        RequestOptions strict = RequestOptions.FROM_MAJORITY
                .withTimeoutMillis(asked.timeoutMillis())
                .withPreferred(asked.preferred());
        return new ListCommand.Keys(keys.partition(), keys.range(), keys.limit(), keys.values(), strict, keys.memory());
    }

    private static int needed(ListCommand.Page command, ClusterState cluster) {
        return switch (command) {
            case ListCommand.Keys keys ->
                QuorumRules.ofListing(
                        keys.options(), cluster.bucket(keys.range().bucket()), cluster.view(), keys.partition());
            case ListCommand.Buckets ignored -> 1;
        };
    }

    private void askUntilEnough(EventContext event) {
        while (next < candidates.size() && complete.size() + expected(event) < needed) {
            ask(candidates.get(next++), event);
        }
    }

    /** How many pages are still expected. That of a suspect is not, but it counts if it comes. */
    private long expected(EventContext event) {
        return waiting.stream()
                .filter(node ->
                        node.equals(context.self()) || event.cluster().view().isReadable(node))
                .count();
    }

    private void ask(NodeId node, EventContext event) {
        long ring = event.cluster().strictRing(strictRing, node);
        ListRequest request = switch (command) {
            case ListCommand.Keys keys ->
                new ListRequest.Keys(id, partition, ring, keys.range(), keys.limit(), sendsStates(node, keys, event));
            case ListCommand.Buckets buckets -> new ListRequest.Buckets(id, partition, buckets.after());
        };
        if (node.equals(context.self())) {
            readOwnPage(request, event);
        } else if (event.cluster().view().mayAnswer(node)) {
            waiting.add(node);
            event.out().send(node, request, deadlineNanos);
        }
    }

    private void readOwnPage(ListRequest request, EventContext event) {
        if (waiting.add(context.self())) {
            isAskingItself = true;
            context.local().list(request, event, this::ownPageRead);
            isAskingItself = false;
        }
    }

    private void ownPageRead(ListReply reply, EventContext event) {
        if (isAskingItself) {
            waiting.remove(context.self());
            take(context.self(), reply, event);
        } else if (!answered) {
            replied(context.self(), reply, event);
            context.operations().stepped(this);
        }
    }

    private boolean sendsStates(NodeId node, ListCommand.Keys keys, EventContext event) {
        return keys.values()
                && keys.range().hasRecords()
                && node.equals(candidates.getFirst())
                && event.cluster().bucket(keys.range().bucket()).policy() != ConflictPolicy.STRONG;
    }

    @Override
    public void replied(NodeId from, Message.KeyReply message, EventContext event) {
        if (message instanceof ListReply reply && waiting.remove(from) && reads == null) {
            take(from, reply, event);
            askUntilEnough(event);
            mergeIfEnough(event);
        }
    }

    private void take(NodeId from, ListReply reply, EventContext event) {
        switch (reply.status()) {
            case OK -> complete.add(reply);
            case LACKING -> {
                if (!from.equals(context.self())) {
                    context.incompleteReplicas().add(from, partition, event.nanos());
                }
                incomplete.add(reply);
            }
            default -> isAnyBuildingIndex |= reply.status() == ReplicaStatus.OVERLOADED;
        }
    }

    @Override
    public void progressed(NodeId node, EventContext event) {
        askAgainNanos = event.nanos() + patienceNanos;
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        if (waiting.remove(to)) {
            askUntilEnough(event);
            mergeIfEnough(event);
        }
    }

    @Override
    public void viewChanged(EventContext event) {
        waiting.removeIf(
                node -> !node.equals(context.self()) && !event.cluster().view().mayAnswer(node));
        if (reads == null) {
            askUntilEnough(event);
            mergeIfEnough(event);
        }
    }

    private void mergeIfEnough(EventContext event) {
        if (reads != null || answered) {
            return;
        }
        if (complete.size() >= needed) {
            merge(complete, event);
        } else if (next == candidates.size() && (waiting.isEmpty() || (mayTakeWhatThereIs() && expected(event) == 0))) {
            mergeWhatThereIs(event);
        }
    }

    private boolean mayTakeWhatThereIs() {
        return !strict && !waiting.contains(context.self()) && complete.size() + incomplete.size() > 0;
    }

    /** No further owner can be asked: a sloppy listing takes the pages that it has. */
    private void mergeWhatThereIs(EventContext event) {
        List<ListReply> all = new ArrayList<>(complete);
        all.addAll(incomplete);
        // An owner that builds its index can be asked soon, and may have keys that these pages lack.
        if (!strict && !all.isEmpty() && !isAnyBuildingIndex) {
            merge(all, event);
        } else if (isAnyBuildingIndex) {
            String detail = "the index of partition " + partition + " is still being built: try again later";
            answer(new ListOutcome.Failed(Failure.OVERLOADED, detail), event);
        } else {
            event.out().count(MetricEvent.GET_QUORUM_FAILED);
            answerFailed(Failure.UNAVAILABLE, " owners answered" + Admission.whyNoMore(incomplete.size()), event);
        }
    }

    private void merge(List<ListReply> replies, EventContext event) {
        switch (command) {
            case ListCommand.Keys keys -> {
                List<KeyPage> pages = new ArrayList<>(replies.size());
                for (ListReply reply : replies) {
                    if (reply instanceof ListReply.Keys page) {
                        pages.add(page.page());
                        oldestFence = Math.min(oldestFence, page.fence());
                    }
                }
                KeyPage merged = KeyPageMerge.merge(pages, keys.range().order(), keys.limit());
                if (!keys.memory().take(merged.nameBytes())) {
                    answer(new ListOutcome.Failed(Failure.OVERLOADED, GetOutcome.NO_MEMORY.detail()), event);
                    return;
                }
                long halfTime = event.nanos() + (deadlineNanos - event.nanos()) / 2;
                reads = new ListedKeyReads(
                        merged,
                        keys.values(),
                        keys.memory(),
                        halfTime,
                        (key, memory, then, at) -> get(keys, key, memory, then, at));
                readOn(event);
            }
            case ListCommand.Buckets ignored -> {
                if (replies.getFirst() instanceof ListReply.Buckets page) {
                    answer(new ListOutcome.Buckets(page.page()), event);
                }
            }
        }
    }

    private void get(
            ListCommand.Keys keys,
            KeyPage.ListedKey key,
            Reservation memory,
            GetRequest.Requester then,
            EventContext event) {
        VersionSet agreed = key.state();
        if (agreed != null && complete.size() >= needed) {
            long wallMillis = event.now().wallMillis();
            ConflictPolicy policy =
                    event.cluster().bucket(keys.range().bucket()).policy();
            VersionSet resolved = DocumentState.resolve(agreed, policy, wallMillis);
            new ReservedRead(then, memory, policy)
                    .answer(new GetOutcome.Read(resolved, wallMillis, null, needed, agreed, oldestFence), event);
            return;
        }
        long leftMillis = (deadlineNanos - event.nanos()) / EventContext.NANOS_PER_MILLI;
        RequestOptions asked = keys.options();
        Key listed = Key.of(
                keys.range().bucket(), key.name(), event.cluster().view().ring().partitions());
        event.out().reads().load(List.of(listed), event, at -> {
            if (!answered) {
                // Reads may have switched to a ring with another N since the pages were requested.
                int r = needed(keys, at.cluster());
                RequestOptions options = asked.withR(r).withTimeoutMillis((int) Math.max(1, leftMillis));
                GetOperation.start(then, new GetCommand(listed, options, memory), at, context);
            }
        });
    }

    private void readOn(EventContext event) {
        ListedKeyReads reading = reads;
        if (reading == null || answered) {
            return;
        }
        reading.readOn(
                (ignored, at) -> {
                    readOn(at);
                    context.operations().stepped(this);
                },
                event);
        ListOutcome outcome = reading.outcome();
        if (outcome != null && !answered) {
            answer(outcome, event);
        }
    }

    @Override
    public void wake(EventContext event) {
        if (event.nanos() >= deadlineNanos) {
            event.out().count(MetricEvent.REQUEST_TIMED_OUT);
            answerFailed(Failure.TIMEOUT, " owners answered before the deadline", event);
        } else if (reads == null && event.nanos() >= askAgainNanos) {
            askAgain(event);
        }
    }

    /** Asks one more owner, and the silent ones again: a message may be lost. */
    private void askAgain(EventContext event) {
        boolean isOnlySilentLeft = next == candidates.size();
        if (mayTakeWhatThereIs() && (isOnlySilentLeft || !event.cluster().view().isReadable(candidates.get(next)))) {
            mergeWhatThereIs(event);
            return;
        }
        patienceNanos *= 2;
        askAgainNanos = event.nanos() + patienceNanos;
        List.copyOf(waiting).forEach(node -> ask(node, event));
        if (!isOnlySilentLeft) {
            ask(candidates.get(next++), event);
            mergeIfEnough(event);
        }
    }

    private void answerFailed(Failure failure, String why, EventContext event) {
        answer(new ListOutcome.Failed(failure, complete.size() + " of " + needed + why), event);
    }

    private void answer(ListOutcome outcome, EventContext event) {
        answered = true;
        event.out().listDone(client, outcome);
    }

    @Override
    public long wakeNanos() {
        return reads == null ? Math.min(askAgainNanos, deadlineNanos) : deadlineNanos;
    }

    @Override
    public boolean isFinished() {
        return answered;
    }
}
