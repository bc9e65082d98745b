package dev.gramme.sim.availability;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Sites;
import dev.gramme.protocol.coordinator.QuorumRules;
import java.util.ArrayList;
import java.util.List;

/** A put or a get outside strong buckets, as a node receives it. */
public record PlainRequest(Key key, int partition, RequestOptions options, boolean isPut) {
    /** So many of these owners must answer, or fallbacks in their places. */
    record Need(int count, List<NodeId> owners) {
        @Override
        public String toString() {
            return count + " of " + owners;
        }
    }

    /** Returns what a coordinator with this view needs. During a ring change, a put needs a quorum of both rings. */
    List<Need> needs(ClusterView view, BucketProperties bucket, Sites sitesOfAsked) {
        List<Need> needs = new ArrayList<>();
        for (Ring ring :
                isPut ? List.of(view.topology().settled(), view.topology().latest()) : List.of(view.ring())) {
            List<NodeId> owners = ring.owners(partition);
            if (isLocal()) {
                needs.add(new Need(sitesOfAsked.majorityOf(owners), sitesOfAsked.near(owners)));
            } else {
                int count = isPut
                        ? QuorumRules.ofPut(options, bucket, ring)
                        : QuorumRules.ofGet(options, bucket, view, partition);
                needs.add(new Need(count, owners));
            }
        }
        return needs;
    }

    boolean isLocal() {
        return options.quorum() == Quorum.LOCAL;
    }

    @Override
    public String toString() {
        return "a " + options.quorum().text() + (isPut ? " put of " : " get of ") + key + " (partition " + partition
                + ", timeout " + options.timeoutMillis() + " ms)";
    }
}
