package dev.gramme.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to the removal of an access key.
 *
 * @param removed the name of the access key that is not valid any more
 * @param unaware the members that have not heard of it, if there are any
 */
@RegisterForReflection
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RemovedKey(String removed, @Nullable List<String> unaware) {}
