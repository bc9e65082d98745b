package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks what must hold in a {@link RingSimulation} at every moment. */
public final class RingInvariants {
    private final RingSimulation world;
    private final List<String> broken = new ArrayList<>();
    private final TreeMap<Long, Proposal> readProposals = new TreeMap<>();
    private final TreeMap<Long, Long> settled = new TreeMap<>();
    private final TreeSet<String> probes = new TreeSet<>();

    public RingInvariants(RingSimulation world) {
        this.world = world;
    }

    /** Rare cases that the simulation has reached. */
    public TreeSet<String> probes() {
        return probes;
    }

    public void probe(String what) {
        probes.add(what);
    }

    public List<String> broken() {
        return broken;
    }

    void broken(String what) {
        broken.add("at " + world.millis + " ms: " + what);
    }

    void merged(RingProcess process, String rejection) {
        if (!rejection.isEmpty()) {
            broken(process.id + " can't merge: " + rejection);
        }
    }

    void check(RingProcess process) {
        Topology topology = process.topology();
        Ring ring = topology.settled();
        if (ring.version() > 0) {
            Long other = settled.putIfAbsent(ring.version(), ring.hash());
            if (other != null && other != ring.hash()) {
                broken("two rings " + ring.version() + " are settled");
            }
            checkOwners(ring);
        }
        Proposal proposal = topology.proposal();
        Phase phase = topology.phase();
        if (proposal != null) {
            checkOwners(topology.latest());
        }
        if (proposal != null && phase != null) {
            checkPhases(process, topology, proposal, phase);
        }
        if (proposal != null && phase == Phase.READY) {
            Proposal other = readProposals.putIfAbsent(proposal.base(), proposal);
            if (other != null && !other.isSameChange(proposal)) {
                broken("two rivals on ring " + proposal.base() + " are read from: " + other.id() + " and "
                        + proposal.id());
            }
        }
    }

    private void checkOwners(Ring ring) {
        int width = Math.min(RingSimulation.REPLICAS, ring.members().size());
        for (List<NodeId> owners : ring.owners()) {
            if (owners.size() != width || new HashSet<>(owners).size() != width) {
                broken("not " + width + " distinct owners: " + owners);
            }
        }
    }

    /** Checks that no needed member is more than one phase behind this one. */
    private void checkPhases(RingProcess process, Topology topology, Proposal proposal, Phase phase) {
        for (NodeId node : topology.requiredMembers()) {
            RingProcess other = world.processes.get(node);
            if (other == null || !other.isUp() || phase == Phase.PREPARED) {
                continue;
            }
            Topology theirs = other.topology();
            if (theirs.settled().version() > proposal.base()) {
                continue;
            }
            Proposal theirProposal = theirs.proposal();
            Phase theirPhase = theirs.phase();
            boolean same = theirProposal != null && theirProposal.isSameChange(proposal);
            int behind = !same || theirPhase == null ? -1 : theirPhase.ordinal();
            boolean left = theirs.settled().version() == proposal.base()
                    && other.agreement().table().proposal() != null
                    && !same
                    && !phase.isAtLeast(Phase.READY);
            if (phase.ordinal() - behind > 1 && !left && world.data.checked) {
                broken(process.id + " is " + phase + " and " + node + " only " + theirPhase + " with " + proposal.id());
            }
        }
    }
}
