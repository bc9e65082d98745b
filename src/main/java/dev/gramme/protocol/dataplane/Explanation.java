package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Token;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a key belongs, and what each replica holds of it: the answer to an operator who investigates one key.
 *
 * @param token the key's position on the hash ring
 * @param replicas the owners, then the fallbacks, in the order of the preference list: each member that answered, or
 *     should have
 * @param merged the versions of all replicas that answered, merged
 * @param atMillis wall-clock time of the answer at the node that was asked: values that expire by then count as expired
 */
public record Explanation(
        Key key, Token token, int partition, List<Replica> replicas, VersionSet merged, long atMillis) {

    /**
     * @param owner whether the ring makes it an owner
     * @param liveness "up", "suspect" or "down", by the failure detector of the node that was asked
     * @param answer "ok", "down", "no answer", or a {@link dev.gramme.protocol.message.ReplicaStatus} in lower case
     * @param state what it holds; null if it did not answer
     * @param hinted whether some of it is a hint for another node
     */
    public record Replica(
            NodeId node,
            boolean owner,
            String liveness,
            String answer,
            @Nullable VersionSet state,
            boolean hinted) {}
}
