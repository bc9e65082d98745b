package dev.gramme.http.rest.bucket;

import dev.gramme.http.catalogue.NewStreams;
import dev.gramme.http.listing.Readings;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.catalogue.AbsentMembers;
import dev.gramme.protocol.catalogue.CatalogueReplica;
import dev.gramme.protocol.paging.KeyListing;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Carries out the changes of a bucket that nearly every member must know of: making it strong, beginning a change
 * stream, and dropping it. {@link AbsentMembers} decides who may be missing. If too many are missing before the change,
 * it is refused. If too many fail to confirm it afterwards, its outcome is reported as indeterminate.
 */
@Singleton
public final class StrongBuckets {
    private final Buckets buckets;
    private final RequestCoordinator coordinator;
    private final AccessKeys accessKeys;
    private final Changes changes;

    public StrongBuckets(Buckets buckets, RequestCoordinator coordinator, AccessKeys accessKeys, Changes changes) {
        this.buckets = buckets;
        this.coordinator = coordinator;
        this.accessKeys = accessKeys;
        this.changes = changes;
    }

    /** Sets the properties if the bucket is empty, and waits until the members that are up have them. */
    Uni<BucketProperties> makeStrong(BucketProperties strong, Set<BucketProperty<?>> named) {
        BucketProperties before = buckets.properties(strong.bucket());
        Function<AbsentMembers, Optional<Rejection>> rule = absent -> absent.rejectionOfStrong(before);
        return requireMembers(rule, strong.bucket() + " can't become strong now")
                .call(absent -> refuseUnlessEmpty(everyKeyOf(before, absent)))
                .chain(() -> setAndConfirm(strong, named, rule, "is strong"));
    }

    Uni<BucketProperties> beginStream(BucketProperties streamed, Set<BucketProperty<?>> named) {
        BucketProperties before = buckets.properties(streamed.bucket());
        Function<AbsentMembers, Optional<Rejection>> rule = absent -> absent.rejectionOfStream(before);
        return requireMembers(rule, streamed.bucket() + " can't begin a stream now")
                .chain(() -> setAndConfirm(streamed, named, rule, "has a stream"));
    }

    /** Begins to drop the bucket, and waits until no quorum of members serves it any more. */
    Uni<BucketProperties> drop(String bucket) {
        BucketProperties before = buckets.properties(bucket);
        Function<AbsentMembers, Optional<Rejection>> rule = absent -> absent.rejectionOfDrop(before);
        return requireMembers(rule, bucket + " can't be dropped now")
                .chain(() -> buckets.drop(bucket))
                .call(() -> announceToMembers()
                        .invoke(absent -> rule.apply(absent).ifPresent(rejection -> {
                            throw unconfirmed(bucket, "is being dropped", rejection);
                        })));
    }

    private Uni<AbsentMembers> requireMembers(Function<AbsentMembers, Optional<Rejection>> rule, String refusal) {
        return announceToMembers()
                .invoke(absent -> rule.apply(absent).ifPresent(rejection -> {
                    throw ProblemKind.UNAVAILABLE.failed(
                            "the bucket " + refusal + ": " + rejection.reason(),
                            "Bring these members back, and try again. `gramme doctor` says why they are away.");
                }));
    }

    /**
     * @param named the properties that the request sets explicitly
     * @param result completes "the bucket ... now" in an error message
     */
    private Uni<BucketProperties> setAndConfirm(
            BucketProperties wanted,
            Set<BucketProperty<?>> named,
            Function<AbsentMembers, Optional<Rejection>> rule,
            String result) {
        BucketProperties before = buckets.properties(wanted.bucket());
        return finishEarlierStream(wanted, named)
                .chain(() -> buckets.set(wanted, named))
                .call(() -> announceToMembers().chain(absent -> {
                    Optional<Rejection> rejection = rule.apply(absent);
                    if (rejection.isPresent()) {
                        throw unconfirmed(wanted.bucket(), result, rejection.get());
                    }
                    return NewStreams.awaitLeases(absent, before);
                }));
    }

    private static RuntimeException unconfirmed(String bucket, String result, Rejection rejection) {
        return Problem.of(
                        ProblemKind.INDETERMINATE,
                        "the bucket " + bucket + " " + result + " now, but " + rejection.reason())
                .withHint("Use the bucket when GET /v1/buckets/" + bucket + " shows the change on every member.")
                .withOutcome(Problem.INDETERMINATE)
                .toException();
    }

    /** Lets the bucket's earlier stream publish all its changes, if another one is to begin. */
    private Uni<?> finishEarlierStream(BucketProperties wanted, Set<BucketProperty<?>> named) {
        BucketProperties present = buckets.properties(wanted.bucket());
        if (!(wanted.stream() instanceof ChangeStream next) || next.isLike(present.stream())) {
            return Uni.createFrom().voidItem();
        }
        // A change that is going to be refused must not end the stream.
        Optional<Rejection> rejection = CatalogueReplica.rejection(wanted, named, buckets.replicas());
        if (rejection.isPresent()) {
            throw new IllegalArgumentException(rejection.get().reason());
        }
        Uni<BucketProperties> ended = present.stream() == null
                ? Uni.createFrom().item(present)
                : buckets.set(present.withStream(null), Set.of(BucketProperty.CHANGES));
        return ended.chain(changes::isReadyForNextStream).invoke(isReady -> {
            if (!isReady) {
                throw ProblemKind.UNAVAILABLE.failed(
                        "the previous stream of " + wanted.bucket()
                                + " has ended, and is still publishing its last changes",
                        "Send the request again in a few seconds.");
            }
        });
    }

    /**
     * Brings all reachable members up to date on the buckets, and returns those that did not confirm it. The comparison
     * of access keys does that, because it covers the buckets' properties too.
     */
    Uni<AbsentMembers> announceToMembers() {
        return accessKeys
                .compare(/* toAll= */ true)
                .map(compared -> new AbsentMembers(compared.others(), buckets.view()));
    }

    /** Returns a listing of the whole bucket with one key per page. */
    private ListPosition everyKeyOf(BucketProperties bucket, AbsentMembers absent) {
        return ListPosition.first(
                KeyRange.all(bucket.bucket()).in(bucket), 1, false, absent.allOtherOwners(), buckets.partitions());
    }

    private Uni<Void> refuseUnlessEmpty(ListPosition from) {
        KeyListing listing = new KeyListing(coordinator::nanoTime, from, Reservation.UNCOUNTED);
        return new Readings(coordinator).run(listing.read()).chain(page -> {
            if (!page.entries().isEmpty()) {
                String bucket = from.range().bucket();
                throw ProblemKind.BUCKET_REFUSED.failed(
                        "only an empty bucket can become strong, and " + bucket + " has values",
                        "Make a new bucket strong, and copy the values into it with gramme export and gramme import.");
            }
            return page.position().isAtEnd() ? Uni.createFrom().voidItem() : refuseUnlessEmpty(page.position());
        });
    }
}
