package dev.gramme.http.rest.bucket;

import dev.gramme.http.Problem;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.listing.KeyListing;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Objection;
import dev.gramme.protocol.catalogue.CatalogueReplica;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Carries out the two changes of a bucket that every member must know of: making it strong, and beginning a change
 * stream. A member that missed the change would still take plain writes, or leave writes out of the stream.
 *
 * <p>So all members must answer before the change, or it is refused. They must also confirm it afterwards, or its
 * outcome is reported as indeterminate.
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

    /** Sets the properties if all members are up and the bucket is empty, and waits until all members have them. */
    Uni<BucketProperties> makeStrong(BucketProperties strong, Set<BucketProperty<?>> named) {
        return setOnAllMembers(
                strong, named, "become strong", "is strong", () -> refuseUnlessEmpty(everyKeyOf(strong.bucket())));
    }

    Uni<BucketProperties> beginStream(BucketProperties streamed, Set<BucketProperty<?>> named) {
        return setOnAllMembers(
                streamed,
                named,
                "begin a stream",
                "has a stream",
                () -> Uni.createFrom().voidItem());
    }

    /**
     * Checks that all members answer, sets the properties, and checks that all members have them.
     *
     * @param named the properties that the request sets explicitly
     * @param change completes "a bucket can ..." in an error message
     * @param result completes "the bucket ... now" in an error message
     * @param check runs before the change, and may refuse it
     */
    private Uni<BucketProperties> setOnAllMembers(
            BucketProperties wanted,
            Set<BucketProperty<?>> named,
            String change,
            String result,
            Supplier<Uni<?>> check) {
        String bucket = wanted.bucket();
        return announceToMembers()
                .invoke(away -> {
                    if (!away.isEmpty()) {
                        throw ProblemKind.UNAVAILABLE.failed(
                                "a bucket can " + change + " only while all members are up, and " + away
                                        + " did not answer",
                                "Start these members, or remove them from the ring, and try again.");
                    }
                })
                .call(check)
                .call(() -> finishEarlierStream(wanted, named))
                .chain(() -> buckets.set(wanted, named))
                .call(() -> announceToMembers().invoke(away -> {
                    if (!away.isEmpty()) {
                        throw Problem.of(
                                        ProblemKind.INDETERMINATE,
                                        "the bucket " + bucket + " " + result + " now, but " + away
                                                + " did not confirm that")
                                .withHint("Use the bucket when GET /v1/buckets/" + bucket
                                        + " shows the change on every member.")
                                .withOutcome(Problem.INDETERMINATE)
                                .toException();
                    }
                }));
    }

    /** Lets the bucket's earlier stream publish all its changes, if another one is to begin. */
    private Uni<?> finishEarlierStream(BucketProperties wanted, Set<BucketProperty<?>> named) {
        BucketProperties present = buckets.properties(wanted.bucket());
        if (!(wanted.stream() instanceof ChangeStream next) || next.isLike(present.stream())) {
            return Uni.createFrom().voidItem();
        }
        // A change that is going to be refused must not end the stream.
        Optional<Objection> objection = CatalogueReplica.objection(wanted, named, buckets.replicas());
        if (objection.isPresent()) {
            throw new IllegalArgumentException(objection.get().reason());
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
    Uni<List<NodeId>> announceToMembers() {
        return accessKeys.compare(/* toAll= */ true).map(KeyComparison::others);
    }

    /** Returns a listing of the whole bucket with one key per page. It asks all owners, so that no value is missed. */
    private ListPosition everyKeyOf(String bucket) {
        RequestOptions allOwners = RequestOptions.STRICT.withR(RequestOptions.ALL_OWNERS);
        return ListPosition.first(
                KeyRange.all(bucket).in(buckets.properties(bucket)), 1, false, allOwners, buckets.partitions());
    }

    private Uni<Void> refuseUnlessEmpty(ListPosition from) {
        return new KeyListing(coordinator, from, Reservation.UNCOUNTED).read().chain(page -> {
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
