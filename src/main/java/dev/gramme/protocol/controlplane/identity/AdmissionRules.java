package dev.gramme.protocol.controlplane.identity;

import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.IdentityReport.Fact;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether another node's data directory may be part of this node's cluster.
 *
 * @param isEmpty whether this node stores no values
 */
record AdmissionRules(NodeId self, Topology topology, ClusterIdentity identity, boolean isEmpty) {

    /**
     * A node's statement that the ring has reached a version.
     *
     * @param isBacked see {@link Fact#BACKED}
     */
    record Witness(NodeId node, long ringVersion, boolean isBacked) {}

    /** Returns why the sender is refused, in words that suit both sides; empty if it is accepted. */
    Optional<Rejection> rejection(MemberDescriptor sender, IdentityReport theirs, Supplier<List<Witness>> witnesses) {
        // A node without a ring (version 0) has no history that could contradict the other's.
        if (topology.settled().version() == 0 || theirs.ringVersion() == 0) {
            return Optional.empty();
        }
        Optional<Rejection> rejection = rejectionOfIdentity(sender, theirs).or(() -> rejectionOfForms(sender, theirs));
        if (rejection.isEmpty()
                && isUnknownChange(theirs)
                && !isRolledBackFounder(theirs)
                && !isWitnessed(theirs.ringVersion(), witnesses.get())) {
            return Rejection.of(sender.id() + " has ring " + theirs.ringVersion() + ", a change that " + self
                    + " took no part in and that the other members of its ring "
                    + topology.settled().version() + " do not confirm");
        }
        return rejection;
    }

    /** Returns what shows, without any witness, that the directory is not of this cluster; empty if nothing does. */
    Optional<Rejection> rejectionOfIdentity(MemberDescriptor sender, IdentityReport theirs) {
        NodeId node = sender.id();
        boolean isListed = topology.membersAndEvicted().contains(node);
        if (identity.id() != 0 && theirs.clusterId() != 0 && identity.id() != theirs.clusterId()) {
            return Rejection.of(node + " belongs to another cluster (id " + ClusterIdentity.text(theirs.clusterId())
                    + ") than " + self + " (id " + ClusterIdentity.text(identity.id()) + ")"
                    + adviceForFounder(node, theirs));
        }
        // This cluster has an id, and the sender's directory is from a version without ids. It is foreign if this
        // cluster never ran such a version. It is also foreign if it has a later ring, or claims a membership that our
        // ring lacks, because every member took part in choosing the id, and has kept it through all ring changes.
        if (identity.id() != 0
                && theirs.clusterId() == 0
                && theirs.has(Fact.PREDATES_IDS)
                && (!identity.predatesIds() || isUnknownChange(theirs) || (theirs.has(Fact.MEMBER) && !isListed))) {
            return Rejection.of(node + " has a directory without a cluster id, which does not fit the history of "
                    + self + " (id " + ClusterIdentity.text(identity.id()) + ")");
        }
        return identity.contradicts(theirs.ringVersion(), theirs.ringHash())
                ? Rejection.of(node + " and " + self + " have used different rings of version " + theirs.ringVersion())
                : Optional.empty();
    }

    /** Returns the remedy if one of the two is alone in its ring although the other's lists it; otherwise nothing. */
    private String adviceForFounder(NodeId sender, IdentityReport theirs) {
        if (theirs.has(Fact.LONE_FOUNDER) && topology.membersAndEvicted().contains(sender)) {
            return ". " + afterSecondFounding(sender);
        }
        return isLoneFounder() && theirs.has(Fact.LISTS_RECEIVER) ? ". " + afterSecondFounding(self) : "";
    }

    private static String afterSecondFounding(NodeId founder) {
        return "If " + founder + " has lost its disk, it has founded a new cluster: export what clients have written"
                + " to it since, start it on an empty data directory with --seeds, and import that";
    }

    /**
     * Founders that have lost their disks take the newest cluster version, and learn only from the sender that theirs
     * has not risen. If they have stored something by then, it may have a form that the previous release can't read.
     */
    private Optional<Rejection> rejectionOfForms(MemberDescriptor sender, IdentityReport theirs) {
        boolean isEstablished =
                theirs.clusterId() != 0 || theirs.has(Fact.PREDATES_IDS) || sender.runsPreviousRelease();
        return identity.id() == 0
                        && !isEmpty
                        && isEstablished
                        && identity.version().isAheadOf(theirs.version())
                ? Rejection.of(self + " has stored values in forms that the cluster of " + sender.id()
                        + " can't read, because its version has not risen. " + afterSecondFounding(self))
                : Optional.empty();
    }

    private boolean isLoneFounder() {
        return topology.settled().isOfLoneFounder() && topology.settled().lists(self);
    }

    /**
     * Whether this node has gone back to a snapshot from when it was alone. Its ring has no other member that could be
     * a witness, so it believes a running process that knew it before, which one on a later volume can't have done.
     */
    private boolean isRolledBackFounder(IdentityReport theirs) {
        return isLoneFounder()
                && identity.id() == theirs.clusterId()
                && theirs.has(Fact.LISTS_RECEIVER)
                && theirs.has(Fact.KNEW_RECEIVER);
    }

    /**
     * Whether this node should forget its ring, and take the sender's as a node with an empty disk does. Ask only while
     * it has a first ring for which it knows no proposal. Nothing is lost, because it stores nothing.
     */
    boolean yieldsTo(MemberDescriptor sender, IdentityReport theirs) {
        Ring ring = topology.settled();
        if (!ring.isOfLoneFounder()) {
            // The listed members have made this ring, but have no id yet. They may all have lost their disks.
            boolean isProvisional = identity.id() == 0 && !identity.predatesIds();
            boolean isCredible = theirs.has(Fact.BACKED) || theirs.has(Fact.KNEW_RECEIVER);
            return isEmpty
                    && isProvisional
                    && isCredible
                    && theirs.has(Fact.LISTS_RECEIVER)
                    && theirs.ringVersion() > 1;
        }
        if (!ring.lists(self)) {
            // This node waits to join a founder that has another id now. No change has begun, so it follows.
            return ring.lists(sender.id())
                    && identity.id() != 0
                    && theirs.clusterId() != 0
                    && identity.id() != theirs.clusterId();
        }
        // A write can still arrive before the data planes stop. It is handed to its owners, who must be able to read
        // it.
        boolean isReadable = !identity.version().isAheadOf(theirs.version());
        boolean isFurther = theirs.ringVersion() > 1 || sender.progress().proposal() != null;
        return isEmpty && isReadable && isFurther && theirs.has(Fact.LISTS_RECEIVER);
    }

    private boolean isUnknownChange(IdentityReport theirs) {
        Ring latest = topology.latest();
        boolean isProposedHere = theirs.ringVersion() == latest.version() && theirs.ringHash() == latest.hash();
        return theirs.ringVersion() > topology.settled().version() && !isProposedHere;
    }

    /**
     * Whether enough nodes confirm a ring change that this node has missed. Every change needs all members that it does
     * not remove by force, so only the members of this node's own ring are witnesses. If most of them were removed or
     * restored, one is enough, provided that its ring backs it.
     */
    private boolean isWitnessed(long version, List<Witness> all) {
        List<Witness> witnesses = all.stream()
                .filter(witness ->
                        witness.ringVersion() >= version && topology.members().contains(witness.node()))
                .toList();
        return witnesses.stream().anyMatch(Witness::isBacked)
                || 2 * witnesses.stream().map(Witness::node).distinct().count()
                        > topology.members().size();
    }
}
