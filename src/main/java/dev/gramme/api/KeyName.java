package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The bucket and the key that an answer is about. */
@RegisterForReflection
public record KeyName(
        String bucket,

        @Schema(description = "The key as text. Absent if it is not UTF-8.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String key,

        String keyBase64,

        @Schema(description = "The sort key of a record as text. Absent for other values, and if it is not UTF-8.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String sort,

        @Schema(description = "The sort key of a record in Base64. Absent for other values.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable
        String sortBase64) {

    /** @param sort empty unless the value is a record */
    public static KeyName of(String bucket, byte[] key, byte[] sort) {
        Base64.Encoder base64 = Base64.getEncoder();
        return sort.length == 0
                ? new KeyName(bucket, textOf(key), base64.encodeToString(key), null, null)
                : new KeyName(
                        bucket, textOf(key), base64.encodeToString(key), textOf(sort), base64.encodeToString(sort));
    }

    /** @return null if the bytes are not UTF-8 */
    public static @Nullable String textOf(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notText) {
            return null;
        }
    }
}
