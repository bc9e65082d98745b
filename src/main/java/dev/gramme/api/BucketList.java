package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A page of the buckets, with estimates of what they hold. */
@RegisterForReflection
@Schema
public record BucketList(
        List<BucketSize> buckets,

        @Schema(description = "The path and query of the next page. Absent on the last page.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String next) {

    /** An estimate of one bucket. */
    @Schema(name = "BucketSize")
    @RegisterForReflection
    public record BucketSize(
            String bucket,

            @Schema(description = "The estimated number of keys with a value.")
            long keys,

            @Schema(description = "The estimated size of one replica of the bucket, in bytes.")
            long bytes,

            @Schema(description = "The name of the DynamoDB table whose items the bucket holds, if any.")
            @JsonInclude(JsonInclude.Include.NON_NULL)
            @Nullable
            String tableName) {}
}
