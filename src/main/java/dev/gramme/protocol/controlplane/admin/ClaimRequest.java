package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import java.util.List;

/**
 * The input of a claim: which ring follows {@code before} when its N and its members become these? The answer depends
 * on the request alone, so any thread may compute it. That matters because with thousands of partitions and a hundred
 * members, it would block the thread that answers pings for long enough to make the node look failed.
 *
 * @param members in order of id
 */
public record ClaimRequest(Ring before, int replicas, List<RingMember> members) {
    public ClaimRequest {
        members = List.copyOf(members);
    }

    public Ring answer() {
        return Claim.change(before, replicas, members);
    }
}
