package dev.gramme.http;

import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.request.Failure;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.beans.RefusedBucketException;
import dev.gramme.runtime.beans.UnsavedChangeException;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Renders a {@link Problem} as an {@code application/problem+json} answer, and finds the problem for an exception or
 * for a coordinator's {@link Failure}.
 */
public final class ProblemReply {
    static final String TYPE = "application/problem+json";
    static final String RETRY_AFTER = "Retry-After";

    private static final Logger LOG = Logger.getLogger(ProblemReply.class);
    private static final int MAX_INSTANCE_CHARACTERS = 256;

    /** A key may be a secret, such as a session's id, so the log gets only the bucket. */
    private static final Pattern KEY = Pattern.compile("(/v1/(?:kv|explain)/[^/]+)/.+");

    /** Matches the characters that a client can send, but that RFC 3986 does not allow in a path. */
    private static final Pattern NOT_IN_URI = Pattern.compile("[^\\w.~!$&'()*+,;=:@/%-]|%(?!\\p{XDigit}{2})");

    private ProblemReply() {}

    /** @param uri the request's target; its path becomes the problem's {@code instance} */
    public static Reply of(Problem problem, String uri) {
        return of(problem, uri, Map.of());
    }

    /** @param extensions further members of the problem */
    public static Reply of(Problem problem, String uri, Map<String, ?> extensions) {
        ProblemKind kind = problem.kind();
        JsonObject json = new JsonObject()
                .put("type", kind.type())
                .put("title", kind.title())
                .put("status", kind.status())
                .put("detail", problem.detail())
                .put("instance", instance(uri))
                .put("hint", problem.hint());
        if (problem.outcome() != null) {
            json.put("outcome", problem.outcome());
        }
        extensions.forEach(json::put);
        Reply reply = Reply.of(kind.status(), ending(problem), problem.explained())
                .body(TYPE, json.toBuffer().getBytes())
                // The next request may succeed, so no cache may repeat this answer.
                .header("Cache-Control", "no-store")
                .header("Vary", "Accept");
        problem.headers().forEach(reply::header);
        if (kind.status() == 503 && !problem.headers().containsKey(RETRY_AFTER)) {
            reply.header(RETRY_AFTER, "1");
        }
        return reply;
    }

    /**
     * Answers a request that failed with an exception. Unexpected ones are logged with their stack trace; the client
     * does not see their message.
     */
    public static Reply of(Throwable failure, String uri) {
        return of(problemOf(failure, uri), uri);
    }

    /** Answers a request that reaches no resource, and ignores its body. It does not count as a failure. */
    public static void send(Throwable refusal, RoutingContext http) {
        RequestBody.discard(http.request());
        of(refusal, KeyPathFilter.uri(http)).writeTo(http.response());
    }

    private static Problem problemOf(Throwable failure, String uri) {
        if (failure instanceof ProblemException known) {
            return known.problem();
        }
        if (failure instanceof NotReadyException) {
            return Problem.of(ProblemKind.NOT_READY, String.valueOf(failure.getMessage()))
                    .withOutcome(Problem.FAILED);
        }
        if (failure instanceof UnsavedChangeException) {
            return Problem.of(ProblemKind.INDETERMINATE, String.valueOf(failure.getMessage()))
                    .withHint("Send the request to another node, or repeat it once this disk has room.")
                    .withOutcome(Problem.INDETERMINATE);
        }
        if (failure instanceof RefusedBucketException refused) {
            return of(refused.failure(), String.valueOf(refused.getMessage()));
        }
        LOG.errorf(
                failure,
                "unexpected failure while answering %s",
                KEY.matcher(instance(uri)).replaceFirst("$1/***"));
        return Problem.of(ProblemKind.INTERNAL, "the node failed unexpectedly; its log has the cause");
    }

    /** The problem for a request that had no effect. */
    public static Problem of(Failure failure, String detail) {
        ProblemKind kind = switch (failure) {
            case UNAVAILABLE -> ProblemKind.UNAVAILABLE;
            case DATA_LOST -> ProblemKind.DATA_LOST;
            case TIMEOUT -> ProblemKind.TIMEOUT;
            case OVERLOADED, NO_MEMORY, UNSENT_CHANGES_FULL, HISTORY_BEHIND, BATCH_FULL -> ProblemKind.OVERLOADED;
            case IMPOSSIBLE_QUORUM -> ProblemKind.BAD_PARAMETER;
            case STORAGE_FULL -> ProblemKind.STORAGE_FULL;
            case STORAGE_BROKEN -> ProblemKind.STORAGE_BROKEN;
            case TOO_MANY_SIBLINGS -> ProblemKind.TOO_MANY_SIBLINGS;
            case IDEMPOTENCY_KEY_REUSED -> ProblemKind.IDEMPOTENCY_KEY_REUSED;
            case LATE_ATTEMPT -> ProblemKind.LATE_ATTEMPT;
            case CHANGE_REFUSED -> ProblemKind.CHANGE_REFUSED;
            case CONDITION_FAILED -> ProblemKind.PRECONDITION_FAILED;
            case READ_AGAIN -> ProblemKind.READ_AGAIN;
            case BUCKET_DROPPED -> ProblemKind.BUCKET_DROPPED;
            case LOCKED -> ProblemKind.OVERLOADED;
        };
        return new Problem(kind, detail, kind.hint(), Problem.FAILED, Map.of(), failure);
    }

    private static Reply.Ending ending(Problem problem) {
        if (Problem.INDETERMINATE.equals(problem.outcome())) {
            return Reply.Ending.INDETERMINATE;
        }
        if (problem.kind() == ProblemKind.KEY_NOT_FOUND) {
            return Reply.Ending.NOT_FOUND;
        }
        return problem.kind().status() < 500 ? Reply.Ending.REJECTED : Reply.Ending.FAILED;
    }

    /**
     * Returns the request's path as a URI reference (RFC 9457, section 3.1.5). A long path loses whole segments at its
     * end, because a part of a key would name another key.
     */
    private static String instance(@Nullable String uri) {
        if (uri == null) {
            return "/";
        }
        int query = uri.indexOf('?');
        String path = query < 0 ? uri : uri.substring(0, query);
        if (path.length() > MAX_INSTANCE_CHARACTERS) {
            path = path.substring(0, path.lastIndexOf('/', MAX_INSTANCE_CHARACTERS - 1) + 1);
        }
        // Each character stands for one byte of the request.
        return NOT_IN_URI
                .matcher(path)
                .replaceAll(raw -> "%"
                        + HexFormat.of().withUpperCase().toHexDigits((byte)
                                raw.group().charAt(0)));
    }
}
