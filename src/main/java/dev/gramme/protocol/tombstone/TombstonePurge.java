package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.ReclaimPace;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the purge protocol for one data loop. It routes ticks, messages and new views to its parts:
 *
 * <ul>
 *   <li>{@link PurgePass} finds old tombstones, and {@link PurgeRounds} leads the rounds that purge them.
 *   <li>{@link PurgeParticipant} answers the leaders of rounds, this node included.
 *   <li>{@link FenceDiscovery} asks other owners for their fences.
 *   <li>{@link MissedPurges} has data quarantined that may be outdated.
 *   <li>{@link FenceJournal} writes to the disk.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class TombstonePurge {
    /** The marker of a round that only raises the fence. Every owner confirms it, and none stores it. */
    public static final KeyDigest NO_KEY = new KeyDigest(Key.of("#fences", "none"), /* digest= */ 0);

    private final NodeId self;
    private final FenceJournal journal;
    private final MissedPurges missedPurges;
    private final PurgeParticipant participant;
    private final PurgeLimits limits;
    private final PurgeStore purgeStore;
    private final PurgeRounds rounds;
    private final PurgePass pass;
    private final FenceDiscovery discovery;
    private final PartitionFences fences;
    /** Messages of this node to itself, which are handled when the current step is over. */
    private final ArrayDeque<PurgeReply> ownReplies = new ArrayDeque<>();

    private final ArrayDeque<PurgeRequest> ownRequests = new ArrayDeque<>();

    /** The topology that the parts were last told of; null before the first event. */
    private @Nullable Topology topology;

    /** The event that is being handled. */
    private @Nullable EventContext current;

    /** Reveals a restart in the middle of a round; 0 until first used. */
    private long bootId;

    public TombstonePurge(
            NodeId self,
            LoopPartitions loopPartitions,
            PurgeLimits limits,
            PurgeStore purgeStore,
            PartitionFences fences,
            BackgroundBudget backgroundBudget,
            Topology first) {
        this.self = self;
        this.fences = fences;
        this.journal = new FenceJournal(self, purgeStore, fences, this::persisted);
        this.missedPurges = new MissedPurges(purgeStore, fences, journal);
        this.participant = new PurgeParticipant(self, purgeStore, fences, journal, limits, this::reply);
        this.limits = limits;
        this.purgeStore = purgeStore;
        this.pass = new PurgePass(loopPartitions, limits, purgeStore, backgroundBudget);
        this.rounds = new PurgeRounds(self, purgeStore, fences, this::request, pass);
        this.discovery = new FenceDiscovery(self, loopPartitions, limits.isOff(), fences, journal, first);
        for (int p : loopPartitions.among(first.settled().partitions())) {
            fences.started(p, /* asksOwners= */ !limits.isOff());
        }
    }

    /** Whether {@code node} leads the purges of the partition. */
    public static boolean isLeader(NodeId node, int partition, Ring ring) {
        List<NodeId> owners = ring.owners(partition);
        return !owners.isEmpty() && owners.getFirst().equals(node);
    }

    public ReclaimPace pace() {
        return pass.pace();
    }

    /** Whether there is much to purge, so that this loop needs frequent ticks. */
    public boolean isBusy() {
        return pass.isFindingKeys() && rounds.hasRoom();
    }

    /**
     * Whether this loop has learned from the other owners which tombstones they have purged. During a ring change, the
     * node must not report itself prepared before that.
     */
    public boolean knowsFences() {
        return discovery.isKnown();
    }

    /**
     * Whether a node outside the ring may keep hints of the partition, as far as this owner knows. A node that has
     * promised as a non-member keeps none and receives no new ones.
     */
    public boolean mayNonMembersKeepHints(int partition, ClusterView view) {
        return participant.mayNonMembersKeepHints(partition, view);
    }

    private void request(NodeId member, PurgeRequest request) {
        if (member.equals(self)) {
            ownRequests.add(request);
        } else {
            currentEvent().out().send(member, request);
        }
    }

    private void reply(NodeId to, PurgeReply reply) {
        if (to.equals(self)) {
            ownReplies.add(reply);
        } else {
            currentEvent().out().send(to, reply);
        }
    }

    private EventContext currentEvent() {
        return Objects.requireNonNull(current, "a purge message can only be sent while an event is handled");
    }

    /**
     * Runs a step, and then delivers this node's messages to itself. Every entry point that may send a message must go
     * through here, because the parts send through {@link #current}. Calls must not be nested.
     */
    private void run(EventContext event, Runnable step) {
        current = event;
        if (bootId == 0) {
            bootId = event.out().nextId(RequestOrigin.BACKGROUND);
        }
        adoptTopology(event);
        step.run();
        while (!ownReplies.isEmpty() || !ownRequests.isEmpty()) {
            if (!ownRequests.isEmpty()) {
                participant.handle(self, ownRequests.remove(), bootId, event);
            } else {
                rounds.replied(self, ownReplies.remove(), event);
            }
        }
        current = null;
    }

    private void adoptTopology(EventContext event) {
        Topology next = event.cluster().view().topology();
        if (topology != next) {
            topology = next;
            fences.topologyChanged(next);
            journal.topologyChanged();
            discovery.topologyChanged(next);
        }
    }

    /** Adopts a new view. Call this before anything else uses the view. */
    public void viewChanged(EventContext event) {
        run(event, () -> discovery.viewChanged(event));
    }

    public void tick(EventContext event) {
        run(event, () -> {
            missedPurges.tick(event);
            discovery.tick(event);
            participant.tick(bootId, event);
            if (!limits.isOff()) {
                rounds.tick(event);
                pass.tick(rounds, event);
            }
        });
    }

    public void handle(NodeId from, PurgeRequest request, EventContext event) {
        Consumer<EventContext> handle = at -> run(at, () -> participant.handle(from, request, bootId, at));
        // An owner must look at the state of each proposed key. Another thread loads them first, so that the loop does
        // not wait for the disk.
        if (request instanceof PurgeRequest.Ask ask
                && ask.partition() < event.cluster().view().ring().partitions()
                && event.cluster().owns(self, ask.partition())) {
            purgeStore.load(ask.partition(), ask.keys(), event, handle);
        } else {
            handle.accept(event);
        }
    }

    public void replied(NodeId from, PurgeReply reply, EventContext event) {
        run(event, () -> {
            if (reply instanceof PurgeReply.Keys keys) {
                discovery.replied(from, keys, event.out());
            } else if (reply instanceof PurgeReply.PurgeStatus purgeStatus) {
                journal.witnesses().heard(from, purgeStatus);
            }
            rounds.replied(from, reply, event);
        });
    }

    /**
     * Begins a round whose only key is the marker of a dropped bucket, or {@link #NO_KEY}. Returns false if this node
     * can't lead one in the partition now.
     */
    public boolean purgeMarker(int partition, KeyDigest marker, Runnable afterCommit, EventContext event) {
        ClusterView view = event.cluster().view();
        boolean mayLead = !limits.isOff()
                && rounds.canLead(view)
                && rounds.leads(partition, view.topology().settled());
        if (!mayLead || !(rounds.begin(partition, event) instanceof PartitionPurge purge)) {
            return false;
        }
        purge.afterCommit = afterCommit;
        PurgeStore.Page page =
                new PurgeStore.Page(List.of(marker), /* latestMillis= */ 0, /* isInternal= */ true, /* last= */ null);
        run(event, () -> rounds.add(page, purge, event));
        return true;
    }

    /** Repeats the unanswered questions for other owners' fences at the next tick. */
    public void askForFencesNow() {
        discovery.askNow();
    }

    private void persisted(FenceJournal.PendingWrite write, EventContext event) {
        run(event, () -> participant.persisted(write));
    }

    /** Call this at the end of each event, in which another node may have mentioned a purge unknown to this one. */
    public void eventEnded(EventContext event) {
        // The first event runs in any case, so that the parts learn the topology and begin to ask for fences.
        if (topology == null || fences.hasMissedPurges()) {
            run(event, () -> missedPurges.settle(event));
        }
        SortedMap<Integer, PurgeFence> inherited = fences.inheritedPurges();
        if (!inherited.isEmpty()) {
            inherited.forEach((partition, fence) -> journal.raisePurgedFence(partition, fence, event.out()));
        }
    }
}
