package dev.gramme.cli.kv;

import dev.gramme.api.WriteResult;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.RequestFlags;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.table.NamedBucket;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The base class of {@code put}, {@code update}, {@code delete} and {@code transact}. It sends the request with an
 * idempotency key, so that trying the next node never writes twice, and maps the outcome to an exit status.
 *
 * <p>A write counts as failed only if no node can have applied it. If a response was lost, or a node reports that the
 * write may still take effect, it is indeterminate, and the user is told the idempotency key for a safe retry.
 */
abstract class WriteCommand extends ClientCommand {
    private static final int PRECONDITION_FAILED = 412;

    @Mixin
    RequestFlags flags = new RequestFlags();

    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description =
                    "Identifies this write, so that a retry with the same key does not repeat it (default: a random"
                            + " key).")
    private @Nullable String idempotencyKey;

    /** Whether any flag was given that only a write of one key has. */
    boolean isForOneKey() {
        return !flags.query().isEmpty();
    }

    /** The user's key, or a new one, which stays the same for all attempts of this command. */
    String idempotencyKey() {
        if (idempotencyKey == null) {
            idempotencyKey = UUID.randomUUID().toString();
        }
        return idempotencyKey;
    }

    private HttpRequest.Builder headers(HttpRequest.Builder request) {
        // Asking the next node after a lost response does not write twice.
        return request.header("Idempotency-Key", idempotencyKey());
    }

    NamedBucket target(KeyArguments key) {
        return beforeWriting(() -> key.forWriting(restClient, flags.clientTimeout()));
    }

    /** With {@code --json}, a failed lookup is reported like any other failed write. */
    <T> T beforeWriting(Supplier<T> lookUp) {
        try {
            return lookUp.get();
        } catch (RestClient.RequestFailedException e) {
            idempotencyKey();
            failed(false);
            throw e;
        }
    }

    /** Sends the write, reports its outcome and returns the exit status. */
    int send(KeyArguments key, String done, UnaryOperator<HttpRequest.Builder> request) {
        return send(key, target(key), done, request);
    }

    int send(KeyArguments key, NamedBucket bucket, String done, UnaryOperator<HttpRequest.Builder> request) {
        return send(key.path("kv", bucket), request, response -> report(done, response));
    }

    private void report(String done, HttpResponse<byte[]> response) {
        HttpHeaders headers = response.headers();
        String context = headers.firstValue("Gramme-Context").orElse(null);
        Integer siblings =
                headers.firstValue("Gramme-Siblings").map(Integer::valueOf).orElse(null);
        String expires = headers.firstValue("Gramme-Expires").orElse(null);
        System.err.println(done
                + (siblings == null ? "" : "; the key has " + siblings + " siblings now")
                + (expires == null ? "" : "; it expires at " + expires));
        if (context != null) {
            System.err.println("context: " + context);
        }
        output.print(new WriteResult(done, context, siblings, expires, idempotencyKey));
    }

    int send(String path, UnaryOperator<HttpRequest.Builder> request, Consumer<HttpResponse<byte[]>> report) {
        RestClient.Answer answer;
        try {
            answer = restClient.send(
                    path + flags.query(), /* startIndex= */ 0, flags.clientTimeout(), r -> request.apply(headers(r)));
        } catch (RestClient.RequestFailedException e) {
            System.err.println("gramme: " + e.getMessage());
            return failed(e.maybeDone());
        }
        HttpResponse<byte[]> response = answer.response();
        if (response.statusCode() / 100 == 2) {
            report.accept(response);
            return ExitStatus.OK;
        }
        System.err.println(ProblemText.describe(response));
        if (response.statusCode() == PRECONDITION_FAILED) {
            failed(false);
            return ExitStatus.CONDITION_FAILED;
        }
        return failed(answer.maybeDoneBefore() || ProblemText.isIndeterminate(response));
    }

    /** Reports a write that was not acknowledged, and returns the exit status. */
    int failed(boolean maybeDone) {
        output.print(new WriteResult(maybeDone ? "indeterminate" : "failed", null, null, null, idempotencyKey));
        if (!maybeDone) {
            return ExitStatus.FAILED;
        }
        System.err.println(
                "The operation may have succeeded anyway. To retry it safely, add --idempotency-key " + idempotencyKey);
        return ExitStatus.INDETERMINATE;
    }
}
