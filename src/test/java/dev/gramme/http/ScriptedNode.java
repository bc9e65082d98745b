package dev.gramme.http;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.api.cluster.Scrub;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.SiteStatus;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.ClusterLoad;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.LocalNode.NodeState;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.metrics.ExchangeStatistics;
import dev.gramme.runtime.metrics.PurgeStatistics;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The health, membership and repairs of n1 in a cluster of four, in the states that a test sets. It holds no data. */
public class ScriptedNode implements LocalNode, RingAdmin, AntiEntropy, ClusterLoad {
    public static final int PARTITIONS = 16;

    private final SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
    private final Ring ring;
    private final MemoryRing cluster;
    private volatile int incomplete;
    private PurgeStatistics purges;
    private ExchangeStatistics repairs;
    private Scrub scrub;
    private @Nullable String erasureRequested;
    private Optional<Rejection> readyObstacle = Optional.empty();
    private NodeState state;
    private long uptimeNanos;
    private boolean isFirstBoot;

    public ScriptedNode() {
        List<RingMember> members = new ArrayList<>();
        for (String name : List.of("n1", "n2", "n3", "n4")) {
            members.add(new RingMember(new NodeId(name), "z" + name, RingMember.DEFAULT_WEIGHT));
        }
        ring = Claim.first(PARTITIONS, 3, members);
        cluster = new MemoryRing(id(), ring);
        resetStates();
    }

    /** Becomes a healthy member of a healthy cluster again. */
    synchronized void resetStates() {
        incomplete = 0;
        ring.memberIds().forEach(id -> liveness.put(id, Liveness.UP));
        state = new NodeState(true, true, false, true, "serving");
        // The other members never report their load, and a node that has just started would wait for that.
        uptimeNanos = 5_000_000_000L;
        isFirstBoot = false;
        liveness.keySet().retainAll(ring.memberIds());
        cluster.reset();
        purges = new PurgeStatistics();
        repairs = new ExchangeStatistics(1);
        scrub = new Scrub("n1", 0, 0, 0, 0, 0, "never", List.of());
    }

    /** The ring, and the commands that it received. */
    public MemoryRing ring() {
        return cluster;
    }

    public synchronized void liveness(String node, Liveness seen) {
        liveness.put(new NodeId(node), seen);
    }

    public synchronized void state(NodeState newState) {
        state = newState;
    }

    public synchronized void uptimeNanos(long newUptimeNanos) {
        uptimeNanos = newUptimeNanos;
    }

    @Override
    public NodeId id() {
        return new NodeId("n1");
    }

    @Override
    public String clusterName() {
        return "test";
    }

    @Override
    public List<SiteStatus> sites() {
        return List.of();
    }

    public synchronized void readyObstacle(Optional<Rejection> next) {
        readyObstacle = next;
    }

    @Override
    public synchronized Optional<Rejection> readyObstacle() {
        return readyObstacle;
    }

    @Override
    public synchronized ClusterView view() {
        cluster.topology().members().forEach(id -> liveness.putIfAbsent(id, Liveness.UP));
        return Views.of(cluster.topology(), liveness);
    }

    @Override
    public synchronized ClusterSnapshot cluster() {
        return cluster.snapshot(view().liveness());
    }

    @Override
    public Optional<String> clockProblem() {
        return Optional.empty();
    }

    @Override
    public List<String> problems() {
        return List.of();
    }

    @Override
    public synchronized Uni<ClusterCommandOutcome> administer(ClusterCommand command) {
        return Uni.createFrom().item(cluster.administer(command));
    }

    @Override
    public int partitionsIncomplete() {
        return incomplete;
    }

    @Override
    public List<Integer> lostPartitions() {
        return List.of();
    }

    @Override
    public List<Integer> acceptLoss() {
        return List.of();
    }

    @Override
    public RebuildStatus rebuild() {
        return RebuildStatus.of(id(), view(), partition -> isFirstBoot() && incomplete > 0);
    }

    public void partitionsIncomplete(int partitions) {
        incomplete = partitions;
    }

    /** This node reports, and the others do not answer. */
    @Override
    public Uni<SortedMap<NodeId, Optional<NodeLoad>>> ask() {
        SortedMap<NodeId, Optional<NodeLoad>> loads = new TreeMap<>();
        cluster().members().forEach(member -> loads.put(member.id(), Optional.empty()));
        loads.put(
                id(),
                Optional.of(new NodeLoad(
                        1_000,
                        List.of(new NodeLoad.RequestCount(500, 9)),
                        10,
                        2,
                        64,
                        1,
                        3,
                        0,
                        8,
                        9,
                        1 << 20,
                        1 << 30)));
        return Uni.createFrom().item(loads);
    }

    @Override
    public SortedMap<NodeId, Long> hints() {
        return new TreeMap<>();
    }

    @Override
    public synchronized PurgeStatistics purges() {
        return purges;
    }

    @Override
    public synchronized ExchangeStatistics repairs() {
        return repairs;
    }

    @Override
    public synchronized void repairNow(@Nullable String bucket) {
        repairs.asked(0, 2);
        repairs.begun(0);
        ExchangeReport over = new ExchangeReport(
                7, new NodeId("n2"), bucket, ExchangeStatus.REPAIRED, 1_700_000_000_000L, 30, 2, 1, 4_096, 12_000_000);
        repairs.add(new DataEffect.ExchangeEnded(0, over, 1));
    }

    @Override
    public synchronized Scrub scrub() {
        return scrub;
    }

    @Override
    public synchronized ErasureStatus erasure() {
        String watermark = "2023-11-14T22:13:20Z";
        ErasureStatus.Hold tombstones = new ErasureStatus.Hold(
                "tombstones",
                "deleted or expired keys wait for their purge",
                "",
                false,
                "customers",
                "2023-11-15T22:13:20Z");
        return new ErasureStatus(
                "everything deleted before " + watermark + " is erased",
                watermark,
                "2023-11-21T22:13:20Z",
                false,
                watermark,
                null,
                erasureRequested,
                null,
                List.of(tombstones));
    }

    @Override
    public synchronized void eraseNow() {
        erasureRequested = "2023-11-14T22:13:20Z";
    }

    @Override
    public synchronized void scrubNow() {
        Scrub.Finding found = new Scrub.Finding(
                "/data/partitions/0007.mv", 8_192L, "a page fails its checksum", "2023-11-14T22:13:20Z");
        scrub = new Scrub("n1", 2, 5, 30, 4_096, 1, "never", List.of(found));
    }

    @Override
    public synchronized void cancelScrub() {
        scrub = new Scrub("n1", 0, scrub.of(), scrub.records(), scrub.bytes(), 0, "never", List.of());
    }

    @Override
    public synchronized NodeState state() {
        return state;
    }

    @Override
    public synchronized long uptimeNanos() {
        return uptimeNanos;
    }

    public synchronized void beginFirstBoot() {
        isFirstBoot = true;
    }

    @Override
    public synchronized boolean isFirstBoot() {
        return isFirstBoot;
    }

    @Override
    public long changesLagMillis() {
        return 0;
    }

    @Override
    public long pendingUpdates() {
        return 0;
    }

    @Override
    public List<String> unavailableFiles() {
        return List.of();
    }
}
