package dev.gramme.cli.kv;

import dev.gramme.model.table.HandlerAnswer;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.watch.BatchDelivery;
import dev.gramme.protocol.watch.BatchDelivery.Reply;
import dev.gramme.tls.ClientTls;
import dev.gramme.tools.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** The connection to the handler of {@code gramme watch --post}. */
final class HttpHandler implements BatchDelivery.Handler, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** The rest of an answer is ignored. Lambda allows 6 MB. */
    private static final int MAX_ANSWER_BYTES = 16 << 20;

    private final HttpRequest.Builder request;
    private final StopSignal stop;
    private final HttpClient client;

    /** @param authorities a file with CAs to trust besides those of Java */
    HttpHandler(HttpRequest.Builder request, @Nullable Path authorities, StopSignal stop) {
        this.request = request;
        this.stop = stop;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        if (!request.build().uri().getScheme().equalsIgnoreCase("https")) {
            builder.sslContext(ClientTls.unused());
        } else if (authorities != null) {
            builder.sslContext(ClientTls.alsoTrusting(authorities));
        }
        this.client = builder.build();
    }

    @Override
    public Reply post(String body, Duration timeout) {
        // A request's own timeout would end with the headers of the answer.
        FutureTask<Reply> exchange = new FutureTask<>(() -> exchange(body));
        Thread.startVirtualThread(exchange);
        try {
            return exchange.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            return failed(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            return new Reply.TimedOut();
        } catch (InterruptedException e) {
            throw StopSignal.interrupted();
        }
    }

    private Reply exchange(String body) throws IOException, InterruptedException {
        HttpResponse<InputStream> answer = client.send(
                request.copy().POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream in = answer.body()) {
            // The header may also have a date.
            String seconds = answer.headers().firstValue("Retry-After").orElse("");
            return new Reply.Answered(
                    new HandlerAnswer(
                            answer.statusCode(),
                            answer.headers().firstValue("X-Amz-Function-Error").isPresent(),
                            Bytes.of(in.readNBytes(MAX_ANSWER_BYTES))),
                    seconds.matches("[0-9]{1,6}") ? Long.parseLong(seconds) : 0);
        }
    }

    private static Reply failed(Throwable failure) {
        String reason = ErrorText.describe(failure);
        if (ClientTls.isUntrusted(failure)) {
            return new Reply.Unreachable("its certificate is not trusted (" + reason
                    + "). It must be valid for the host in --post. If it is from a private CA, add that to the file"
                    + " of --ca");
        }
        if (failure instanceof ConnectException) {
            return new Reply.Unreachable("can't connect. Check the host and the port in --post");
        }
        if (reason.contains("nrecognized SSL message")) {
            return new Reply.Unreachable("it does not use TLS at this port. Use http:// in --post");
        }
        return failure instanceof HttpConnectTimeoutException || failure instanceof SSLHandshakeException
                ? new Reply.Unreachable(reason)
                : new Reply.Disconnected(reason);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void pause(long millis) {
        stop.await(millis);
    }

    @Override
    public void warn(String message) {
        System.err.println("gramme: warning: " + message);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
