package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.message.PurgeReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The purge rounds that one data loop leads. The {@link PurgePass} begins a partition and adds pages of keys to it
 * until there are enough for a round. A round waits for other nodes and for the disk, so rounds of several partitions
 * are in progress at the same time. Not thread-safe.
 */
final class PurgeRounds {
    private static final System.Logger LOG = System.getLogger(PurgeRounds.class.getName());
    /** A node that has not answered is asked again after this time. */
    static final int RETRY_MILLIS = 500;
    /** A round is given up after this time. Some node is down, or keeps a hint that it can't deliver. */
    static final Knob ROUND_TIMEOUT_MILLIS = new Knob("timeout of a round of a purge", 15_000, 2_000);
    /** The most partitions with a round in progress. */
    static final int MAX_ROUNDS = 16;

    private final NodeId self;
    private final PurgeStore purgeStore;
    private final PartitionFences fences;
    private final PurgeRound.RequestSender sender;
    private final PurgePass pass;

    /**
     * The partitions that are being purged. Each is either in a round, or has none and waits for its next page of keys.
     */
    private final List<PartitionPurge> begun = new ArrayList<>();

    /**
     * By partition, the highest fence seen at any member. A fence begins with a time in seconds, to which most rounds
     * add at least one. A single number for all partitions would therefore run ahead of the clock, and restores, which
     * compare that time with a backup's, would refuse recent backups. Used only for lookups.
     */
    private final Map<Integer, PurgeFence> highestFences = new HashMap<>();

    /**
     * By partition, the fence of this leader's last round, until the next one begins, which may take its direct
     * successor. Used only for lookups.
     */
    private final Map<Integer, PurgeFence> committedFences = new HashMap<>();

    /** The members that have purges disabled, and about which a warning was logged. */
    private final SortedSet<NodeId> notPurging = new TreeSet<>();

    PurgeRounds(
            NodeId self,
            PurgeStore purgeStore,
            PartitionFences fences,
            PurgeRound.RequestSender sender,
            PurgePass pass) {
        this.self = self;
        this.purgeStore = purgeStore;
        this.fences = fences;
        this.sender = sender;
        this.pass = pass;
    }

    /** Gives up rounds that can't succeed, and asks silent members again. */
    void tick(EventContext event) {
        ClusterView view = event.cluster().view();
        for (PartitionPurge each : List.copyOf(begun)) {
            PurgeRound round = each.round();
            // The end of a round earlier in this list may have removed this partition too.
            if (round != null && begun.contains(each)) {
                if (!canLead(view) || !each.mayGoOn(view, event.nanos())) {
                    round.abandon();
                } else if (each.mustAskAgain(event.nanos())) {
                    each.ask(sender, event);
                }
                endIfOver(each, event);
            }
        }
    }

    /** Whether a page of keys could be added now. */
    boolean hasRoom() {
        return begun.size() < MAX_ROUNDS || begun.stream().anyMatch(each -> each.round() == null);
    }

    /** Whether a round can succeed now: it needs every member, and a ring that does not change. */
    boolean canLead(ClusterView view) {
        Ring settled = view.topology().settled();
        return PurgeRoundNodes.canPurge(view)
                && settled.members().containsKey(self)
                && settled.memberIds().stream().allMatch(member -> member.equals(self) || view.isReadable(member));
    }

    /** Whether this node is the partition's first owner, and has lost none of its data. */
    boolean leads(int which, Ring settled) {
        return TombstonePurge.isLeader(self, which, settled) && !purgeStore.isIncomplete(which);
    }

    private boolean isBegun(int which) {
        return begun.stream().anyMatch(each -> each.partition == which);
    }

    /** Begins a partition. Returns null if it has begun already, or too many others have. */
    @Nullable
    PartitionPurge begin(int which, EventContext event) {
        if (begun.size() == MAX_ROUNDS || isBegun(which)) {
            return null;
        }
        begun.add(new PartitionPurge(which, event.knob(PurgeRound.KEYS_PER_ROUND)));
        return begun.getLast();
    }

    boolean areAllRead() {
        return begun.stream().allMatch(PartitionPurge::isRead);
    }

    /** Returns a partition that has begun and waits for its next page; null if there is none. */
    @Nullable
    PartitionPurge awaitingPage(Ring settled) {
        // The ring may have changed, or a partition may have lost data. Drop those that this node no longer leads.
        begun.removeIf(each -> each.round() == null && !leads(each.partition, settled));
        return begun.stream().filter(each -> each.round() == null).findFirst().orElse(null);
    }

    /** Whether the partition is still being purged, now that its page has been read. */
    boolean awaitsPage(PartitionPurge purge, Ring settled) {
        return begun.contains(purge) && leads(purge.partition, settled);
    }

    /** Adds a page of keys, and starts a round once there are enough keys or the partition ends. */
    void add(PurgeStore.@Nullable Page page, PartitionPurge purge, EventContext event) {
        if (purge.add(page)) {
            PurgeFence highestFence =
                    highestFences.merge(purge.partition, fences.fence(purge.partition), PurgeFence::max);
            purge.startRound(highestFence, committedFences.remove(purge.partition), sender, event);
            endIfOver(purge, event);
        } else if (purge.isRead()) {
            begun.remove(purge);
        }
    }

    void replied(NodeId from, PurgeReply reply, EventContext event) {
        for (PartitionPurge each : begun) {
            PurgeRound round = each.round();
            if (round != null && round.id == reply.id()) {
                if (round.replied(from, reply)) {
                    each.ask(sender, event);
                }
                endIfOver(each, event);
                return;
            }
        }
    }

    /**
     * Reports a round that has ended. After a commit, the partition goes on with its next page. After a failure, it is
     * left for a later pass.
     */
    private void endIfOver(PartitionPurge purge, EventContext event) {
        PurgeRound round = purge.round();
        if (round == null || !round.isOver()) {
            return;
        }
        boolean committed = round.step() == PurgeRound.Step.COMMITTED;
        highestFences.merge(purge.partition, round.highestFence(), PurgeFence::max);
        // A round of which the owners have confirmed no key had nothing to purge, and is not reported as a failure.
        if (round.keys() > 0) {
            event.out().count(committed ? MetricEvent.PURGE_COMMITTED : MetricEvent.PURGE_ABANDONED);
            event.out()
                    .purgeRoundEnded(new PurgeReport(
                            purge.partition,
                            committed,
                            round.keys(),
                            blockingMembers(round),
                            event.now().wallMillis()));
        }
        NodeId member = round.notPurging();
        if (member != null) {
            // A member has purges disabled. Every round needs every member, so give up the others too, and pause.
            pass.refused(begun.stream().mapToInt(each -> each.partition).min().orElse(purge.partition), event);
            begun.clear();
            warnOnce(member);
        } else if (committed) {
            notPurging.clear();
            committedFences.put(purge.partition, round.fence());
            pass.purged(round.keys(), event);
            purge.endRound();
            purge.afterCommit.run();
            if (purge.isRead()) {
                begun.remove(purge);
            }
        } else {
            pass.givenUp();
            begun.remove(purge);
        }
    }

    private static List<NodeId> blockingMembers(PurgeRound over) {
        NodeId notPurging = over.notPurging();
        return notPurging == null ? over.silent() : List.of(notPurging);
    }

    private void warnOnce(NodeId member) {
        if (notPurging.add(member)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} runs with --collect-after=0, so no node can purge tombstones; restart it with another"
                            + " value to change that",
                    member);
        }
    }
}
