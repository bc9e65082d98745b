package dev.gramme.sim.backups;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.sources.BackupSources;
import dev.gramme.protocol.backup.sources.MergedCatalogue;
import dev.gramme.protocol.backup.sources.PartitionRead;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Excuse;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of {@code gramme backup}. It reads all partitions side by side, and extends the chains of earlier runs. */
public final class SimBackup {
    /** The result for one partition. */
    record Partition(PartitionRead read, SimChain chain, PageFences fences) {}

    /**
     * @param pauseNanos the mean pause before each request
     * @param asksAllForHints false to skip the members that had none at the start. A hint that comes later is not
     *     needed for a complete backup, but for a dated one
     */
    record Manner(long pauseNanos, boolean asksAllForHints) {
        static final Manner THOROUGH = new Manner(Timeline.MILLI, true);
    }

    private final SimCluster cluster;
    private final Randomness dice;
    private final BackupSources sources;
    private final Map<NodeId, SimSource> nodes;
    private final Manner manner;
    private final Consumer<SimBackup> done;
    private final long beganNanos;
    private final List<Catalogue> catalogues;
    private final Map<Key, Map<Dot, Excuse>> heldOutside;
    private final boolean hasUnreadOutsiders;
    private final SortedMap<Integer, Partition> partitions = new TreeMap<>();

    SimBackup(
            SimCluster cluster,
            Randomness dice,
            BackupSources sources,
            Set<NodeId> known,
            Map<NodeId, SimSource> nodes,
            Manner manner,
            Consumer<SimBackup> done) {
        this.cluster = cluster;
        this.dice = dice;
        this.sources = sources;
        this.nodes = nodes;
        this.manner = manner;
        this.done = done;
        this.beganNanos = cluster.timeline().nowNanos();
        this.catalogues =
                sources.members().stream().map(id -> nodes.get(id).catalogue()).toList();
        List<NodeId> silent =
                known.stream().filter(id -> !nodes.containsKey(id)).toList();
        this.heldOutside = cluster.completeBackups().heldOutside(sources, known);
        this.hasUnreadOutsiders = !sources.unreadOutsiders(silent).isEmpty();
    }

    void begin(Map<Integer, SimChain> previous) {
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            PartitionRead read = new PartitionRead(sources, partition, /* readsEveryOwner= */ false);
            new SimPartitionBackup(this, partition, read, previous.getOrDefault(partition, SimChain.EMPTY)).begin();
        }
    }

    SimCluster cluster() {
        return cluster;
    }

    Randomness dice() {
        return dice;
    }

    boolean mayHaveHints(NodeId member) {
        return manner.asksAllForHints || nodes.get(member).hadHints();
    }

    void ask(NodeId member, BackupRequest request, Consumer<@Nullable BackupReply> then) {
        cluster.timeline()
                .after(
                        dice.exponential(manner.pauseNanos),
                        () -> nodes.get(member).ask(request, then));
    }

    void ended(int partition, Partition result) {
        partitions.put(partition, result);
        if (isOver()) {
            done.accept(this);
        }
    }

    /** Returns those that have been read so far. */
    SortedMap<Integer, Partition> partitions() {
        return partitions;
    }

    public boolean isOver() {
        return partitions.size() == cluster.partitions();
    }

    public boolean isComplete() {
        return isOver() && partitions.values().stream().map(Partition::read).allMatch(cluster.tampering()::isComplete);
    }

    boolean isDuringRingChange() {
        return sources.isRingChanging();
    }

    /** Returns what a restore would find, in the order of the keys. */
    public List<Message.KeyState> states() {
        return partitions.values().stream()
                .flatMap(partition -> partition.chain.states().stream())
                .toList();
    }

    MadeBackup result() {
        MadeBackup made = new MadeBackup(
                beganNanos,
                sources.members(),
                heldOutside,
                new TreeMap<>(),
                new BitSet(),
                new MergedCatalogue(),
                catalogues);
        cluster.tampering()
                .cataloguesToMerge(catalogues)
                .forEach(each -> made.buckets().add(after -> MergedCatalogue.page(each, after)));
        states().forEach(each -> made.states().put(each.key(), each.state()));
        partitions.forEach((number, partition) ->
                made.ofAllMembers().set(number, partition.read.isOfAllMembers() && !hasUnreadOutsiders));
        return made;
    }
}
