package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.PurgeReport;
import dev.gramme.protocol.message.PurgeReply;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Leads the purge rounds of one loop, for the partitions whose first owner is this node. It remembers recent deletes;
 * passes over all data of these partitions find the others. A round waits for other nodes and for the disk, so rounds
 * of several partitions are under way at the same time. Not thread-safe.
 */
final class PurgeScheduler {
    private static final System.Logger LOG = System.getLogger(PurgeScheduler.class.getName());
    /** A node that has not answered is asked again after this time. */
    static final int RETRY_MILLIS = 500;
    /** A round is given up after this time. Some node is down, or keeps a hint that it can't deliver. */
    static final int ROUND_TIMEOUT_MILLIS = 15_000;
    /**
     * Pause after a member has said that it does not purge. This changes only when it restarts with another setting.
     */
    static final int NOT_PURGING_PAUSE_MILLIS = 60_000;

    /** The most partitions with a round under way. */
    static final int MAX_ROUNDS = 16;

    /** Bytes of states that one step of a pass reads. */
    private static final int PAGE_BYTES = 64 << 10;
    /** The assumed size of a partition's last page, which may be empty. */
    private static final int LAST_PAGE_BYTES = 8 << 10;

    /** After so many pages without a key to purge, a pass goes on at its normal pace. */
    private static final int QUIET_PAGES = 64;
    /** The most pages in one event, so that requests need not wait long. */
    private static final int PAGES_PER_TICK = 4;
    /** The cost of purging a remembered key, so low that purges keep pace with deletes at the lowest rate. */
    private static final int KEY_COST_BYTES = 32;

    private final NodeId self;
    private final int loop;
    private final int loops;
    private final PurgeLimits limits;
    private final PurgeStore purgeStore;
    private final PartitionFences fences;
    private final BackgroundBudget backgroundBudget;
    private final PurgeRound.RequestSender sender;

    private final RecentDeletes recentDeletes = new RecentDeletes();
    /** Whether recent deletes wait for their turn. */
    private boolean isDeleteWaiting;

    /** The partitions that are being purged. */
    private final List<PartitionPurge> begun = new ArrayList<>();
    /** The next partition of this pass. */
    private int partition;
    /** The highest fence that this loop has seen at any owner. */
    private long highestFence;

    private long nextScanNanos;
    /** The pages read since the last one with keys to purge. */
    private int pagesWithoutKeys = QUIET_PAGES;

    private boolean started;
    /** The members that the log has reported as not purging. */
    private final SortedSet<NodeId> notPurging = new TreeSet<>();

    PurgeScheduler(
            NodeId self,
            int loop,
            int loops,
            PurgeLimits limits,
            PurgeStore purgeStore,
            PartitionFences fences,
            BackgroundBudget backgroundBudget,
            PurgeRound.RequestSender sender) {
        this.self = self;
        this.loop = loop;
        this.loops = loops;
        this.limits = limits;
        this.purgeStore = purgeStore;
        this.fences = fences;
        this.backgroundBudget = backgroundBudget;
        this.sender = sender;
        this.partition = loop;
    }

    void tick(EventContext event) {
        if (limits.isOff()) {
            return;
        }
        if (!started) {
            started = true;
            nextScanNanos = event.nanosIn(limits.pageGapMillis());
        }
        checkRounds(event);
        purgeRecentDeletes(event);
        for (int i = 0; i < PAGES_PER_TICK && event.nanos() - nextScanNanos >= 0; i++) {
            if (!scan(event)) {
                return;
            }
        }
    }

    /** Gives up rounds that can't succeed, and asks silent members again. */
    private void checkRounds(EventContext event) {
        ClusterView view = event.cluster().view();
        for (PartitionPurge each : List.copyOf(begun)) {
            PurgeRound round = each.round();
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

    /**
     * Whether there is much to purge, so that this loop needs frequent ticks. Replies drive the rounds that are under
     * way.
     */
    boolean isBusy() {
        return isDeleteWaiting
                || (pagesWithoutKeys < QUIET_PAGES
                        && (begun.size() < MAX_ROUNDS || begun.stream().anyMatch(each -> each.round() == null)));
    }

    /** The next page may be read at once while there is much to purge, so that purges keep pace with deletes. */
    private long nextPageNanos(EventContext event) {
        return pagesWithoutKeys < QUIET_PAGES ? event.nanos() : event.nanosIn(limits.pageGapMillis());
    }

    /** Whether a round can succeed now: it needs every member, and a ring that does not change. */
    private boolean canLead(ClusterView view) {
        Ring settled = view.topology().settled();
        return PurgeRoundNodes.canPurge(view)
                && settled.members().containsKey(self)
                && settled.memberIds().stream().allMatch(member -> member.equals(self) || view.isReadable(member));
    }

    private boolean leads(int which, Ring settled) {
        return TombstonePurge.isLeader(self, which, settled) && !purgeStore.isIncomplete(which);
    }

    /**
     * Notes that this node is writing a state which is nothing but deletes. If these are to wait for longer than a pass
     * takes, passes find them as soon.
     */
    void deleted(int which, Key key, EventContext event) {
        if (limits.ageMillis() <= limits.passGapMillis()
                && leads(which, event.cluster().view().topology().settled())) {
            recentDeletes.add(which, key, event.now().wallMillis());
        }
    }

    /** Starts rounds for remembered keys. They wait about as long as for a pass, so that a round has more of them. */
    private void purgeRecentDeletes(EventContext event) {
        ClusterView view = event.cluster().view();
        long before = event.now().wallMillis() - limits.ageMillis();
        isDeleteWaiting = false;
        if (!notPurging.isEmpty() && event.nanos() - nextScanNanos < 0) {
            return;
        }
        for (int i = 0; i < PAGES_PER_TICK; i++) {
            int next = recentDeletes.next(before - limits.passGapMillis() / 2, which -> !isBegun(which));
            isDeleteWaiting = next >= 0 && canLead(view);
            if (!isDeleteWaiting) {
                return;
            }
            // One place stays free for the pass.
            if (begun.size() >= MAX_ROUNDS - 1 || !backgroundBudget.isOpen(event.nanos())) {
                return;
            }
            List<Key> keys = recentDeletes.take(next, before, PurgeRound.KEYS_PER_ROUND);
            backgroundBudget.used((long) keys.size() * KEY_COST_BYTES, event.nanos());
            if (leads(next, view.topology().settled())) {
                PartitionPurge purge = new PartitionPurge(next);
                begun.add(purge);
                add(purgeStore.purgeable(next, keys, event.now().wallMillis(), limits.ageMillis()), purge, event);
            }
        }
    }

    private boolean isBegun(int which) {
        return begun.stream().anyMatch(each -> each.partition == which);
    }

    /**
     * Reads the next page of the pass, and starts a round once there are enough keys or the partition ends.
     *
     * @return whether there may be another page to read in this event
     */
    private boolean scan(EventContext event) {
        ClusterView view = event.cluster().view();
        if (!canLead(view)) {
            pagesWithoutKeys = QUIET_PAGES;
            nextScanNanos = nextPageNanos(event);
            return false;
        }
        PartitionPurge next = next(view.topology().settled());
        if (next == null) {
            boolean isPassOver = partition >= view.topology().settled().partitions()
                    && begun.stream().allMatch(PartitionPurge::isRead);
            if (isPassOver) {
                partition = loop;
                pagesWithoutKeys = QUIET_PAGES;
                nextScanNanos = event.nanosIn(limits.passGapMillis());
            }
            return false;
        }
        if (!backgroundBudget.isOpen(event.nanos())) {
            return false;
        }
        read(next, event);
        nextScanNanos = nextPageNanos(event);
        return true;
    }

    /** The partition to read from: one that waits for no round, or else a new one. Null if there is none now. */
    private @Nullable PartitionPurge next(Ring settled) {
        // Other nodes may lead some of them since the ring has changed.
        begun.removeIf(each -> each.round() == null && !leads(each.partition, settled));
        for (PartitionPurge each : begun) {
            if (each.round() == null) {
                return each;
            }
        }
        while (partition < settled.partitions() && !leads(partition, settled)) {
            partition += loops;
        }
        if (partition >= settled.partitions() || begun.size() == MAX_ROUNDS || isBegun(partition)) {
            return null;
        }
        PartitionPurge next = new PartitionPurge(partition);
        begun.add(next);
        partition += loops;
        return next;
    }

    private void read(PartitionPurge from, EventContext event) {
        int pageBytes = backgroundBudget.sliceBytes(PAGE_BYTES);
        PurgeStore.Page page = purgeStore.purgeableKeys(
                from.partition, from.lastKey(), pageBytes, event.now().wallMillis(), limits.ageMillis());
        backgroundBudget.used(page == null || page.last() == null ? LAST_PAGE_BYTES : pageBytes, event.nanos());
        if (page != null) {
            pagesWithoutKeys = page.keys().isEmpty() ? Math.min(QUIET_PAGES, pagesWithoutKeys + 1) : 0;
        }
        add(page, from, event);
    }

    private void add(PurgeStore.@Nullable Page page, PartitionPurge purge, EventContext event) {
        if (purge.add(page)) {
            highestFence = Math.max(highestFence, fences.fence(purge.partition));
            purge.startRound(highestFence, sender, event);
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

    private void endIfOver(PartitionPurge purge, EventContext event) {
        PurgeRound round = purge.round();
        if (round == null || !round.isOver()) {
            return;
        }
        boolean committed = round.step() == PurgeRound.Step.COMMITTED;
        highestFence = Math.max(highestFence, round.highestFence());
        if (round.keys() > 0) {
            event.out().count(committed ? MetricEvent.COLLECTION_COMMITTED : MetricEvent.COLLECTION_GIVEN_UP);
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
            pause(event);
            warnOnce(member);
        } else if (committed) {
            notPurging.clear();
            purge.endRound();
            if (purge.isRead()) {
                begun.remove(purge);
            }
        } else {
            pagesWithoutKeys = QUIET_PAGES;
            begun.remove(purge);
        }
    }

    /** Ends all rounds, which would fail too. After the pause the pass goes on with the first of their partitions. */
    private void pause(EventContext event) {
        nextScanNanos = event.nanosIn(Math.min(NOT_PURGING_PAUSE_MILLIS, limits.passGapMillis()));
        pagesWithoutKeys = QUIET_PAGES;
        for (PartitionPurge each : begun) {
            partition = Math.min(partition, each.partition);
        }
        begun.clear();
    }

    private static List<NodeId> blockingMembers(PurgeRound over) {
        NodeId notPurging = over.notPurging();
        return notPurging == null ? over.silent() : List.of(notPurging);
    }

    private void warnOnce(NodeId member) {
        if (notPurging.add(member)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} runs with --collect-after=0, so no node can forget deleted keys; restart it with another"
                            + " value to change that",
                    member);
        }
    }
}
