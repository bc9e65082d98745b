package dev.gramme.protocol.message.cluster;

import dev.gramme.model.ring.ClusterVersion;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Says which cluster the sender's data directory belongs to, and whether the sender accepts the receiver's.
 *
 * @param clusterId 0 if the sender knows none
 * @param version the cluster version that the sender knows, even if it has not saved it yet
 * @param ringVersion of the sender's settled ring; 0 if it has none
 * @param ringHash of that ring
 * @param judgedBootId the boot id of the process that {@code rejection} is about; 0 if the sender has not judged one
 * @param rejection why the sender refuses that process, for operators; empty if it accepts it
 */
public record IdentityReport(
        long clusterId,
        ClusterVersion version,
        long ringVersion,
        long ringHash,
        Set<Fact> facts,
        long judgedBootId,
        String rejection) {

    /** The order of the constants is part of the wire format. */
    public enum Fact {
        /** See {@link dev.gramme.model.ring.ClusterIdentity#predatesIds}. */
        PREDATES_IDS,
        /** The sender is a member of its ring. */
        MEMBER,
        /** The sender has founded its cluster alone, and still has the first ring. */
        LONE_FOUNDER,
        /**
         * Since its start, the sender has been admitted by most members of its ring, or has heard from all of them. So
         * it is not alone on a leftover volume, and its word is enough for a ring change that the receiver has missed.
         */
        BACKED,
        /** The receiver is a member of the sender's ring. */
        LISTS_RECEIVER,
        /**
         * Since its start, the sender has admitted a process with the receiver's node id. So it was running with the
         * receiver, which a node on a leftover volume can't have been.
         */
        KNEW_RECEIVER
    }

    public IdentityReport {
        facts = Collections.unmodifiableSortedSet(new TreeSet<>(facts));
    }

    public boolean has(Fact fact) {
        return facts.contains(fact);
    }

    public IdentityReport judging(long bootId, String reason) {
        return new IdentityReport(clusterId, version, ringVersion, ringHash, facts, bootId, reason);
    }
}
