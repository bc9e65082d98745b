package dev.gramme.protocol.controlplane.identity;

import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.RingAgreement;
import dev.gramme.protocol.membership.MembershipEffects;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.IdentityReport.Fact;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Gives a cluster its id. The first member of the ring draws it once every other member has said that it has none, and
 * announces it once it is on its disk. The others ask until they have it.
 *
 * <p>A majority would not do: two members of three that start on empty mount points, or on snapshots from before the
 * id, would choose a second one and shut out the member that has the data.
 */
public final class ClusterIdAgreement {

    /**
     * The least time from the start until a ring of several members draws an id. If all founders of a running cluster
     * have lost their disks, its other members reach them within this time. Questions are repeated after half of it.
     */
    private static final long ASK_NANOS = 1_000_000_000L;

    private final NodeId self;
    private final RingAgreement ring;
    private final Swim swim;
    private final MembershipEffects out;
    private final long startedNanos;

    /**
     * The members without an id, with the hash of the ring that they had when they said so. Only an answer for the
     * present ring counts.
     */
    private final SortedMap<NodeId, Long> withoutId = new TreeMap<>();

    private long nextQuestionNanos;
    private long drawn;

    public ClusterIdAgreement(RingAgreement ring, Swim swim, MembershipEffects out, long nowNanos) {
        this.self = swim.localDescriptor().id();
        this.ring = ring;
        this.swim = swim;
        this.out = out;
        this.startedNanos = nowNanos;
        this.nextQuestionNanos = nowNanos;
    }

    /**
     * The id that other nodes may hear of; 0 if there is none, or if this node has drawn it but not stored it. After a
     * crash it would draw another one, and the members that had the first would refuse it.
     */
    long announced() {
        long id = ring.identity().id();
        return id == drawn && id != ring.storedClusterId() ? 0 : id;
    }

    /**
     * Learns from an admitted node, after its ring was merged.
     *
     * @param before this node's ring before that
     */
    public void heard(NodeId from, IdentityReport theirs, Ring before) {
        Topology topology = ring.newestTopology();
        if (theirs.has(Fact.PREDATES_IDS)) {
            ring.setIdentity(ring.identity().predatingIds());
        }
        // Only members have a say in the id. A node that had no ring takes it from whoever has sent it the ring.
        if (before.version() > 0 && !topology.members().contains(from)) {
            return;
        }
        // A sender with an earlier ring may have made it from an empty disk.
        boolean isCurrent = theirs.ringVersion() >= topology.settled().version();
        learnVersion(theirs, isCurrent);
        if (theirs.clusterId() == 0) {
            withoutId.put(from, theirs.ringHash());
        } else if (isCurrent
                && topology.settled().version() > 0
                && ring.identity().id() == 0) {
            ring.setIdentity(ring.identity().withId(theirs.clusterId()));
        }
    }

    private void learnVersion(IdentityReport theirs, boolean isCurrent) {
        ClusterIdentity own = ring.identity();
        if (own.id() == theirs.clusterId()) {
            // Two nodes without an id are founders of a new cluster, unless an older release has run it. Then the
            // higher version is that of a founder that has lost its disk.
            boolean isRefounded = own.id() == 0
                    && (own.predatesIds()
                            || swim.descriptors().values().stream().anyMatch(MemberDescriptor::runsPreviousRelease));
            ClusterVersion mine = own.version();
            ring.setIdentity(own.withVersion(isRefounded ? mine.min(theirs.version()) : mine.max(theirs.version())));
        } else if (own.id() == 0 && isCurrent) {
            // This node had no ring, or one that it has made from an empty disk, with the newest version. Its real
            // cluster may not have risen yet.
            ring.setIdentity(own.withVersion(theirs.version()));
        }
    }

    /**
     * Whether this node may have founded its cluster only because it has lost its disk, while the sender has kept the
     * real one. A refusal because of the newest version, which a founder takes, could stop that sender's process.
     */
    public boolean mayHaveReplaced(MemberDescriptor sender) {
        long theirRing = sender.progress().settled();
        return ring.newestTopology().settled().isOfLoneFounder()
                ? theirRing > 1
                : theirRing > 0 && ring.identity().id() == 0;
    }

    public void tick(long nowNanos) {
        Ring settled = ring.newestTopology().settled();
        if (ring.identity().id() != 0 || !settled.memberIds().contains(self) || !canAgree(settled)) {
            return;
        }
        NodeId first = settled.memberIds().first();
        List<NodeId> toAsk = !first.equals(self)
                ? List.of(first)
                : settled.memberIds().stream()
                        .filter(member ->
                                !member.equals(self) && !Objects.equals(withoutId.get(member), settled.hash()))
                        .toList();
        if (toAsk.isEmpty() && (settled.members().size() == 1 || nowNanos - startedNanos >= ASK_NANOS)) {
            drawn = new SplittableRandom(~swim.localDescriptor().bootId()).nextLong();
            ring.setIdentity(ring.identity().withId(drawn));
        } else if (!toAsk.isEmpty() && nowNanos >= nextQuestionNanos) {
            nextQuestionNanos = nowNanos + ASK_NANOS / 2;
            out.sync(toAsk.getFirst(), /* everything= */ false);
        }
    }

    /** Whether all members can be asked now: the ring is not changing, and each is up. */
    private boolean canAgree(Ring settled) {
        return ring.newestTopology().target() == null
                && settled.memberIds().stream().allMatch(swim::isAlive);
    }
}
