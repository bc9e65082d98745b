package dev.gramme.runtime;

import dev.gramme.node.Effect;
import dev.gramme.node.Event;
import dev.gramme.wire.BucketProperties;
import dev.gramme.wire.Index;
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
