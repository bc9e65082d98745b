package dev.gramme.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import org.jspecify.annotations.Nullable;

/**
 * A new secret of an access key, which can't be shown again.
 *
 * @param file the file that has the secret, if the user named one; then {@code secret} is absent
 * @param dynamodbSecret signs requests to DynamoDB's API, if the key does
 */
@RegisterForReflection
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NewKeySecret(
        @Nullable String secret,
        @Nullable String file,
        @Nullable String dynamodbSecret) {}
