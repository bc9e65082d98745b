package dev.gramme.tools.rest;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Tells a frozen node from one that works on a long request, so that a command need not wait for its whole timeout. A
 * node whose answer is late gets a liveness probe. It is <em>silent</em> if it leaves that unanswered while another
 * node answers, which rules out that the command's own machine is slow. Thread-safe.
 */
final class SilentNodes {
    private static final String PROBE_PATH = "/q/health/live";
    private static final Duration LATE = Duration.ofSeconds(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(1_500);
    private static final int WITNESSES = 2;

    private enum Probe {
        ANSWERED,
        TIMED_OUT,
        /** For example, nothing listens. Requests find that out at once. */
        FAILED
    }

    private final Supplier<HttpClient> http;
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Map<String, CompletableFuture<Probe>> probes = new ConcurrentHashMap<>();

    SilentNodes(Supplier<HttpClient> http) {
        this.http = http;
    }

    /** Moves the silent nodes to the end. Probes find out when they are back, so that no request has to. */
    List<String> last(List<String> order) {
        Set<String> now = Set.copyOf(silent);
        for (String url : now) {
            var unused = probe(url);
        }
        return order.stream().sorted(Comparator.comparing(now::contains)).toList();
    }

    /** Finds the silent ones among these nodes before any request goes to them. */
    void survey(List<String> urls) {
        List<CompletableFuture<Probe>> all = urls.stream().map(this::probe).toList();
        if (all.stream().map(CompletableFuture::join).toList().contains(Probe.ANSWERED)) {
            for (int i = 0; i < urls.size(); i++) {
                if (all.get(i).join() == Probe.TIMED_OUT) {
                    silent.add(urls.get(i));
                }
            }
        }
    }

    /**
     * Makes a request to a node, and watches that node while the answer is late.
     *
     * @param others the nodes that would be asked next
     * @param abandons is asked once the node is silent
     * @throws HttpTimeoutException also if the request was abandoned
     */
    <T> T watch(String url, List<String> others, Callable<T> request, BooleanSupplier abandons)
            throws IOException, InterruptedException {
        FutureTask<T> answer = new FutureTask<>(request);
        if (others.isEmpty()) {
            answer.run();
        } else {
            Thread.startVirtualThread(answer);
        }
        try {
            while (true) {
                try {
                    return answer.get(LATE.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException late) {
                    if (isSilent(url, others) && !answer.isDone() && abandons.getAsBoolean()) {
                        throw new HttpTimeoutException("it answers no probe, while other nodes do");
                    }
                }
            }
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case InterruptedException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw new IllegalStateException(e);
            }
        } finally {
            answer.cancel(/* mayInterruptIfRunning= */ true);
        }
    }

    private boolean isSilent(String url, List<String> others) {
        if (!silent.contains(url)) {
            CompletableFuture<Probe> own = probe(url);
            List<CompletableFuture<Probe>> witnesses =
                    others.stream().limit(WITNESSES).map(this::probe).toList();
            if (own.join() == Probe.TIMED_OUT && witnesses.stream().anyMatch(each -> each.join() == Probe.ANSWERED)) {
                silent.add(url);
            }
        }
        return silent.contains(url);
    }

    /** Returns the probe in flight, or else a new one. It carries no credentials, and any status is an answer. */
    private CompletableFuture<Probe> probe(String url) {
        return probes.compute(url, (same, last) -> last != null && !last.isDone() ? last : send(url));
    }

    private CompletableFuture<Probe> send(String url) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + PROBE_PATH))
                .timeout(PROBE_TIMEOUT)
                .build();
        return http.get()
                .sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .handle((response, failure) -> {
                    if (failure != null && failure.getCause() instanceof HttpTimeoutException) {
                        return Probe.TIMED_OUT;
                    }
                    silent.remove(url);
                    return failure == null ? Probe.ANSWERED : Probe.FAILED;
                })
                // The request's own timeout does not cover the body of the response.
                .completeOnTimeout(Probe.TIMED_OUT, 2 * PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
