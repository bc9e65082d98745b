package dev.gramme.http.rest.kv;

import dev.gramme.http.Problem;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.rest.ReadParameters;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.CausalContexts;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;

/** Carries out reads, with their headers and conditions. */
@ApplicationScoped
public class KvReads {
    private final RequestCoordinator coordinator;
    private final Buckets buckets;
    private final CausalContexts contexts;

    public KvReads(RequestCoordinator coordinator, Buckets buckets, CausalContexts contexts) {
        this.coordinator = coordinator;
        this.buckets = buckets;
        this.contexts = contexts;
    }

    Uni<Reply> get(KvRequest request) {
        ReadParameters parameters = ReadParameters.parse(request.query(), buckets.replicas());
        BucketProperties bucket = buckets.properties(request.key().bucket());
        if (parameters.conflicts() && bucket.policy() != ConflictPolicy.MERGE) {
            throw Problem.of(
                            ProblemKind.BAD_PARAMETER,
                            "conflicts=true is for documents, and the bucket "
                                    + request.key().bucket() + " merges none")
                    .withHint("Leave it out: this bucket's concurrent values are the siblings that a read answers.")
                    .toException();
        }
        KvReplies.ReadRequest read = new KvReplies.ReadRequest(
                request.key(),
                request.uri(),
                Conditions.of(request.headers()),
                request.accept(),
                bucket.policy(),
                parameters.latest(bucket),
                parameters.tombstones(),
                parameters.conflicts());
        return coordinator
                .get(new GetCommand(request.key(), parameters.options()))
                .map(outcome -> KvReplies.of(outcome, read, contexts));
    }
}
