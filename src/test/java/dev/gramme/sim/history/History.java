package dev.gramme.sim.history;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The requests and answers of all clients, and the failures in which nodes may have lost data. */
public final class History {
    /** A way in which a node loses data. */
    public enum Loss {
        /** The process crashed before it had forced its last writes. */
        UNFORCED_WRITES,
        /** The disk was destroyed, or lost some of its data. */
        SILENT,
        /** The disk returned to an earlier state, and the node may rely on it before a witness tells it. */
        UNWITNESSED_ROLLBACK,

        /**
         * The disk was replaced by an empty one or a snapshot, and the node knows it before it relies on the disk. This
         * happens only when no earlier loss is left to repair.
         */
        WIPED_DISK,
        /** An operator removed the node by force. Nobody reads what it has before it returns. */
        REMOVED
    }

    private record LossEvent(NodeId node, Loss loss, long atNanos) {}

    private record Start(NodeId asked, long atNanos) {}

    private final int replicas;
    private final long maxUnforcedNanos;
    private final Tally tally = new Tally();
    private final NodeTimes times = new NodeTimes();
    private final PurgedStates purgedStates = new PurgedStates();
    private final ShortenedWindows shortenedWindows = new ShortenedWindows(times, purgedStates);
    private final VersionLedger ledger = new VersionLedger(shortenedWindows);
    private final List<Write> writes = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private final Documents documents = new Documents();
    private final List<ListedPage> listedPages = new ArrayList<>();
    private final List<BulkDeletion> bulkDeletions = new ArrayList<>();
    private final List<LossEvent> losses = new ArrayList<>();

    private final SortedMap<Key, List<StrongOperation>> strongOperations = new TreeMap<>();
    private final Map<Start, String> sitesOfLocalRequests = new HashMap<>();
    /** The end of each period in which some disk had read errors, by its beginning. */
    private final SortedMap<Long, Long> readErrors = new TreeMap<>();

    private int listings;
    private boolean mixedPrograms;
    private long upgradedNanos = Long.MAX_VALUE;
    private long votesLostNanos = Long.MAX_VALUE;

    /**
     * @param replicas N
     * @param maxUnforcedNanos how long an acknowledged write may stay unforced; 0 if every acknowledgement waits for
     *     the disk
     */
    public History(int replicas, long maxUnforcedNanos) {
        this.replicas = replicas;
        this.maxUnforcedNanos = maxUnforcedNanos;
    }

    /** Records that some nodes run a released program. */
    public void recordMixedPrograms() {
        mixedPrograms = true;
    }

    /** Records that the request which {@code asked} gets at this time has a local quorum. */
    public void recordLocal(NodeId asked, long invokedNanos, String site) {
        sitesOfLocalRequests.put(new Start(asked, invokedNanos), site);
    }

    /** Returns whether the quorums of a write and a read have an owner in common. */
    public boolean quorumsMeet(Write.Attempt write, Read read) {
        String site = sitesOfLocalRequests.get(new Start(write.asked(), write.invokedNanos()));
        return write.w() + read.r() > replicas
                || (site != null
                        && site.equals(sitesOfLocalRequests.get(new Start(read.asked(), read.invokedNanos()))));
    }

    /** Records that the last older member has stopped for its upgrade. */
    public void recordUpgraded(long nowNanos) {
        upgradedNanos = nowNanos;
    }

    public boolean hadOlderMembers(long nanos) {
        return mixedPrograms && nanos <= upgradedNanos;
    }

    public boolean hasMixedPrograms() {
        return mixedPrograms;
    }

    public Tally tally() {
        return tally;
    }

    public int replicas() {
        return replicas;
    }

    public long maxUnforcedNanos() {
        return maxUnforcedNanos;
    }

    public PurgedStates purgedStates() {
        return purgedStates;
    }

    public VersionLedger ledger() {
        return ledger;
    }

    /** @param ttlSeconds 0 if the value never expires */
    public Write write(String client, Key key, boolean delete, CausalPast seen, int ttlSeconds) {
        Write write = new Write(writes.size(), client, key, delete, seen, ttlSeconds);
        writes.add(write);
        return write;
    }

    public Documents documents() {
        return documents;
    }

    public void add(Read read) {
        if (Bucket.hasDocuments(read.key())) {
            documents.add(read);
        } else {
            reads.add(read);
        }
    }

    public void add(Key key, StrongOperation operation) {
        strongOperations.computeIfAbsent(key, k -> new ArrayList<>()).add(operation);
    }

    public SortedMap<Key, List<StrongOperation>> strongOperations() {
        return strongOperations;
    }

    /** Records a loss that strong buckets do not promise to survive. */
    public void recordLostVotes(long nowNanos) {
        votesLostNanos = Math.min(votesLostNanos, nowNanos);
    }

    /** Returns when a node first forgot votes without knowing it, or a key lost most of its owners, if ever. */
    public long votesLostNanos() {
        return votesLostNanos;
    }

    /** Returns whether {@link #votesLostNanos} has come. */
    public boolean mayHaveLostVotes() {
        return votesLostNanos < Long.MAX_VALUE;
    }

    public int nextListing() {
        return ++listings;
    }

    public void add(ListedPage page) {
        listedPages.add(page);
    }

    public List<ListedPage> listedPages() {
        return listedPages;
    }

    public void add(BulkDeletion bulk) {
        bulkDeletions.add(bulk);
    }

    public List<BulkDeletion> bulkDeletions() {
        return bulkDeletions;
    }

    public void recordLoss(NodeId node, Loss loss, long nowNanos) {
        losses.add(new LossEvent(node, loss, nowNanos));
        if (loss == Loss.UNWITNESSED_ROLLBACK
                || (replicas == 1 && anyDiskLost())
                || 2 * nodesWith(Loss.REMOVED, 0, nowNanos) > replicas) {
            recordLostVotes(nowNanos);
        }
    }

    /** Returns why all {@code w} copies of a write that ran between these times may be gone; null if one is left. */
    public @Nullable Excuse excuseForLosing(int w, long invokedNanos, long answeredNanos) {
        int lostDisks = lostDisks(invokedNanos, Long.MAX_VALUE);
        if (lostDisks >= w) {
            return Excuse.COPIES_LOST;
        }
        return lostDisks + crashesBeforeSync(invokedNanos, answeredNanos) >= w ? Excuse.NOT_YET_SYNCED : null;
    }

    /** Returns why a quorum that overlaps with that of such a write may miss it at {@code readNanos}; else null. */
    public @Nullable Excuse excuseForMissing(int w, long invokedNanos, long answeredNanos, long readNanos) {
        int lostDisks = lostDisks(invokedNanos, readNanos) + nodesWith(Loss.REMOVED, invokedNanos, readNanos);
        if (lostDisks >= w || nodesWith(Loss.UNWITNESSED_ROLLBACK, invokedNanos, readNanos) > 0) {
            return Excuse.COPIES_LOST;
        }
        return crashesBeforeSync(invokedNanos, answeredNanos) > 0 ? Excuse.NOT_YET_SYNCED : null;
    }

    /** Wiped disks count as one, because each is rebuilt before the next is wiped. */
    private int lostDisks(long fromNanos, long toNanos) {
        return nodesWith(Loss.SILENT, fromNanos, toNanos) + Math.min(1, nodesWith(Loss.WIPED_DISK, fromNanos, toNanos));
    }

    /**
     * Records that a node quarantines a partition. If it has missed a purge because its disk was lost, that loss
     * extends to the copies which it has received since.
     */
    public void recordQuarantine(NodeId node, long nowNanos) {
        losses.reversed().stream()
                .filter(event ->
                        event.node.equals(node) && (event.loss == Loss.SILENT || event.loss == Loss.WIPED_DISK))
                .findFirst()
                .ifPresent(event -> recordLoss(node, event.loss, nowNanos));
    }

    private int crashesBeforeSync(long invokedNanos, long answeredNanos) {
        long syncedNanos = Math.min(answeredNanos, Long.MAX_VALUE - maxUnforcedNanos) + maxUnforcedNanos;
        return maxUnforcedNanos == 0 ? 0 : nodesWith(Loss.UNFORCED_WRITES, invokedNanos, syncedNanos);
    }

    public void recordReadErrors(long fromNanos, long toNanos) {
        readErrors.merge(fromNanos, toNanos, Math::max);
    }

    public boolean hadReadErrors(long fromNanos, long toNanos) {
        return readErrors.headMap(toNanos).values().stream().anyMatch(endNanos -> endNanos >= fromNanos);
    }

    public List<Write> writes() {
        return writes;
    }

    /** Returns the reads in the order in which they ended. */
    public List<Read> reads() {
        return reads;
    }

    public ShortenedWindows shortenedWindows() {
        return shortenedWindows;
    }

    public NodeTimes times() {
        return times;
    }

    /** Returns whether any disk lost data. */
    public boolean anyDiskLost() {
        return anySilentLoss() || isAny(Loss.WIPED_DISK);
    }

    /**
     * Returns whether a write to W disks since {@code fromNanos} survives all wiped disks. Two copies suffice, because
     * each loss is repaired before the next disk is wiped.
     */
    public boolean survivesWipes(int w, long fromNanos) {
        return w > 1 || nodesWith(Loss.WIPED_DISK, fromNanos, Long.MAX_VALUE) == 0;
    }

    /** Returns whether a write to W disks since {@code fromNanos} is on a node that was not removed by force since. */
    public boolean survivesRemovals(int w, long fromNanos) {
        return w > nodesWith(Loss.REMOVED, fromNanos, Long.MAX_VALUE);
    }

    /** Returns whether any disk lost data without its node knowing. */
    public boolean anySilentLoss() {
        return isAny(Loss.SILENT);
    }

    private boolean isAny(Loss loss) {
        for (LossEvent event : losses) {
            if (event.loss == loss) {
                return true;
            }
        }
        return false;
    }

    /** Returns how many nodes had such a loss between the two times. */
    public int nodesWith(Loss loss, long fromNanos, long toNanos) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        for (LossEvent event : losses) {
            if (event.loss == loss && event.atNanos >= fromNanos && event.atNanos <= toNanos) {
                nodes.add(event.node);
            }
        }
        return nodes.size();
    }

    /** Returns the write that made this version. */
    public Write writeOf(Version version) {
        return writes.get(ledger.require(version.dot()).write());
    }

    /**
     * Returns whether this write may have been replaced up to this time because it had expired. A new write replaces
     * expired siblings even if its writer has not seen them. The same holds if a later write expired whose writer had
     * seen this one. Last-write-wins buckets have no such rule.
     */
    public boolean mayBeReplacedAfterExpiry(Write write, long untilNanos) {
        return !Bucket.isLastWriteWins(write.key())
                && writes.stream()
                        .filter(later -> later.ttlSeconds() > 0 && later.key().equals(write.key()))
                        .filter(later -> later == write || later.hasSeen(write))
                        .anyMatch(later -> isFollowedAfterExpiry(later, untilNanos));
    }

    private boolean isFollowedAfterExpiry(Write write, long untilNanos) {
        for (VersionLedger.KnownVersion other : ledger.all()) {
            if (other.atNanos() <= untilNanos
                    && other.key().equals(write.key())
                    && other.write() != write.number()
                    && write.mayHaveExpired(other.atNanos(), expiringAheadMillis(write, other), times)) {
                return true;
            }
        }
        return false;
    }

    /** A stub stays expired even if the time goes back, so the latest time that any node has reached counts too. */
    private long expiringAheadMillis(Write write, VersionLedger.KnownVersion next) {
        return Math.max(next.aheadMillis(), times.reachedAheadMillis(write.beganNanos(), next.atNanos()));
    }

    /** Returns the causal past of a client that reads this state. */
    public CausalPast pastOf(VersionSet state, @Nullable NodeId fastest) {
        BitSet versions = new BitSet();
        BitSet pastWrites = new BitSet();
        for (Version sibling : state.siblings()) {
            VersionLedger.KnownVersion known = ledger.require(sibling.dot());
            CausalPast before = writes.get(known.write()).seen();
            versions.set(known.number());
            versions.or(before.versions());
            pastWrites.set(known.write());
            pastWrites.or(before.writes());
        }
        return new CausalPast(state.context(), state.latestTime(), fastest, versions, pastWrites);
    }

    /** Returns the past of a writer with this context: everything that it covers, and what its writers had seen. */
    public CausalPast pastOf(PutCommand command) {
        BitSet versions = new BitSet();
        BitSet pastWrites = new BitSet();
        for (VersionLedger.KnownVersion known : ledger.all()) {
            if (known.key().equals(command.key())
                    && command.seen().covers(known.version().dot())) {
                CausalPast before = writes.get(known.write()).seen();
                versions.set(known.number());
                versions.or(before.versions());
                pastWrites.set(known.write());
                pastWrites.or(before.writes());
            }
        }
        return new CausalPast(command.seen(), command.seenTime(), null, versions, pastWrites);
    }

    /** Formats a time for a finding. */
    public static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.6f s", nanos / 1e9);
    }
}
