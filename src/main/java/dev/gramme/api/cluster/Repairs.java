package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code GET /v1/cluster/repair}: the totals of a node's anti-entropy exchanges, the last exchange for
 * each partition and peer, and its tombstone purges, whose field is called {@code collection}.
 */
@RegisterForReflection
@Schema
public record Repairs(@JsonUnwrapped RepairSums sums, List<Exchange> last, Purges collection) {

    /** A comparison of a partition with another owner. */
    @Schema(name = "Exchange")
    public record Exchange(
            int partition,
            String peer,

            @Schema(description = "The bucket, if only its keys were repaired, else null.") @Nullable
            String bucket,

            @Schema(format = "date-time") String ended,
            long millis,

            @Schema(enumeration = {"equal", "repaired", "refused", "silent", "busy", "broken", "full"})
            String result,

            long keysCompared,
            long keysRepairedHere,
            long keysRepairedThere,
            long bytes) {}
}
