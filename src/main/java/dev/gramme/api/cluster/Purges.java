package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The tombstone purges that a node led, with the last one of each partition. */
@RegisterForReflection
@Schema
public record Purges(@JsonUnwrapped PurgeSums sums, List<Round> last) {

    /** A purge of some keys of a partition. */
    @Schema(name = "PurgeRound")
    public record Round(
            int partition,
            @Schema(format = "date-time") String ended,
            boolean committed,
            int keys,
            List<String> waitedFor) {}
}
