package dev.gramme.client.transport;

import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** One HTTP request on its way. It ends exactly once, and is never sent after that. Thread-safe. */
public final class Exchange {
    final Request request;
    /** Completes within the attempt's timeout, and never fails. */
    public final CompletableFuture<Answer> answer = new CompletableFuture<>();

    final RequestHead head;
    final Timeouts timeouts;

    private final String url;
    private @Nullable Connection connection;
    private @Nullable CompletableFuture<List<Answer>> late;
    private boolean hasEnded;

    Exchange(String url, Request request, RequestHead head, Timeouts timeouts) {
        this.url = url;
        this.request = request;
        this.head = head;
        this.timeouts = timeouts;
    }

    /** Called just before the first byte is written. Returns false if the exchange has ended already. */
    synchronized boolean sendOn(Connection open) {
        if (!hasEnded) {
            connection = open;
        }
        return !hasEnded;
    }

    /** Returns whether the caller is the one to {@link #complete} it. */
    synchronized boolean end() {
        boolean isFirst = !hasEnded;
        hasEnded = true;
        return isFirst;
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    void complete(Answer result) {
        CompletableFuture<List<Answer>> awaited;
        synchronized (this) {
            awaited = late;
        }
        if (!answer.complete(result) && awaited != null) {
            awaited.complete(List.of(result));
        }
    }

    /** Reports the request as lost. If it was sent, its connection stays open for a {@link LateAnswer}. */
    void timeOut(EventLoop loop) {
        CompletableFuture<List<Answer>> awaited = new CompletableFuture<>();
        Connection silent;
        synchronized (this) {
            if (hasEnded) {
                return;
            }
            silent = connection;
            late = awaited;
        }
        if (silent == null) {
            fail(new HttpConnectTimeoutException("HTTP connect timed out"));
            return;
        }
        silent.suspect(timeouts.nanos() / 2);
        HttpTimeoutException timeout = new HttpTimeoutException("request timed out");
        Runnable abandon = () -> fail(timeout);
        awaited.thenRun(loop.schedule(timeouts.limitNanos() - timeouts.nanos(), abandon)::cancel);
        answer.complete(Answer.of(url, true, timeout).followedBy(new LateAnswer(awaited, 0, abandon)));
    }

    public void fail(Throwable cause) {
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
        complete(Answer.of(url, used != null && !(cause instanceof SSLHandshakeException), cause));
    }
}
