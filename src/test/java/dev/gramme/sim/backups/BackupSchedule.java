package dev.gramme.sim.backups;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.sources.BackupSources;
import dev.gramme.protocol.backup.sources.MergedCatalogue;
import dev.gramme.protocol.backup.sources.PartitionRead;
import dev.gramme.sim.NodeProcess;
import dev.gramme.sim.RareCase;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes one backup after another, each through a random node, and has the complete ones checked. */
public final class BackupSchedule {
    private final SimCluster cluster;
    private final Randomness dice;
    private @Nullable SimCluster otherInstallation;
    private boolean isRunning;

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
                backUp();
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

    private void backUp() {
        List<NodeProcess> serving = cluster.serving();
        if (serving.isEmpty()) {
            return;
        }
        NodeProcess named = dice.pick(serving);
        SortedSet<NodeId> listed = new TreeSet<>(named.topology().members());
        listed.addAll(named.view().nonMembers());
        double unreachable = dice.chance(0.4) ? 0.3 : 0;
        SortedMap<NodeId, SimSource> answering = new TreeMap<>();
        for (NodeId id : listed) {
            SimNode node = nodeAt(id);
            if (node.isWorking() && (id.equals(named.node()) || !dice.chance(unreachable))) {
                answering.put(id, new SimSource(node));
            }
        }
        if (answering.get(named.node()) instanceof SimSource first) {
            read(
                    BackupSources.ofCluster(
                            first.report(),
                            answering.values().stream().map(SimSource::report).toList()),
                    answering);
        }
    }

    private SimNode nodeAt(NodeId id) {
        return Stream.ofNullable(otherInstallation)
                .flatMap(other -> other.nodes().stream())
                .filter(node -> node.id().equals(id) && node.isUp())
                .findFirst()
                .orElseGet(() -> cluster.node(id));
    }

    private void read(BackupSources sources, Map<NodeId, SimSource> nodes) {
        List<Catalogue> catalogues =
                sources.members().stream().map(id -> nodes.get(id).catalogue()).toList();
        MadeBackup backup = new MadeBackup(
                cluster.timeline().nowNanos(),
                sources.members(),
                new TreeMap<>(),
                new BitSet(),
                new MergedCatalogue(),
                catalogues);
        cluster.tampering()
                .cataloguesToMerge(catalogues)
                .forEach(each -> backup.buckets().add(after -> MergedCatalogue.page(each, after)));
        // A slow backup meets faults and ring changes between any two of its requests.
        long stepNanos = (dice.chance(0.3) ? 150 : 2) * Timeline.MILLI;
        Consumer<Runnable> later = step -> cluster.timeline().after(dice.exponential(stepNanos), step);
        BitSet complete = new BitSet();
        IntStream.range(0, cluster.partitions())
                .forEach(partition -> new SimPartitionBackup(partition, nodes, later, (read, states) -> {
                            complete.set(partition, cluster.tampering().isComplete(read));
                            backup.ofAllMembers().set(partition, read.isOfAllMembers());
                            backup.states().putAll(states);
                            if (complete.cardinality() == cluster.partitions()) {
                                completed(backup, nodes);
                            }
                        })
                        .attempt(new PartitionRead(sources, partition, /* readsEveryOwner= */ false)));
    }

    private void completed(MadeBackup backup, Map<NodeId, SimSource> nodes) {
        if (backup.ofAllMembers().isEmpty()) {
            cluster.reached(RareCase.BACKUP_COMPLETE_WITHOUT_A_MEMBER);
        }
        if (nodes.values().stream().anyMatch(node -> node.report().target() != null)) {
            cluster.reached(RareCase.BACKUP_COMPLETE_DURING_RING_CHANGE);
        }
        cluster.completeBackups().check(backup);
    }
}
