package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.RingAgreement;
import dev.gramme.protocol.membership.CompatibilityCheck;
import dev.gramme.protocol.membership.Discovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Carries out an operator's {@link ClusterCommand.Join}, which tells a running, empty node to look for a cluster at the
 * given seeds. {@link Discovery} contacts them, and this class waits for the result and answers the operator. It only
 * finds the cluster: entering its ring is a later change that an operator commits.
 *
 * <p>The node may have a ring of its own, with itself as the only member. It gives that up only when a member of a
 * cluster with a ring has answered, so a failed join changes nothing.
 */
public final class ClusterJoin {
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    /** Time for a seed that is another node to answer. A seed that leads back to this node answers at once. */
    private static final long MIN_WAIT_NANOS = 1_000_000_000L;

    private final NodeId self;
    private final RingAgreement ring;
    private final List<ControlEffect> answers = new ArrayList<>();
    /** Whether a join has begun and is not answered yet. */
    private boolean isRunning;
    /** Whether discovery is still in its joining mode. The first tick after the join has ended switches that off. */
    private boolean isSeeking;

    private long request;
    private List<String> seeds = List.of();
    private long startedNanos;
    private String refusal = "";

    public ClusterJoin(NodeId self, RingAgreement ring) {
        this.self = self;
        this.ring = ring;
    }

    public boolean isInProgress() {
        return isRunning;
    }

    /** @param asked the number of the operator's request, which the answer repeats */
    public void begin(long asked, ClusterCommand.Join join, long storedBytes, Discovery discovery, Now now) {
        Optional<Rejection> rejection = rejection(join, storedBytes);
        if (rejection.isPresent()) {
            answers.add(new ControlEffect.Administered(
                    asked, ClusterCommandOutcome.refused(rejection.get().reason())));
            return;
        }
        isRunning = true;
        isSeeking = true;
        request = asked;
        seeds = join.seeds();
        startedNanos = now.nanos();
        refusal = "";
        discovery.seeds(seeds, now.nanos());
        discovery.setJoining(true, now.nanos());
    }

    private Optional<Rejection> rejection(ClusterCommand.Join join, long storedBytes) {
        if (isRunning) {
            return Rejection.of("this node is already about to join through the seeds " + seeds + ": wait for that");
        }
        if (join.seeds().isEmpty()) {
            return Rejection.of("no seed was named: name the bridge address (host:port) of at least one member");
        }
        for (String seed : join.seeds()) {
            if (!CompatibilityCheck.isAddress(seed)) {
                return Rejection.of("'" + seed + "' is not the address of a bridge: write host:port");
            }
        }
        Topology topology = ring.topology();
        SortedSet<NodeId> others = new TreeSet<>(topology.members());
        others.remove(self);
        if (!others.isEmpty()) {
            return Rejection.of("this node is in a ring with " + others + " already: let it leave that cluster first");
        }
        if (storedBytes > 0) {
            return Rejection.of("this node stores about " + storedBytes
                    + " bytes of its own, which would be lost: join with an empty data directory, and import them"
                    + " afterwards");
        }
        return Optional.empty();
    }

    /**
     * A member of the cluster has answered.
     *
     * @param hasRing whether the member knows a ring
     */
    public void answered(boolean hasRing) {
        if (isRunning && hasRing) {
            if (ring.topology().settled().version() > 0) {
                ring.giveUpRing();
            }
            end(ClusterCommandOutcome.DONE);
        }
    }

    public void refused(NodeId by, String reason) {
        if (isRunning) {
            refusal = by + " refuses this node: " + reason;
        }
    }

    public void tick(Discovery discovery, Now now) {
        if (isSeeking && !isRunning) {
            isSeeking = false;
            discovery.setJoining(false, now.nanos());
        }
        long waited = now.nanos() - startedNanos;
        if (!isRunning || waited < MIN_WAIT_NANOS) {
            return;
        }
        if (!refusal.isEmpty()) {
            end(ClusterCommandOutcome.refused(refusal));
        } else if (discovery.hasReachedSelf()) {
            end(ClusterCommandOutcome.refused(
                    "the seeds " + seeds + " lead to this node itself: name a member of the cluster to join"));
        } else if (waited >= TIMEOUT_NANOS) {
            end(ClusterCommandOutcome.refused("none of the seeds " + seeds
                    + " has answered with a ring: are these the bridge addresses of running members,"
                    + " and reachable from here?"));
        }
    }

    private void end(ClusterCommandOutcome answer) {
        isRunning = false;
        answers.add(new ControlEffect.Administered(request, answer));
    }

    /** Returns the answers since the last call. */
    public List<ControlEffect> effects() {
        List<ControlEffect> taken = List.copyOf(answers);
        answers.clear();
        return taken;
    }
}
