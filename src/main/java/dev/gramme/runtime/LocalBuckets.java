package dev.gramme.runtime;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.node.Effect;
import dev.gramme.protocol.node.Event;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.LoopRequest;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The buckets' properties as the control plane published them last. */
record LocalBuckets(
        int replicas, int partitions, ControlLoop control, RequestCoordinator coordinator, NodeEnvironment environment)
        implements Buckets {
    @Override
    public BucketProperties properties(String bucket) {
        BucketProperties known = all().get(bucket);
        return known == null ? BucketProperties.defaults(bucket, replicas) : known;
    }

    @Override
    public ClusterView view() {
        return environment.view();
    }

    @Override
    public boolean spanSites() {
        return environment.view().sites().areApart();
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        return environment.buckets();
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperties.Property> named) {
        if (control.view().topology().settled().version() == 0) {
            throw new NotReadyException("the node has no ring yet");
        }
        return ask(request -> new Event.SetBucket(request, properties, named)).map(answer -> {
            if (!answer.error().isEmpty()) {
                throw new IllegalArgumentException(answer.error());
            }
            return answer.properties();
        });
    }

    private Uni<Effect.BucketSet> ask(LongFunction<Event> event) {
        return LoopRequest.ask(done -> control.changeBuckets(event, done));
    }

    @Override
    public Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change) {
        String id = UUID.randomUUID().toString();
        return Uni.createFrom()
                .emitter(caller -> new TableAgreement(
                                new Requests(this, caller::fail), prefix, id, change, caller::complete)
                        .begin());
    }

    /** @param onFailure ends the agreement if a request or a callback fails */
    private record Requests(LocalBuckets node, Consumer<Throwable> onFailure) implements TableAgreement.Node {
        @Override
        public Catalogue catalogue() {
            return node.catalogue();
        }

        @Override
        public void get(GetCommand command, Consumer<GetOutcome> then) {
            send(node.coordinator.get(command), then);
        }

        @Override
        public void put(PutCommand command, Consumer<PutOutcome> then) {
            send(node.coordinator.put(command), then);
        }

        @Override
        public void draft(BucketProperties bucket, BiConsumer<BucketProperties, String> then) {
            send(
                    node.ask(request -> new Event.DraftBucket(request, bucket)),
                    set -> then.accept(set.properties(), set.error()));
        }

        @Override
        public void learn(List<BucketProperties> buckets, Runnable then) {
            send(node.ask(request -> new Event.LearnBuckets(request, buckets)), set -> then.run());
        }

        private <T> void send(Uni<T> request, Consumer<T> then) {
            request.invoke(then).subscribe().with(handled -> {}, onFailure);
        }
    }

    @Override
    public Uni<?> emptied(BucketProperties retired) {
        return ask(request -> new Event.LearnBuckets(request, List.of(TableAgreement.emptied(retired))));
    }

    @Override
    public void built(String bucket, Index index) {
        control.execute(new Event.IndexBuilt(bucket, index));
    }
}
