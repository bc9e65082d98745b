package dev.gramme.sim.checks;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Dot;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Holdings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no local quorum can miss a local write of its site. Whenever such a write is acknowledged, and whenever a
 * node starts to read by another ring, the site's owners without the write must be too few for a read. In a
 * site of several nodes, the write must also be on two disks.
 */
public final class LocalWritesStayReadable extends LiveChecker {
    private record LocalWrite(
            NodeId asked, String site, Key key, Dot dot, int w, long askedNanos, long answeredNanos) {}

    private final SimCluster cluster;
    private final List<LocalWrite> writes = new ArrayList<>();

    public LocalWritesStayReadable(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public void answered(NodeProcess by, PutCommand command, PutOutcome outcome, long askedNanos) {
        if (command.options().quorum() == Quorum.LOCAL && outcome instanceof PutOutcome.Written written) {
            String site = Objects.requireNonNullElse(
                    cluster.sites().siteInRing(by.node()), by.view().sites().zone());
            LocalWrite write = new LocalWrite(
                    by.node(),
                    site,
                    command.key(),
                    written.dot(),
                    cluster.quorums().ofWrite(by.node(), command.options()),
                    askedNanos,
                    nowNanos());
            writes.add(write);
            checkSecondCopy(write);
            // Nobody answers a node that reads by an older ring than the settled one.
            Ring settled = cluster.rings().settled();
            check(
                    write,
                    by.view().ring().version() < settled.version()
                            ? settled
                            : by.view().ring());
        }
    }

    private void checkSecondCopy(LocalWrite write) {
        boolean hasNeighbour = cluster.rings()
                .since(0)
                .allMatch(ring -> ring.members().values().stream()
                                .filter(member -> member.zone().equals(write.site))
                                .count()
                        > 1);
        long disks = cluster.nodes().stream()
                .filter(node -> node.stored()
                        .mergedState(write.key)
                        .context()
                        .join(cluster.history().purgedStates().context(write.key))
                        .covers(write.dot))
                .count();
        if (hasNeighbour && disks < 2 && cluster.quorums().mayLoseDisk() && judges(excuseForOneCopy(write))) {
            addFinding(write.dot + " of " + write.key + " was acknowledged with one copy");
        }
    }

    /** The second copy may have been lost again before the answer. */
    private @Nullable Excuse excuseForOneCopy(LocalWrite write) {
        return cluster.acknowledgements().hasGivenUpHint(write.key)
                ? Excuse.COPIES_LOST
                : cluster.history()
                        .losses()
                        .excuseForLosing(Holdings.withVersion(write.key, write.dot), 1, write.askedNanos, nowNanos());
    }

    public void readsFrom(Ring before, Ring now) {
        if (now.version() != before.version()
                && now.version() >= cluster.rings().settled().version()) {
            writes.forEach(write -> check(write, now));
        }
    }

    private void check(LocalWrite write, Ring ring) {
        int partition = cluster.partitionOf(write.key);
        List<NodeId> near = ring.ownersIn(write.site, partition);
        List<NodeId> without = near.stream()
                .filter(owner -> answersWithout(cluster.node(owner), partition, write))
                .toList();
        if (judges(cluster.history()
                        .losses()
                        .excuseForMissing(
                                Holdings.withVersion(write.key, write.dot),
                                write.w,
                                write.askedNanos,
                                write.answeredNanos,
                                nowNanos()))
                && 2 * without.size() > near.size()) {
            addFinding(write.dot + " of " + write.key + " was acknowledged by " + write.asked
                    + ", but of its site's owners " + near + " in ring " + ring.version() + ", " + without
                    + " lack it");
        }
    }

    private boolean answersWithout(SimNode owner, int partition, LocalWrite write) {
        return WritesStayReadable.countsForReads(cluster, owner.id(), partition)
                && !owner.stored()
                        .state(write.key)
                        .context()
                        .join(cluster.history().purgedStates().context(write.key))
                        .covers(write.dot);
    }
}
