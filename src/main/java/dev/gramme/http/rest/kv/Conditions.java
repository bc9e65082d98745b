package dev.gramme.http.rest.kv;

import dev.gramme.http.HeaderNames;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.EntityTag;
import dev.gramme.model.request.ConditionLock;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Version;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The preconditions of a request (RFC 9110, section 13): {@code If-Match} and {@code If-None-Match}.
 *
 * <p>{@code If-Unmodified-Since} is not supported, because a date has whole seconds and a key can be written many times
 * within one. With {@code If-Match} it is ignored, as section 13.1.4 demands. On its own it is refused: a client that
 * relies on it would overwrite values that it has not seen.
 *
 * @param hasContext whether the request has a {@code Gramme-Context}. Even an empty one says what the client has read
 */
public record Conditions(
        @Nullable EntityTagList match, @Nullable EntityTagList noneMatch, boolean hasContext) {
    static final Conditions NONE = new Conditions(null, null, false);

    /** No value has this ETag. Clients send it in {@code If-None-Match} to replace whatever a read finds. */
    private static final String NO_TAG = "\"none\"";

    /** @throws ProblemException if the request depends on a date */
    public static Conditions of(MultiMap headers) {
        if (headers.isEmpty()) {
            return NONE;
        }
        EntityTagList match = EntityTagList.of(headers, HttpHeaders.IF_MATCH);
        if (match == null && headers.contains(HeaderNames.IF_UNMODIFIED_SINCE)) {
            throw ProblemKind.BAD_HEADER.failed(
                    "If-Unmodified-Since is not supported: it can't distinguish writes within one second",
                    "Send If-Match with the ETag of your last read, or send its Gramme-Context.");
        }
        return new Conditions(
                match, EntityTagList.of(headers, HttpHeaders.IF_NONE_MATCH), headers.contains(HeaderNames.CONTEXT));
    }

    /** Whether the conditions hold whatever the key contains. */
    boolean alwaysHold() {
        return match == null && (noneMatch == null || noneMatch.text().equals(NO_TAG));
    }

    /**
     * Whether a write outside strong buckets takes its key's {@link ConditionLock}. {@code If-None-Match} with ETags
     * needs none, because no write can make it fail for another. Nodes of 0.9 know no such locks, and so none is taken
     * while they may serve.
     */
    boolean needLock(ClusterVersion version) {
        return (match != null || (noneMatch != null && noneMatch.names(List.of(), true))) && version.hasRisen();
    }

    boolean isEmpty() {
        return match == null && noneMatch == null;
    }

    /**
     * Returns the conditions in the form that travels with a write to a strong bucket, where the key's owners check
     * them atomically with the write.
     *
     * @param returnsValue whether the write's outcome is to include the new value
     * @param seen the request's context. The owners ignore an empty one, so it becomes "the key still has no value"
     */
    public Preconditions asPreconditions(boolean returnsValue, CausalContext seen) {
        Preconditions.Tags excluded = noneMatch == null ? null : noneMatch.asTags(true);
        return new Preconditions(
                returnsValue,
                match == null ? null : match.asTags(false),
                hasContext && seen.isEmpty() ? Preconditions.Tags.ANY : excluded);
    }

    /** Whether {@code If-Match} is absent or has {@code *}. It then does not say which versions the client has seen. */
    boolean namesNoValue() {
        return match == null || match.names(List.of(), false);
    }

    /**
     * Checks the conditions of a write.
     *
     * @param named the versions from which the key's ETag is computed ({@link EntityTag#named}); empty if the key has
     *     no value
     * @throws ProblemException (412) if a condition does not hold
     */
    void check(List<Version> named) {
        if (alwaysHold()) {
            return;
        }
        boolean exists = !named.isEmpty();
        List<String> tags = exists ? EntityTag.allOf(named) : List.of();
        checkMatch(tags);
        if (noneMatch != null && exists && noneMatch.names(tags, true)) {
            throw failed("If-None-Match", noneMatch, tags);
        }
    }

    /**
     * Checks {@code If-Match}.
     *
     * @param tags the key's ETags, one for each format in which a read can answer (JSON, multipart and so on); none if
     *     it has no value
     * @throws ProblemException (412) if the condition does not hold
     */
    void checkMatch(List<String> tags) {
        if (match != null && (tags.isEmpty() || !match.names(tags, false))) {
            throw failed("If-Match", match, tags);
        }
    }

    /** Whether the client of a read already has the version with this ETag. */
    boolean isKnown(String tag) {
        return noneMatch != null && noneMatch.namesAnswer(tag);
    }

    private static ProblemException failed(String name, EntityTagList condition, List<String> tags) {
        String current = tags.isEmpty() ? "the key has no value" : "the key's ETag is " + tags.getFirst();
        return ProblemKind.PRECONDITION_FAILED.failed(name + ": " + condition.text() + " does not hold; " + current);
    }
}
