package dev.gramme.sim.availability;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Sites;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.List;

/** A put or a get outside strong buckets, as a node receives it. */
public record PlainRequest(KeyCommand command, int partition) {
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
                isPut() ? List.of(view.topology().settled(), view.topology().latest()) : List.of(view.ring())) {
            List<NodeId> owners = ring.owners(partition);
            if (isLocal()) {
                needs.add(new Need(sitesOfAsked.majorityOf(owners), sitesOfAsked.near(owners)));
            } else {
                int count = isPut()
                        ? QuorumRules.ofPut(options(), bucket, ring)
                        : QuorumRules.ofGet(options(), bucket, view, partition);
                needs.add(new Need(count, owners));
                if (options().strict()
                        && count >= view.topology().latest().replicas()
                        && view.topology().latest().evictedOwner(partition) instanceof NodeId evicted) {
                    // All owners include the absent one, just as before its eviction.
                    needs.add(new Need(1, List.of(evicted)));
                }
            }
        }
        return needs;
    }

    Key key() {
        return command.key();
    }

    RequestOptions options() {
        return command.options();
    }

    boolean isPut() {
        return command instanceof PutCommand;
    }

    Demands demands() {
        return new Demands(key(), partition, isPut(), options().strict(), isLocal(), needsTime());
    }

    private boolean needsTime() {
        return command instanceof PutCommand put
                && (Bucket.isLastWriteWins(key())
                        || put.action().expiresMillis() != 0
                        || !options().withTtlSeconds(0).equals(options()));
    }

    /** Whether the write may be a late duplicate, or rest on an outdated read of a document. */
    boolean mayBeInvalid() {
        return command instanceof PutCommand put
                && (options().attempt() != null
                        || (Bucket.hasDocuments(key()) && !put.seen().isEmpty()));
    }

    boolean isLocal() {
        return options().quorum() == Quorum.LOCAL;
    }

    @Override
    public String toString() {
        return "a " + options().quorum().text() + (isPut() ? " put of " : " get of ") + key() + " (partition "
                + partition + ", timeout " + options().timeoutMillis() + " ms)";
    }
}
