package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.RingAgreement;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.KnownStorage;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One node of a {@link RingSimulation}: a {@link RingAgreement}, its disk, and the loops that use its topologies. */
public final class RingProcess {
    public final NodeId id;
    private final RingSimulation world;
    private @Nullable RingAgreement agreement;
    private @Nullable PersistedTopology disk;
    private SortedMap<NodeId, MemberDescriptor> descriptors = new TreeMap<>();
    private Topology published;
    private final Topology[] views = new Topology[RingSimulation.LOOPS];
    private final long[] reportedEpochs = new long[RingSimulation.LOOPS];
    private final TreeSet<String> pulling = new TreeSet<>();
    private long incarnation;

    /** Grows when the process ends, so that events for the previous boot are lost. */
    int bootId;

    /** The node never starts again. */
    public boolean isGonePermanently;

    /** An operator has removed the node permanently. */
    public boolean isRemoved;

    public int fullDiskPercent;

    public RingProcess(RingSimulation world, NodeId id) {
        this.world = world;
        this.id = id;
        this.published = Topologies.settled(Ring.empty(RingSimulation.PARTITIONS, RingSimulation.REPLICAS));
    }

    public boolean isUp() {
        return agreement != null;
    }

    public RingAgreement agreement() {
        RingAgreement running = agreement;
        if (running == null) {
            throw new IllegalStateException(id + " is down");
        }
        return running;
    }

    /** The topology that the partition's loop uses. */
    Topology view(int partition) {
        return views[partition % RingSimulation.LOOPS];
    }

    public Topology topology() {
        return agreement().topology();
    }

    public SortedMap<NodeId, MemberDescriptor> descriptors() {
        return descriptors;
    }

    public void start() {
        agreement = new RingAgreement(world.settings(id), disk, () -> Catalogue.EMPTY, world.rules);
        descriptors = new TreeMap<>();
        pulling.clear();
        published = agreement.topology();
        for (int loop = 0; loop < RingSimulation.LOOPS; loop++) {
            views[loop] = published;
            // A loop of a PREPARED node need not catch up again.
            reportedEpochs[loop] = published.proposal() != null && published.phase() == null ? 0 : published.epoch();
        }
        incarnation = Math.max(incarnation + 1, world.millis * 1_000);
        afterEvent();
        reportCaughtUp();
    }

    public void crash() {
        agreement = null;
        bootId++;
        world.data.forget(this);
    }

    /** Empties the disk for the next start. */
    public void wipe() {
        disk = null;
        world.data.wipe(this);
    }

    public void tick() {
        afterEvent();
    }

    void handle(ControlEvent event) {
        if (agreement != null) {
            agreement.handle(event, world.now());
            afterEvent();
        }
    }

    public ClusterCommandOutcome execute(ClusterCommand command) {
        ClusterCommandOutcome answer =
                agreement().administer(command, descriptors, world.liveness(), KnownStorage.NONE);
        afterEvent();
        return answer;
    }

    public void exchangeWith(RingProcess peer, boolean answerWanted) {
        RingSnapshot table = agreement().table();
        long lineage = agreement().lineage();
        TreeMap<NodeId, MemberDescriptor> known = new TreeMap<>(descriptors);
        world.send(id, peer.id, () -> peer.hears(this, table, lineage, known, answerWanted));
    }

    private void hears(
            RingProcess from,
            RingSnapshot table,
            long lineage,
            SortedMap<NodeId, MemberDescriptor> known,
            boolean answerWanted) {
        if (agreement == null) {
            return;
        }
        known.forEach((node, descriptor) -> {
            MemberDescriptor mine = descriptors.get(node);
            if (!node.equals(id) && (mine == null || descriptor.incarnation() > mine.incarnation())) {
                descriptors.put(node, descriptor);
            }
        });
        world.checks.merged(this, Rejection.toText(agreement.merge(table, lineage, from.id)));
        agreement.membersChanged(descriptors);
        agreement.memberAnswered();
        afterEvent();
        if (answerWanted) {
            exchangeWith(from, false);
        }
    }

    /** Does what the control plane does after each event. */
    private void afterEvent() {
        RingAgreement running = agreement();
        for (int round = 0; round < 10; round++) {
            TransitionProgress progress = running.progress(world.now());
            MemberDescriptor own = descriptors.get(id);
            if (own != null && own.progress().equals(progress)) {
                break;
            }
            incarnation++;
            descriptors.put(id, descriptor(progress));
            running.membersChanged(descriptors);
        }
        for (ControlEffect effect : running.effects()) {
            if (effect instanceof ControlEffect.PersistTopology keep) {
                keep(keep);
            }
        }
        if (!running.topology().equals(published)) {
            publish(running.topology());
        }
        world.checks.check(this);
    }

    private MemberDescriptor descriptor(TransitionProgress progress) {
        return new MemberDescriptor(
                id,
                bootId,
                incarnation,
                MemberDescriptor.ServingState.SERVING,
                "bridge-of-" + id,
                "http-of-" + id,
                "z",
                100,
                true,
                1,
                "test",
                0,
                progress);
    }

    private void keep(ControlEffect.PersistTopology keep) {
        int now = bootId;
        boolean full = world.random.nextInt(100) < fullDiskPercent;
        if (world.lyingDisks) {
            world.after(
                    0, () -> inThisBoot(now, () -> handle(new ControlEvent.TopologyPersisted(keep.sequence(), ""))));
            world.after(world.random.nextInt(200), () -> inThisBoot(now, () -> disk = keep.topology()));
            return;
        }
        world.after(
                1 + world.random.nextInt(15),
                () -> inThisBoot(now, () -> {
                    if (!full) {
                        disk = PersistedTopologyCodec.decode(PersistedTopologyCodec.encode(keep.topology()));
                    }
                    world.after(
                            world.random.nextInt(5),
                            () -> inThisBoot(
                                    now,
                                    () -> handle(new ControlEvent.TopologyPersisted(
                                            keep.sequence(), full ? "the disk is full" : ""))));
                }));
    }

    private void publish(Topology topology) {
        published = topology;
        int now = bootId;
        for (int i = 0; i < RingSimulation.LOOPS; i++) {
            int loop = i;
            world.after(world.random.nextInt(12), () -> inThisBoot(now, () -> useTopology(loop, topology)));
        }
    }

    private void useTopology(int loop, Topology topology) {
        Topology before = views[loop];
        boolean older = topology.epoch() < before.epoch()
                || (topology.epoch() == before.epoch()
                        && topology.received().cardinality() < before.received().cardinality());
        if (!older) {
            views[loop] = topology;
            world.data.drop(this, loop);
            pull(loop);
        }
        reportCaughtUp();
    }

    /** Reports each loop as caught up once all requests are answered that it began under an older topology. */
    void reportCaughtUp() {
        int now = bootId;
        for (int i = 0; i < RingSimulation.LOOPS; i++) {
            int loop = i;
            long epoch = views[loop].epoch();
            if (epoch > reportedEpochs[loop] && !world.data.hasOlder(this, loop, epoch)) {
                reportedEpochs[loop] = epoch;
                world.after(
                        world.random.nextInt(10),
                        () -> inThisBoot(now, () -> handle(new ControlEvent.LoopCaughtUp(loop, epoch))));
            }
        }
    }

    private void pull(int loop) {
        Topology view = views[loop];
        Proposal proposal = view.proposal();
        Ring target = view.target();
        if (proposal == null || target == null || !view.transferring()) {
            return;
        }
        BitSet received = view.received();
        for (int p = loop; p < RingSimulation.PARTITIONS; p += RingSimulation.LOOPS) {
            boolean gains = view.receives(id, p);
            if (gains && !received.get(p) && pulling.add(proposal.id() + "/" + p)) {
                pullSoon(p, proposal.id());
            }
        }
    }

    private void pullSoon(int partition, Proposal.Id change) {
        int now = bootId;
        world.after(
                1 + world.random.nextInt(80),
                () -> inThisBoot(now, () -> {
                    Proposal mine = view(partition).proposal();
                    if (mine == null || !mine.id().equals(change)) {
                        return;
                    }
                    if (world.data.pull(this, partition)) {
                        handle(new ControlEvent.PartitionReceived(change, partition, 1, 1));
                    } else {
                        pullSoon(partition, change);
                    }
                }));
    }

    private void inThisBoot(int ofBoot, Runnable task) {
        if (agreement != null && bootId == ofBoot) {
            task.run();
        }
    }
}
