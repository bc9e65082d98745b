package dev.gramme.client.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Request;
import dev.gramme.client.transport.Timeouts;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A URL that the client has found and was not given. From here it may lead nowhere, or to another server, so it is used
 * only after a check without credentials has found the expected process there. Thread-safe.
 */
final class Address {
    private static final long SECOND = 1_000_000_000L;
    /** After a silence this long, another server may have taken the address. */
    private static final long TRUSTED_NANOS = 60 * SECOND;

    private static final long MAX_PAUSE_NANOS = 30 * SECOND;

    final String url;
    /** Identifies the member's process. */
    final String run;

    private long trustedUntilNanos = System.nanoTime();
    private long nextCheckNanos = trustedUntilNanos;
    private long pauseNanos = SECOND / 2;
    private boolean hasTakenCredentials;
    /** The id of the cluster that an earlier check has found here; empty if none has. */
    private String cluster = "";

    private CompletableFuture<Boolean> check = completedFuture(false);

    Address(String url, String run) {
        this.url = url;
        this.run = run;
    }

    synchronized boolean isUsable(long nowNanos) {
        return nowNanos - trustedUntilNanos < 0;
    }

    synchronized boolean needsCheck(long nowNanos) {
        return !isUsable(nowNanos) && nowNanos - nextCheckNanos >= 0;
    }

    /** Starts a check if one is due, and returns the latest. */
    synchronized CompletableFuture<Boolean> check(NodeRequests anonymous) {
        if (check.isDone() && needsCheck(System.nanoTime())) {
            check = anonymous.send(url, Request.get("/v1/ring/node"), Map.of(), Timeouts.of(3 * SECOND), this::checked);
        }
        return check;
    }

    private synchronized boolean checked(Answer answer) {
        JsonNode node = answer.status() == 200 ? answer.json() : Answer.JSON.missingNode();
        String found = node.path("run").asText();
        boolean isExpected = !found.isEmpty() && run.equals(found);
        if (isExpected) {
            cluster = node.path("cluster").asText();
        }
        // If all members have restarted, none is left to name their new processes.
        isExpected |= !cluster.isEmpty() && cluster.equals(node.path("cluster").asText());
        long nowNanos = System.nanoTime();
        pauseNanos = isExpected ? SECOND / 2 : Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos);
        nextCheckNanos = nowNanos + pauseNanos;
        trustedUntilNanos = isExpected ? nowNanos + TRUSTED_NANOS : nowNanos;
        return isExpected;
    }

    /**
     * Notes how a request has ended. Returns false if the node wants credentials that this client has never shown it: a
     * gateway at the given URLs may be adding them.
     */
    synchronized boolean accepts(Answer answer, long nowNanos) {
        if (answer.status() == 401 && !hasTakenCredentials) {
            trustedUntilNanos = nowNanos;
            nextCheckNanos = nowNanos + 10 * MAX_PAUSE_NANOS;
            return false;
        }
        if (answer.status() == Answer.LOST) {
            trustedUntilNanos = nowNanos;
        } else if (isUsable(nowNanos) && answer.fields().has("ring")) {
            hasTakenCredentials = true;
            trustedUntilNanos = nowNanos + TRUSTED_NANOS;
        }
        return true;
    }
}
