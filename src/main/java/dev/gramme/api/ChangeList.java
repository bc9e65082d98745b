package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Some events of a bucket's stream of changes, in their order. */
@RegisterForReflection
@Schema
public record ChangeList(
        List<Change> changes,

        @Schema(description = "The position for the next request.") @JsonProperty(required = true)
        String next) {
    /** Comes with the 410 for a position at the end of an ended stream. */
    public static final String ENDED_HEADER = "Gramme-Stream-Ended";

    /** Tells a client whether its positions cover all shards, even of a stream that has ended. */
    public static final String SHARDS_HEADER = "Gramme-Shards";

    /** A key that has changed, as a listing with values shows it. */
    @Schema(name = "Change")
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Change(
            @JsonUnwrapped KeyList.ListedKey listed,

            @Schema(description = "True if the key has no value. Absent otherwise, and with values=false.") @Nullable
            Boolean deleted,

            @Schema(description = "In a history: true if the value was deleted because it had expired.") @Nullable
            Boolean expired,

            @Schema(description = "In a history: the value before the change. Absent if there was none.")
            Siblings.@Nullable Sibling old,

            @Schema(
                    format = "date-time",
                    description = "When the key changed. In a stream of type keys, when the change was published.")
            String time,

            @Schema(description = "The position after this event.")
            String position) {}
}
