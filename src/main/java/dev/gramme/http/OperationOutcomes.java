package dev.gramme.http;

import dev.gramme.http.access.Routes;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.runtime.failures.Explained;
import dev.gramme.runtime.failures.FailureType;
import dev.gramme.runtime.failures.OperationTally;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.traffic.RequestTrace;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Enters the outcomes of both APIs into the node's {@link OperationTally}, with the bucket and the sender of each
 * failure. {@link RequestRunner} does so for whole requests, batches for their operations, and filters for the requests
 * that they refuse.
 */
@Singleton
public final class OperationOutcomes {
    private static final String BUCKETS = "gramme.failed-buckets";
    private static final String SENDER = "gramme.refused-sender";
    private static final Pattern NAME = Pattern.compile("[\\w.…-]{1,255}");
    private static final Pattern TIMEOUT = Pattern.compile("[?&]timeout=(\\d{1,9})(?:&|$)");
    private static final int SHORT_TIMEOUT_MILLIS = 1_000;

    /** A client that disconnects sooner has probably got its answer from another node. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Explained ABANDONED = new Explained(
            new FailureType("Their clients gave up waiting", "`gramme top` shows what they waited for.", false), "");

    private final Routes routes = new Routes();
    private final OperationTally tally;

    public OperationOutcomes(LoadMeters meters) {
        this.tally = meters.operations();
    }

    /** Names the buckets or tables of a request that is about to fail, unless an earlier call has. */
    public static void failsIn(RoutingContext http, List<String> buckets) {
        if (http.get(BUCKETS) == null && !buckets.isEmpty()) {
            http.put(BUCKETS, buckets);
        }
    }

    /** Names the access key whose outdated or wrong secret a request has. */
    public static void claimsKey(RoutingContext http, String name) {
        http.put(SENDER, name);
    }

    /** @param reply null if the client has disconnected */
    void requestEnded(
            MeasuredOperation operation, RoutingContext http, RequestTrace trace, @Nullable Reply reply, long nanos) {
        Explained failure = reply != null ? reply.failure() : nanos > SLOW_NANOS ? ABANDONED : null;
        boolean isCounted = switch (operation) {
            case GET, HEAD, PUT, POST, DELETE, PATCH, RENEW, DYNAMODB, TRANSACTION, LIST ->
                reply != null || failure != null;
            // Readers of a stream wait on purpose.
            case CHANGES -> reply != null;
            // A batch that has run counts its own operations.
            case BATCH, BULK_DELETE, EXPLAIN, LIST_BUCKETS, BUCKET_GET, BUCKET_PUT, BUCKET_DROP -> failure != null;
            case CLUSTER, CLUSTER_CHANGE, BACKUP, RESTORE, ECHO -> false;
        };
        if (!isCounted) {
            return;
        }
        boolean isSlow = nanos > SLOW_NANOS && operation.isBrief();
        if (failure == null) {
            tally.addEnded(1, isSlow);
            return;
        }
        List<String> buckets = bucketsOf(http, trace.collection());
        tally.addEnded(buckets.size(), isSlow);
        buckets.forEach(bucket -> failed(http, bucket, failure));
    }

    /** Counts operations of a batch, with any result. */
    public void ended(int count, long nanos) {
        tally.addEnded(count, nanos > SLOW_NANOS);
    }

    /**
     * Notes the failure of an operation that also counts as {@link #ended}.
     *
     * @param failure null for a success or an expected answer
     */
    public void failed(RoutingContext http, String bucket, @Nullable Explained failure) {
        if (failure != null && !(isAnswerToProbe(failure.type()) && isFromConsole(http))) {
            tally.addFailure(
                    withShortTimeout(failure, http),
                    NAME.matcher(bucket).matches() ? bucket : "",
                    senderOf(http),
                    System.nanoTime());
        }
    }

    /** The client knows its own timeout, but an operator would look for the cause in the cluster. */
    private static Explained withShortTimeout(Explained failure, RoutingContext http) {
        int timeoutMillis = timeoutMillis(http);
        if (failure.type().isRefusal() || timeoutMillis >= SHORT_TIMEOUT_MILLIS) {
            return failure;
        }
        String detail = "the client allowed only " + timeoutMillis + " ms; " + failure.detail();
        return new Explained(failure.type(), detail, failure.hint());
    }

    /** Returns the request's timeout, even if the request was refused before its parameters were parsed. */
    static int timeoutMillis(RoutingContext http) {
        Matcher timeout = TIMEOUT.matcher(KeyPathFilter.uri(http));
        return timeout.find() ? Integer.parseInt(timeout.group(1)) : RequestOptions.DEFAULT_TIMEOUT_MILLIS;
    }

    /** Answers and counts a request that reaches no resource. */
    public void refuse(Throwable refusal, RoutingContext http) {
        RequestBody.discard(http.request());
        counted(ProblemReply.of(refusal, KeyPathFilter.uri(http)), http).writeTo(http.response());
    }

    /** Counts an error that does not pass {@link RequestRunner}. */
    Reply counted(Reply error, RoutingContext http) {
        if (error.failure() != null) {
            ended(1, 0);
            failed(http, bucketsOf(http, null).getFirst(), error.failure());
        }
        return error;
    }

    /** Counts a request whose head could not be read. */
    public void unreadable(Problem problem) {
        ended(1, 0);
        tally.addFailure(Objects.requireNonNull(problem.explained()), "", "", System.nanoTime());
    }

    /** The console learns the progress of an index from a query that fails. */
    private static boolean isAnswerToProbe(FailureType failure) {
        return failure.isRefusal() || failure.title().equals(ProblemKind.INDEX_NOT_BUILT.title());
    }

    /** The console tries out what its user may do, and a command follows its lookup with the real request. */
    private static boolean isFromConsole(RoutingContext http) {
        return "gramme-console".equals(http.request().getHeader("X-Requested-With"))
                || KeyPathFilter.uri(http).startsWith(Routes.TABLE_BY_NAME);
    }

    private List<String> bucketsOf(RoutingContext http, @Nullable String used) {
        List<String> named = http.get(BUCKETS);
        if (named != null) {
            return named;
        }
        if (KeyPathFilter.find(http) instanceof KeyPath path) {
            return List.of(path.bucket());
        }
        return List.of(
                used != null ? used : routes.bucketIn(KeyPathFilter.uri(http).split("\\?", 2)[0]));
    }

    private static String senderOf(RoutingContext http) {
        if (Client.of(http) instanceof Client client) {
            return client.described();
        }
        if (http.get(SENDER) instanceof String name) {
            return "the key " + name + " (with an expired or wrong secret)";
        }
        SocketAddress address = http.request().remoteAddress();
        return address == null ? "" : Objects.toString(address.host(), "");
    }
}
