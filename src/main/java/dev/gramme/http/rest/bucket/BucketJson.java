package dev.gramme.http.rest.bucket;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketPropertiesBuilder;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.runtime.beans.BucketDescription;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.QuorumLimit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Translates between a bucket's properties and their JSON, for {@link BucketResource}.
 *
 * <p>The body of a PUT is partial. It is laid over the JSON of the current properties, and the result is parsed and
 * validated as a whole. This class stores nothing.
 */
public final class BucketJson {
    /** Fields that an answer has and a request may repeat. Their values are ignored. */
    private static final Set<String> IGNORED =
            Set.of("bucket", "n", "chosenQuorums", "droppedIndexes", "dropped", "dropping");

    private final Buckets buckets;

    BucketJson(Buckets buckets) {
        this.buckets = buckets;
    }

    /**
     * Removes R and W from a change if they only repeat the defaults. Otherwise a client that sends back a bucket as it
     * has read it would pin them to their current values.
     */
    void dropRepeatedDefaults(BucketProperties current, ObjectNode change) {
        JsonNode shown = Json.tree(show(current));
        for (String name : List.of("r", "w")) {
            if (!BucketDescription.chosenQuorums(current).contains(name)
                    && shown.path(name).equals(change.get(name))) {
                change.remove(name);
            }
        }
    }

    /** Returns the properties that the request sets explicitly. */
    static Set<BucketProperty<?>> named(ObjectNode change) {
        Set<BucketProperty<?>> named = BucketProperty.timed();
        named.removeIf(property -> !change.has(property.name()));
        return named;
    }

    /**
     * Returns the current properties with the changes from the body. It removes the ignored fields from {@code change}.
     *
     * @throws IllegalArgumentException if the value of a property is invalid
     */
    BucketProperties changed(BucketProperties current, ObjectNode change) {
        ObjectNode all = (ObjectNode) Json.tree(show(current));
        change.remove(IGNORED);
        all.setAll(change);
        Bucket wanted = JsonBody.read(all, Bucket.class);
        ConflictPolicy policy = policy(wanted, change, current);
        if (policy != ConflictPolicy.SIBLINGS && current.bucket().equals(BackgroundDeletes.STATUSES.bucket())) {
            throw JsonBody.invalid(current.bucket() + " must keep siblings: each is a background delete");
        }
        if (current.hasRecords() && !wanted.records()) {
            throw ProblemKind.BUCKET_REFUSED.failed(
                    "the bucket " + current.bucket() + " has records enabled, which can't be undone",
                    "To remove the records, delete them.");
        }
        int r = quorum("r", all);
        int w = quorum("w", all);
        // A strong bucket always uses majorities, whatever the request says.
        int majority = Ring.majorityOf(buckets.replicas());
        Map<String, Object> fields = Json.fields(wanted);
        BucketPropertiesBuilder next = current.toBuilder();
        for (BucketProperty<?> property : BucketProperty.ALL) {
            if (all.has(property.name())) {
                property.copyFromJson(fields, next);
            }
        }
        BucketProperties changed = next.policy(policy)
                .quorums(policy == ConflictPolicy.STRONG ? majority : r, policy == ConflictPolicy.STRONG ? majority : w)
                .table(wanted.table() == null ? current.table() : new TableDefinition(wanted.table(), false))
                .build();
        checkShards(changed.stream(), change, current.stream());
        return changed;
    }

    private static void checkShards(@Nullable ChangeStream wanted, ObjectNode change, @Nullable ChangeStream present) {
        if (wanted == null && change.hasNonNull("shards")) {
            throw JsonBody.invalid("only a stream has shards: set changes too");
        }
        if (wanted != null
                && present != null
                && present.isHistory() == wanted.isHistory()
                && present.shards() != wanted.shards()) {
            throw JsonBody.invalid(
                    "the shards of a stream are fixed: set changes to none, and then create a new stream");
        }
    }

    static List<String> droppedIndexes(BucketProperties before, BucketProperties after) {
        return before.indexes().all().stream()
                .map(Index::name)
                .filter(name -> after.indexes().named(name) == null)
                .toList();
    }

    private int quorum(String name, ObjectNode all) {
        int number = all.path(name).asInt(-1);
        QuorumLimit limit = buckets.quorumLimit();
        if (number >= 0 && number <= limit.highest()) {
            return limit.capped(number);
        }
        throw JsonBody.invalid(name + " must be a number from 1 to " + limit.highest() + ", or 0 for the default, not "
                + all.path(name));
    }

    /** Either of the fields {@code consistency} and {@code conflictPolicy} makes a bucket strong. */
    private static ConflictPolicy policy(Bucket wanted, ObjectNode change, BucketProperties current) {
        ConflictPolicy policy = BucketProperty.POLICY.fromJson(Json.fields(wanted));
        boolean isStrong = wanted.consistency().equals(Bucket.STRONG);
        if (!isStrong && !wanted.consistency().equals(Bucket.EVENTUAL)) {
            throw JsonBody.invalid("consistency must be eventual or strong, not " + wanted.consistency());
        }
        if (current.policy() == ConflictPolicy.STRONG && (!isStrong || policy != ConflictPolicy.STRONG)) {
            throw ProblemKind.BUCKET_REFUSED.failed(
                    "the bucket " + current.bucket() + " is strong, which can't be undone",
                    "Copy its values into another bucket with gramme export and gramme import.");
        }
        if (isStrong && change.has("conflictPolicy") && policy != current.policy() && policy != ConflictPolicy.STRONG) {
            throw JsonBody.invalid("a strong bucket has no concurrent writes, so leave conflictPolicy out");
        }
        return isStrong ? ConflictPolicy.STRONG : policy;
    }

    Bucket show(BucketProperties properties) {
        return show(properties, List.of());
    }

    Bucket show(BucketProperties properties, List<String> droppedIndexes) {
        List<String> chosen = BucketDescription.chosenQuorums(properties);
        return BucketDescription.of(
                properties, buckets.view().ring(), chosen.isEmpty() ? null : chosen, droppedIndexes);
    }
}
