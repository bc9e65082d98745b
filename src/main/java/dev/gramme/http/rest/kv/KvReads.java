package dev.gramme.http.rest.kv;

import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.rest.ReadParameters;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;

/**
 * Carries out the read of one key, for {@link KvResource} and for batches: parses its parameters and conditions, asks
 * the coordinator, and lets {@link KvReplies} build the answer.
 */
@Singleton
public final class KvReads {
    private final RequestCoordinator coordinator;
    private final Buckets buckets;
    private final VectorClocks contexts;

    public KvReads(RequestCoordinator coordinator, Buckets buckets, VectorClocks contexts) {
        this.coordinator = coordinator;
        this.buckets = buckets;
        this.contexts = contexts;
    }

    /** Returns a copy that sends its reads to {@code other}. A batch passes a wrapper that limits their memory. */
    public KvReads through(RequestCoordinator other) {
        return new KvReads(other, buckets, contexts);
    }

    /** @param memory is charged for the value, and for an answer with siblings */
    Uni<Reply> get(KvRequest request, Reservation memory) {
        return get(request, memory, () -> {});
    }

    /** @param beforeAnswer may throw, if the answer is no longer worth encoding */
    public Uni<Reply> get(KvRequest request, Reservation memory, Runnable beforeAnswer) {
        BucketProperties bucket = buckets.properties(request.key().bucket());
        ReadParameters parameters = ReadParameters.parse(request.query(), bucket, buckets.replicas());
        if (parameters.conflicts() && bucket.policy() != ConflictPolicy.MERGE) {
            throw ProblemKind.BAD_PARAMETER.exception(
                    "conflicts=true is for documents, and the bucket "
                            + request.key().bucket() + " does not merge documents",
                    "Omit the parameter: in this bucket, a read returns concurrent values as siblings.");
        }
        KvReplies.ReadRequest read = new KvReplies.ReadRequest(
                request.key(),
                request.uri(),
                Conditions.of(request.headers()),
                request.accept(),
                bucket.policy(),
                parameters.latest(bucket),
                parameters.tombstones(),
                parameters.conflicts(),
                memory);
        return coordinator
                .get(new GetCommand(request.key(), parameters.options(), memory))
                .map(outcome -> {
                    beforeAnswer.run();
                    return KvReplies.of(outcome, read, contexts);
                });
    }
}
