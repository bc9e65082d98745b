package dev.gramme.protocol.erasure;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.RetryWindow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node begins, joins, advances or leaves a round, and what its watermark is. Its only input from
 * other nodes is their {@link ErasureReport}s, which it polls. Not thread-safe.
 */
public final class ErasureRounds {
    /**
     * This node and its view of the cluster.
     *
     * @param isIntact whether none of its partitions is incomplete
     * @param upheavals see {@link ErasableFiles#upheavals}
     */
    public record Situation(
            ClusterView view, Catalogue buckets, Now now, boolean isIntact, long upheavals, boolean hasQuarantine) {}

    /** Any number but 0 will do until the step has counted its partitions. */
    private static final StepProgress NOT_BEGUN = new StepProgress(1, List.of());

    private final NodeId self;
    private final ErasureSchedule schedule;
    private final CatalogueHash catalogue = new CatalogueHash();
    private Watermark watermark;
    private List<Hold> obstacles = List.of();
    private List<Hold> remains = List.of();
    private ErasureReport.@Nullable Round round;
    private Hold.@Nullable Cause stall;
    private long attempt;

    /** The topology's epoch and the upheavals when this node joined its round. */
    private long epoch;

    private long upheavals;
    private long lastBeganMillis;
    private long wantedMillis;

    public ErasureRounds(NodeId self, ErasureSchedule schedule, Watermark saved) {
        this.self = self;
        this.schedule = schedule;
        this.watermark = saved;
    }

    /** The nodes that may hold data: the members, an evicted one, and those that have left or wait to join. */
    public static SortedSet<NodeId> nodesOf(ClusterView view) {
        SortedSet<NodeId> nodes = new TreeSet<>(view.nonMembers());
        nodes.addAll(view.topology().settled().memberIds());
        nodes.addAll(view.topology().latest().memberIds());
        if (view.topology().evicted() instanceof NodeId evicted) {
            nodes.add(evicted);
        }
        return nodes;
    }

    private static long hashOf(ClusterView view) {
        long hash = view.topology().settled().hash();
        for (NodeId node : nodesOf(view)) {
            hash = Hashes.fnv(hash, node.name()) * Hashes.FNV_PRIME;
        }
        return hash;
    }

    public ErasureReport report() {
        return new ErasureReport(watermark, round, obstacles, remains, catalogue.hash());
    }

    /** An operator asks for a round that begins at this time or later. */
    public void request(long wallMillis) {
        wantedMillis = Math.max(wantedMillis, wallMillis);
    }

    /** The time of the last {@link #request}, or an earlier one if the clocks have been set back since; 0 if none. */
    public long requestedMillis() {
        return wantedMillis;
    }

    /** Returns null outside a round. */
    public @Nullable ErasureTask task() {
        return round == null
                ? null
                : new ErasureTask(
                        attempt, round.beganMillis(), round.step(), round.isHurried() ? 0 : schedule.spreadMillis());
    }

    /** Notes how far the current {@link #task} is. */
    public void progressed(StepProgress progress) {
        if (round != null) {
            // Only the data loops find remains.
            List<Hold> found = round.step().isInDataLoops()
                    ? progress.remains()
                    : round.progress().remains();
            round = round.at(round.step(), new StepProgress(progress.left(), found));
        }
    }

    /** Notes what {@link ErasableFiles#stall} says, after some work on the step {@link ErasureStep#FILES}. */
    public void stalledBy(Hold.@Nullable Cause cause) {
        stall = cause;
    }

    /** Whether a poll might begin a round now. */
    public boolean wantsRound(long wallMillis) {
        if (wantedMillis > Math.max(watermark.roundMillis(), round == null ? 0 : round.beganMillis())) {
            return true;
        }
        long dueMillis = schedule.dueMillis(watermark);
        return round == null
                && dueMillis != 0
                && wallMillis >= Math.max(dueMillis, lastBeganMillis + schedule.retryMillis());
    }

    /** Looks at this node itself. Call it before each poll, and whenever time has passed. */
    public void observe(Situation situation) {
        if (situation.now.isConfirmed()) {
            forgetTimesAfter(situation.now.confirmedMillis() + RetryWindow.DEFAULT.skewMillis());
        }
        ClusterView view = situation.view;
        List<Hold> found = new ArrayList<>();
        if (!view.version().hasRisen()) {
            found.add(Hold.of(Hold.Cause.PREVIOUS_RELEASE, ""));
        } else if (watermark.startedMillis() == 0 && situation.now.isConfirmed()) {
            watermark = new Watermark(
                    watermark.millis(),
                    watermark.roundMillis(),
                    situation.now.confirmedMillis(),
                    watermark.isInherited());
        }
        if (view.topology().evicted() instanceof NodeId evicted) {
            found.add(Hold.of(Hold.Cause.NODE_EVICTED, evicted.name()));
        }
        if (view.topology().target() != null || view.topology().settled().version() == 0) {
            found.add(Hold.of(Hold.Cause.RING_CHANGE, ""));
        }
        if (!situation.isIntact) {
            found.add(Hold.of(Hold.Cause.REBUILD, self.name()));
        }
        if (!situation.now.isConfirmed()) {
            found.add(Hold.of(Hold.Cause.UNCONFIRMED_TIME, self.name()));
        }
        if (round != null && (!found.isEmpty() || hasChanged(round, situation))) {
            round = null;
        }
        if (stall != null && round != null && round.step() == ErasureStep.FILES) {
            found.add(Hold.of(stall, self.name()));
        }
        if (situation.hasQuarantine) {
            found.add(Hold.of(Hold.Cause.QUARANTINE, self.name()));
        }
        obstacles = List.copyOf(found);
        boolean isComparing = round != null && round.step() == ErasureStep.COMPARE;
        catalogue.follow(
                isComparing && view.topology().settled().members().containsKey(self) ? situation.buckets : null);
    }

    /**
     * If the cluster's time has gone back, the times that were noted before are still to come. A watermark or a round
     * from then would vouch for deletes that have yet to happen, and any such time would hold up the next round.
     */
    private void forgetTimesAfter(long latestMillis) {
        watermark = watermark.notAfter(latestMillis);
        wantedMillis = Math.min(wantedMillis, latestMillis);
        lastBeganMillis = Math.min(lastBeganMillis, latestMillis);
        if (round != null && round.beganMillis() > latestMillis) {
            round = null;
        }
    }

    private boolean hasChanged(ErasureReport.Round joined, Situation situation) {
        return joined.nodes() != hashOf(situation.view)
                || epoch != situation.view.topology().epoch()
                || upheavals != situation.upheavals;
    }

    /**
     * Takes the answers to a poll.
     *
     * @param answers of the nodes that have answered. They must have been asked after the last poll had ended
     * @param situation after the answers have arrived
     */
    public void polled(SortedMap<NodeId, ErasureReport> answers, Situation situation) {
        observe(situation);
        List<NodeId> others = nodesOf(situation.view).stream()
                .filter(node -> !node.equals(self))
                .toList();
        List<ErasureReport> peers =
                others.stream().filter(answers::containsKey).map(answers::get).toList();
        boolean isComplete = peers.size() == others.size();
        followWatermarks(
                peers, isComplete && situation.view.topology().settled().version() > 0);
        if (round != null) {
            advance(round, peers, isComplete);
        }
        boolean isPossible = isComplete
                && Stream.concat(obstacles.stream(), peers.stream().flatMap(peer -> peer.obstacles().stream()))
                        .noneMatch(hold -> hold.cause().blocksRounds());
        if (isPossible) {
            joinOrBegin(peers, situation);
        }
    }

    /** A node with an older watermark may be on a restored disk, and pass its garbage on before it is removed. */
    private void followWatermarks(List<ErasureReport> peers, boolean isComplete) {
        Optional<Watermark> least = peers.stream()
                .filter(peer -> !peer.watermark().isInherited() && !isAboutToReach(peer, watermark))
                .map(ErasureReport::watermark)
                .min(Comparator.comparingLong(Watermark::millis));
        if (watermark.isInherited()) {
            if (isComplete) {
                watermark = least.map(other -> watermark.at(other.millis(), other.roundMillis()))
                        .orElse(watermark.at(0, 0));
            }
        } else if (least.isPresent() && least.get().millis() < watermark.millis()) {
            watermark = watermark.at(least.get().millis(), least.get().roundMillis());
        }
    }

    /** Whether the peer is still at the end of the round that has led to this watermark. */
    static boolean isAboutToReach(ErasureReport peer, Watermark watermark) {
        return peer.round() instanceof ErasureReport.Round theirs
                && theirs.beganMillis() == watermark.roundMillis()
                && theirs.step() == ErasureStep.CONFIRM;
    }

    private void advance(ErasureReport.Round own, List<ErasureReport> peers, boolean isComplete) {
        for (ErasureReport peer : peers) {
            if (own.step() == ErasureStep.CONFIRM && peer.watermark().roundMillis() == own.beganMillis()) {
                finish(own, peer.watermark().millis(), peer.remains());
                return;
            }
        }
        int index = own.step().ordinal();
        if (index > 0 && !haveDone(peers, own, ErasureStep.values()[index - 1])) {
            // A node has left the round, or has restarted. The later steps here may rest on one that it has lost.
            round = null;
        } else if (isComplete
                && own.hasDone(own.step())
                && haveDone(peers, own, own.step())
                && haveSameBuckets(peers, own)) {
            if (own.step() == ErasureStep.CONFIRM) {
                conclude(own, peers);
            } else {
                round = own.at(
                        ErasureStep.values()[index + 1],
                        new StepProgress(NOT_BEGUN.left(), own.progress().remains()));
            }
        }
    }

    /** A change of a bucket may hide values. A peer that has left the step has seen all members agree. */
    private boolean haveSameBuckets(List<ErasureReport> peers, ErasureReport.Round own) {
        return own.step() != ErasureStep.COMPARE
                || peers.stream()
                        .anyMatch(peer -> Objects.requireNonNull(peer.round()).step() != ErasureStep.COMPARE)
                || Stream.concat(Stream.of(report()), peers.stream())
                                .mapToLong(ErasureReport::catalogue)
                                .filter(hash -> hash != 0)
                                .distinct()
                                .count()
                        == 1;
    }

    private static boolean haveDone(List<ErasureReport> peers, ErasureReport.Round own, ErasureStep step) {
        return peers.stream()
                .allMatch(peer -> peer.round() instanceof ErasureReport.Round theirs
                        && theirs.beganMillis() == own.beganMillis()
                        && theirs.nodes() == own.nodes()
                        && theirs.hasDone(step));
    }

    private void conclude(ErasureReport.Round own, List<ErasureReport> peers) {
        List<ErasureReport> all =
                Stream.concat(Stream.of(report()), peers.stream()).toList();
        List<Hold> found = Hold.combine(
                all.stream().flatMap(report -> Objects.requireNonNull(report.round()).progress().remains().stream()));
        long millis = Stream.concat(found.stream(), all.stream().flatMap(report -> report.obstacles().stream()))
                .mapToLong(Hold::sinceMillis)
                .reduce(own.beganMillis(), Math::min);
        // The times of remains err on the early side, so they do not disprove an earlier round.
        finish(own, Math.max(millis, watermark.millis()), found);
    }

    private void finish(ErasureReport.Round own, long millis, List<Hold> found) {
        watermark = watermark.at(millis, own.beganMillis());
        remains = found;
        round = null;
    }

    /** Of several rounds, the latest wins. One that any node has taken beyond its first step can't be joined. */
    private void joinOrBegin(List<ErasureReport> peers, Situation situation) {
        long wallMillis = situation.now.confirmedMillis();
        long nodes = hashOf(situation.view);
        long knownMillis = Math.max(watermark.roundMillis(), round == null ? 0 : round.beganMillis());
        ErasureReport.Round latest = peers.stream()
                .flatMap(peer -> Stream.ofNullable(peer.round()))
                .filter(theirs -> theirs.beganMillis() > knownMillis && theirs.nodes() == nodes)
                .max(Comparator.comparingLong(ErasureReport.Round::beganMillis)
                        .thenComparing(ErasureReport.Round::step))
                .orElse(null);
        if (latest != null) {
            // If this node's clock is behind, its clients' deletes from before the round may be yet to come.
            if (latest.step() == ErasureStep.DELIVER && wallMillis >= latest.beganMillis()) {
                join(latest, situation);
            }
        } else if (wantsRound(wallMillis) && wallMillis > knownMillis && wallMillis >= wantedMillis) {
            boolean isHurried = wantedMillis > watermark.roundMillis() || schedule.isLate(watermark, wallMillis);
            join(new ErasureReport.Round(wallMillis, nodes, isHurried, ErasureStep.DELIVER, NOT_BEGUN), situation);
        }
    }

    private void join(ErasureReport.Round joined, Situation situation) {
        round = joined.at(ErasureStep.DELIVER, NOT_BEGUN);
        attempt++;
        stall = null;
        epoch = situation.view.topology().epoch();
        upheavals = situation.upheavals;
        lastBeganMillis = joined.beganMillis();
    }
}
