package dev.gramme.sim.backups;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.sources.BackupSources;
import dev.gramme.protocol.backup.sources.MemberReport;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the backups of a cluster, which share one archive. While it is running, it makes one after another, each
 * through a random node, and has the complete ones checked.
 */
public final class BackupSchedule {
    /** The shares of the other nodes that a scheduled backup can't reach. */
    private static final List<Double> UNREACHABLE = List.of(0.0, 0.0, 0.0, 0.0, 0.3, 0.3, 0.9);

    /** With pages of a kilobyte, backups can take longer than the pause between them, and would pile up endlessly. */
    private static final int MAX_AT_ONCE = 8;

    private final SimCluster cluster;
    private final Randomness dice;
    private final Map<Integer, SimChain> chains = new TreeMap<>();
    private @Nullable SimCluster otherInstallation;
    private boolean isRunning;
    private int unfinished;

    public BackupSchedule(SimCluster cluster) {
        this.cluster = cluster;
        this.dice = cluster.random().fork("scheduled backups");
    }

    /** Lets the nodes of another installation answer while they run in the place of this cluster's. */
    public void sharesAddressesWith(SimCluster other) {
        otherInstallation = other;
    }

    public void begin() {
        isRunning = true;
        cluster.timeline().after(dice.between(200, 2_500) * Timeline.MILLI, () -> {
            if (isRunning) {
                backUpAndCheck();
                begin();
            }
        });
    }

    public void finish() {
        isRunning = false;
    }

    public boolean isRunning() {
        return isRunning;
    }

    public boolean isAnyUnfinished() {
        return unfinished > 0;
    }

    private void backUpAndCheck() {
        if (unfinished >= MAX_AT_ONCE) {
            return;
        }
        // A slow backup meets faults and ring changes between any two of its requests.
        long pauseNanos = (dice.chance(0.3) ? 150 : 2) * Timeline.MILLI;
        start(
                /* isOfOneNode= */ false,
                dice.pick(UNREACHABLE),
                new SimBackup.Manner(pauseNanos, /* asksAllForHints= */ false),
                this::check);
    }

    /** Starts a backup outside the schedule. Returns null if no member is working. */
    public @Nullable SimBackup backUp(boolean isOfOneNode) {
        return start(isOfOneNode, /* unreachable= */ 0, SimBackup.Manner.THOROUGH, ended -> {});
    }

    private @Nullable SimBackup start(
            boolean isOfOneNode, double unreachable, SimBackup.Manner manner, Consumer<SimBackup> done) {
        List<NodeProcess> working = cluster.serving().stream()
                .filter(process -> nodeAt(process.node()).isWorking())
                .toList();
        if (working.isEmpty()) {
            return null;
        }
        NodeProcess named = dice.pick(working);
        Map<NodeId, SimSource> nodes = survey(named, unreachable);
        MemberReport first = nodes.get(named.node()).report();
        BackupSources sources = isOfOneNode
                ? BackupSources.ofNode(first)
                : BackupSources.ofCluster(
                        first, nodes.values().stream().map(SimSource::report).toList());
        SimBackup backup =
                new SimBackup(cluster, dice, sources, knownTo(named), nodes, manner, done.andThen(this::archive));
        unfinished++;
        backup.begin(chains);
        return backup;
    }

    private static SortedSet<NodeId> knownTo(NodeProcess named) {
        SortedSet<NodeId> known = new TreeSet<>(named.topology().members());
        known.addAll(named.view().nonMembers());
        return known;
    }

    private Map<NodeId, SimSource> survey(NodeProcess named, double unreachable) {
        SortedMap<NodeId, SimSource> answering = new TreeMap<>();
        for (NodeId id : knownTo(named)) {
            SimNode node = nodeAt(id);
            if (node.isWorking() && (id.equals(named.node()) || !dice.chance(unreachable))) {
                answering.put(id, new SimSource(node, cluster.timeline()));
            }
        }
        return answering;
    }

    private SimNode nodeAt(NodeId id) {
        return Stream.ofNullable(otherInstallation)
                .flatMap(other -> other.nodes().stream())
                .filter(node -> node.id().equals(id) && node.isUp())
                .findFirst()
                .orElseGet(() -> cluster.node(id));
    }

    private void archive(SimBackup backup) {
        unfinished--;
        backup.partitions().forEach((number, partition) -> chains.put(number, partition.chain()));
    }

    private void check(SimBackup ended) {
        if (!ended.isComplete()) {
            return;
        }
        MadeBackup backup = ended.result();
        if (backup.ofAllMembers().isEmpty()) {
            cluster.reached(RareCase.BACKUP_COMPLETE_WITHOUT_A_MEMBER);
        }
        if (ended.isDuringRingChange()) {
            cluster.reached(RareCase.BACKUP_COMPLETE_DURING_RING_CHANGE);
        }
        cluster.completeBackups().check(backup);
    }
}
