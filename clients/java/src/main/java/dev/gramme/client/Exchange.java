package dev.gramme.client;

import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** One HTTP request on its way. It ends exactly once, and is never sent after that. Thread-safe. */
final class Exchange {
    final Request request;
    /** Never fails. */
    final CompletableFuture<Answer> answer = new CompletableFuture<>();

    final RequestHead head;

    private final String url;
    private @Nullable Connection connection;
    private boolean wasSent;
    private boolean hasEnded;

    Exchange(String url, Request request, RequestHead head) {
        this.url = url;
        this.request = request;
        this.head = head;
    }

    /** Names the connection to close if this exchange fails. Returns false if it has ended already. */
    synchronized boolean waitFor(Connection opening) {
        connection = opening;
        return !hasEnded;
    }

    /** Like {@link #waitFor}, just before the first byte is written. */
    synchronized boolean sendOn(Connection open) {
        wasSent |= !hasEnded;
        return waitFor(open);
    }

    /** Returns whether the caller is the one to complete the {@link #answer}. */
    synchronized boolean end() {
        boolean isFirst = !hasEnded;
        hasEnded = true;
        return isFirst;
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    private synchronized boolean wasSent() {
        return wasSent;
    }

    void timeOut() {
        fail(
                wasSent()
                        ? new HttpTimeoutException("request timed out")
                        : new HttpConnectTimeoutException("HTTP connect timed out"));
    }

    void fail(Throwable cause) {
        Connection used;
        synchronized (this) {
            if (!end()) {
                return;
            }
            used = connection;
        }
        if (used != null) {
            used.close(cause);
        }
        // With TLS 1.3, the client learns only after its request that the node has refused the handshake.
        answer.complete(Answer.of(url, wasSent() && !(cause instanceof SSLHandshakeException), cause));
    }
}
