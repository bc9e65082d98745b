package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A page of the keys of a bucket or of the records of a key, or links to the parts of the whole list. */
@RegisterForReflection
@Schema
@JsonInclude(JsonInclude.Include.NON_NULL)
public record KeyList(
        String bucket,

        @Schema(description = "Absent if the request asks for parts.") @Nullable
        List<ListedKey> keys,

        @Schema(description = "The path and query of the next page. Absent on the last page.") @Nullable
        String next,

        @Schema(description = "The path and query of the first page of each part.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @Nullable
        List<String> parts) {

    /** A key, with its value if the client wants it. */
    @Schema(name = "ListedKey")
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ListedKey(
            @Schema(description = "The key as text. Absent if it is not UTF-8.") @Nullable
            String key,

            @Schema(description = "The key in Base64, if it is not UTF-8.") @Nullable
            String keyBase64,

            @Schema(description = "The sort key of a record as text. Absent for other values, and if it is not UTF-8.")
            @Nullable
            String sort,

            @Schema(description = "The sort key of a record in Base64, if it is not UTF-8.") @Nullable
            String sortBase64,

            @Schema(description = "The context that covers the siblings, for the next write. With values only.")
            @Nullable
            String context,

            @Schema(description = "The value, or all siblings. With values only, and absent if there is json.")
            @JsonInclude(JsonInclude.Include.NON_EMPTY)
            @Nullable
            List<Siblings.Sibling> siblings,

            @Schema(description = "The content type of json.") @Nullable
            String contentType,

            @Schema(description = "The Gramme-Meta-* headers of json, if it has any.")
            @JsonInclude(JsonInclude.Include.NON_EMPTY)
            @Nullable
            Map<String, String> metadata,

            @Schema(format = "date-time", description = "The time at which json expires. Absent if it never does.")
            @Nullable
            String expires,

            @Schema(description = "With values=json: the value itself, if it is JSON and has no siblings.")
            @JsonRawValue
            @Nullable
            Object json) {

        /** A key without {@code json}. */
        public ListedKey(
                @Nullable String key,
                @Nullable String keyBase64,
                @Nullable String sort,
                @Nullable String sortBase64,
                @Nullable String context,
                @Nullable List<Siblings.Sibling> siblings) {
            this(key, keyBase64, sort, sortBase64, context, siblings, null, null, null, null);
        }

        public ListedKey withSiblings(List<Siblings.Sibling> all) {
            return new ListedKey(key, keyBase64, sort, sortBase64, context, all);
        }

        /** @param text valid JSON, which is written as it is */
        public ListedKey withJson(String type, Map<String, String> meta, @Nullable String expiry, String text) {
            return new ListedKey(key, keyBase64, sort, sortBase64, context, null, type, meta, expiry, text);
        }
    }
}
