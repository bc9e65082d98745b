package dev.gramme.runtime;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.protocol.node.Effect;
import dev.gramme.protocol.node.Event;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.LoopRequest;
import io.smallrye.mutiny.Uni;
import java.util.SortedMap;

/** The buckets' properties as the control plane published them last. */
record LocalBuckets(int replicas, int partitions, ControlLoop control, NodeEnvironment environment) implements Buckets {
    @Override
    public BucketProperties properties(String bucket) {
        BucketProperties known = all().get(bucket);
        return known == null ? BucketProperties.defaults(bucket, replicas) : known;
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        return environment.buckets();
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties) {
        if (control.view().topology().settled().version() == 0) {
            throw new NotReadyException("the node knows no ring yet");
        }
        Uni<Effect.BucketSet> asked = LoopRequest.ask(done -> control.setBucket(properties, done));
        return asked.map(answer -> {
            if (!answer.error().isEmpty()) {
                throw new IllegalArgumentException(answer.error());
            }
            return answer.properties();
        });
    }

    @Override
    public void built(String bucket, Index index) {
        control.execute(new Event.IndexBuilt(bucket, index));
    }
}
