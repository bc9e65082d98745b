package dev.gramme.tools.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.client.Nodes;
import dev.gramme.tls.CertificateFiles;
import dev.gramme.tls.ClientTls;
import dev.gramme.tls.Credentials;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client of the commands.
 *
 * <p>Any node can serve any request. If one can't be reached, does not answer in time, or reports that it can't take
 * requests now, the next one is asked. A read does not wait for a {@linkplain SilentNodes frozen} node. Unlike the Java
 * client, a command asks each of its {@link Nodes} only once, unless it knows that the request is idempotent
 * ({@link #sendIdempotent}, {@link #poll}). Thread-safe.
 */
public final class RestClient {
    /** The time for an answer to arrive after the deadline of its request. */
    public static final int SLACK_MILLIS = 3_000;

    private static final int SERVER_TIMEOUT_MILLIS = 5_000;

    /** How long to wait for a response. A healthy node answers within its own, shorter deadline. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMillis(SERVER_TIMEOUT_MILLIS + SLACK_MILLIS);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /** Long enough for a node to restart. */
    private static final Duration POLL_GIVE_UP = Duration.ofSeconds(30);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    /** Longer, because the first TLS handshake of a program takes seconds on a busy machine. */
    private static final Duration TLS_CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** The clients to close in {@link #endAll}. */
    private static final Queue<WeakReference<HttpClient>> CLIENTS = new ConcurrentLinkedQueue<>();

    /** How the client and the nodes authenticate each other. */
    public interface Authentication {
        /**
         * Returns the value of the {@code Authorization} header for the next request; empty for none.
         *
         * @param basic the header for the user name and password in the nodes' addresses; empty if they have none
         */
        String authorization(String basic);

        /** Whether {@link #authorization} now returns another value than this one, which a node has refused. */
        boolean isRenewed(String refused) throws InterruptedException;

        /** Returns the file with the CAs to trust; null means those that Java trusts. */
        @Nullable
        Path authorities();

        /** Returns the directory with the client's certificate, if it has one. */
        @Nullable
        Path certificate();
    }

    private final Supplier<List<String>> givenUrls;
    private final Authentication authentication;
    /** Shared with the clients that {@link #to} returns. */
    private final IdentifiedUrls identifiedUrls;

    private final AtomicLong turn = new AtomicLong();
    private final SilentNodes silentNodes = new SilentNodes(this::client);

    /** Whether a background thread has been started to initialize Jackson. */
    private volatile boolean isJsonWarmedUp;

    private Function<List<String>, String> advice = triedUrls -> "";
    private @Nullable HttpClient client;
    private @Nullable Nodes nodes;
    private Supplier<String> authorization = this::ownAuthorization;

    /**
     * Neither argument is read before the first use, so a command can create its client before its flags are parsed.
     */
    public RestClient(Supplier<List<String>> urls, Authentication authentication) {
        this(urls, authentication, new IdentifiedUrls());
    }

    private RestClient(Supplier<List<String>> urls, Authentication authentication, IdentifiedUrls identifiedUrls) {
        this.identifiedUrls = identifiedUrls;
        this.givenUrls = urls;
        this.authentication = authentication;
    }

    /** @param more returns what to append to the message that none of these URLs has answered */
    public RestClient withAdvice(Function<List<String>, String> more) {
        advice = more;
        return this;
    }

    /** Returns a client with the same credentials, for URLs that were given or that {@link RingMembers} has found. */
    public RestClient to(String... others) {
        RestClient client = new RestClient(() -> List.of(others), authentication, identifiedUrls);
        client.authorization = authorization;
        return client;
    }

    RestClient withoutCredentials(String url) {
        RestClient client = new RestClient(() -> List.of(url), authentication);
        client.authorization = () -> "";
        return client;
    }

    void identified(String url, NodeProbe identity) {
        if (!urls().contains(url)) {
            identifiedUrls.add(url, identity);
        }
    }

    /** Returns the addresses of the nodes, without user names and passwords. */
    public List<String> urls() {
        return nodes().urls();
    }

    private synchronized Nodes nodes() {
        if (nodes == null) {
            try {
                nodes = new Nodes(givenUrls.get(), this::client, this::authorization);
            } catch (IllegalArgumentException e) {
                throw new UnusableSettingException(
                        String.valueOf(e.getMessage()).replaceFirst("URL", "--url"));
            }
        }
        return nodes;
    }

    /**
     * Returns the value of the {@code Authorization} header; empty if the user named no access key.
     *
     * @throws UnusableSettingException if the key can't be read
     */
    public String authorization() {
        return authorization.get();
    }

    private String ownAuthorization() {
        return authentication.authorization(nodes().basicAuthorization());
    }

    /** Returns the file with the CAs to trust; null means those that Java trusts. */
    public @Nullable Path authorities() {
        return authentication.authorities();
    }

    /**
     * Returns the certificate to show to nodes; null if the user named none.
     *
     * @throws dev.gramme.tls.BadCertificateException if it can't be used
     */
    public @Nullable Credentials certificate() {
        Path certificate = authentication.certificate();
        return certificate == null ? null : Credentials.of(CertificateFiles.read(certificate));
    }

    /**
     * A node's response.
     *
     * @param maybeDoneBefore whether another node, asked earlier without a response, may already have carried out the
     *     request
     */
    public record Answer(HttpResponse<byte[]> response, boolean maybeDoneBefore) {}

    /**
     * Sends a request, and does not tell whether an earlier node may have carried it out. See {@link #send(String,
     * long, Duration, UnaryOperator)}.
     */
    public HttpResponse<byte[]> send(String path, Duration timeoutPerNode, UnaryOperator<HttpRequest.Builder> request) {
        return send(path, 0, timeoutPerNode, request).response();
    }

    /**
     * Asks one node after another until one answers. If that one refuses credentials that have been renewed meanwhile,
     * as during a long poll, it starts over once.
     *
     * @param path the path and query, percent-encoded
     * @param startIndex chooses the node to ask first, to spread the load
     * @param timeoutPerNode how long to wait for each node
     * @throws RequestFailedException if no node answered; the message names each node and its error
     * @throws UnusableSettingException if all nodes show certificates that are not to be trusted
     */
    public Answer send(
            String path, long startIndex, Duration timeoutPerNode, UnaryOperator<HttpRequest.Builder> request) {
        return send(path, startIndex, timeoutPerNode, request, () -> false);
    }

    /**
     * The same for a write that need not wait for a frozen node, although that node may still carry it out later.
     *
     * @param abandons is asked when the request waits at such a node
     */
    public Answer send(
            String path,
            long startIndex,
            Duration timeoutPerNode,
            UnaryOperator<HttpRequest.Builder> request,
            BooleanSupplier abandons) {
        Answer first = sendInTurn(path, startIndex, timeoutPerNode, request, abandons);
        if (first.response().statusCode() != 401 || !isRenewed(first.response().request())) {
            return first;
        }
        try {
            Answer second = sendInTurn(path, startIndex, timeoutPerNode, request, abandons);
            return new Answer(second.response(), first.maybeDoneBefore() || second.maybeDoneBefore());
        } catch (RequestFailedException e) {
            throw first.maybeDoneBefore() ? new RequestFailedException(String.valueOf(e.getMessage()), true) : e;
        }
    }

    private boolean isRenewed(HttpRequest refused) {
        try {
            return authentication.isRenewed(
                    refused.headers().firstValue("Authorization").orElse(""));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Answer sendInTurn(
            String path,
            long startIndex,
            Duration timeoutPerNode,
            UnaryOperator<HttpRequest.Builder> request,
            BooleanSupplier abandons) {
        StringBuilder tried = new StringBuilder();
        boolean maybeDone = false;
        int untrusted = 0;
        List<String> order = silentNodes.last(nodes().order(startIndex));
        for (int i = 0; i < order.size(); i++) {
            String url = order.get(i);
            Optional<String> rejection = identifiedUrls.rejection(url, () -> NodeProbe.of(withoutCredentials(url)));
            if (rejection.isPresent()) {
                tried.append("\n  ").append(url).append(": ").append(rejection.get());
                continue;
            }
            try {
                HttpResponse<byte[]> response =
                        ask(url, order.subList(i + 1, order.size()), path, timeoutPerNode, request, abandons);
                if (i + 1 == order.size() || !ProblemText.asksForAnotherNode(response)) {
                    return new Answer(response, maybeDone);
                }
                tried.append("\n  ").append(url).append(": ").append(ProblemText.describe(response));
            } catch (IOException e) {
                identifiedUrls.failed(url);
                untrusted += ClientTls.isUntrusted(e) ? 1 : 0;
                maybeDone |= Nodes.mayHaveArrived(e);
                tried.append("\n  ").append(url).append(": ").append(ProblemText.describe(url, e));
            } catch (IllegalArgumentException e) {
                throw new RequestFailedException("can't send the request: " + e.getMessage(), maybeDone);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RequestFailedException("interrupted", true);
            }
        }
        if (untrusted == order.size()) {
            throw new UnusableSettingException("no node can be trusted:" + tried);
        }
        throw new RequestFailedException(
                "no node answered:" + tried
                        + "\nCheck that a node is running there, or name another one with --url http://HOST:PORT"
                        + advice.apply(order),
                maybeDone);
    }

    private HttpResponse<byte[]> ask(
            String url,
            List<String> next,
            String path,
            Duration timeout,
            UnaryOperator<HttpRequest.Builder> request,
            BooleanSupplier abandons)
            throws IOException, InterruptedException {
        AtomicBoolean isRead = new AtomicBoolean();
        UnaryOperator<HttpRequest.Builder> noted = builder -> {
            HttpRequest.Builder built = request.apply(builder);
            isRead.set(built.build().method().equals("GET"));
            return built;
        };
        HttpResponse.BodyHandler<byte[]> body =
                head -> new WatchedBody<>(HttpResponse.BodySubscribers.ofByteArray(), timeout, 1);
        return silentNodes.watch(
                url,
                next,
                () -> nodes().ask(url, path, timeout, noted, body),
                () -> isRead.get() || abandons.getAsBoolean());
    }

    /** Finds the frozen nodes now, for a command whose writes would wait for them until they time out. */
    public void avoidFrozenNodes() {
        if (urls().size() > 1) {
            silentNodes.survey(urls());
        }
    }

    /**
     * Repeats a request until it succeeds or is refused permanently. The nodes take turns.
     *
     * @throws RequestFailedException if {@code retries} gives up
     */
    public HttpResponse<byte[]> sendIdempotent(
            String path, Duration timeoutPerNode, Retries retries, UnaryOperator<HttpRequest.Builder> request) {
        return retries.run(() -> {
            HttpResponse<byte[]> response =
                    send(path, turn.getAndIncrement(), timeoutPerNode, request).response();
            if (ErrorStatusException.mayPass(response.statusCode())) {
                throw new ErrorStatusException(response);
            }
            return response;
        });
    }

    /** Waits a moment, and then gets the progress of some work. A short outage causes only a warning. */
    public <T> T poll(String path, Class<T> type) throws InterruptedException {
        Thread.sleep(POLL_INTERVAL);
        return Retries.within(POLL_GIVE_UP).withWarning().run(() -> get(path, type));
    }

    /**
     * Returns the nodes' addresses.
     *
     * @throws UnusableSettingException if one of them is not an HTTP address
     */
    public List<URI> addresses() {
        return urls().stream().map(URI::create).toList();
    }

    /**
     * Sends a GET and reads the JSON in the response.
     *
     * @throws RequestFailedException with the server's message if it refused the request
     */
    public <T> T get(String path, Class<T> type) {
        return answer(path, type, r -> r.header("Accept", "application/json"));
    }

    /** As {@link #get}, for the properties of a bucket. */
    public Bucket bucket(String name) {
        return get(RestPaths.bucketPath(name), Bucket.class);
    }

    /** As {@link #get}, for a POST with a JSON body. */
    public <T> T post(String path, Record body, Class<T> type) {
        return answer(path, type, withBody("POST", body));
    }

    /** As {@link #get}, for a PATCH with a JSON body. */
    public <T> T patch(String path, Record body, Class<T> type) {
        return answer(path, type, withBody("PATCH", body));
    }

    /** As {@link #get}, for a POST without a body. */
    public <T> T post(String path, Class<T> type) {
        return answer(path, type, r -> r.POST(HttpRequest.BodyPublishers.noBody()));
    }

    /** As {@link #get}, for a PUT with a JSON body. */
    public <T> T put(String path, Record body, Class<T> type) {
        return answer(path, type, withBody("PUT", body));
    }

    /** As {@link #get}, for a DELETE. */
    public <T> T delete(String path, Class<T> type) {
        return answer(path, type, HttpRequest.Builder::DELETE);
    }

    private static UnaryOperator<HttpRequest.Builder> withBody(String method, Record body) {
        return request -> request.header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofByteArray(Json.write(body)));
    }

    private <T> T answer(String path, Class<T> type, UnaryOperator<HttpRequest.Builder> request) {
        if (!isJsonWarmedUp) {
            isJsonWarmedUp = true;
            // Jackson's start takes about as long as the first request, so the two run in parallel.
            Thread.ofPlatform().daemon().start(() -> Json.prepareToRead(type));
        }
        HttpResponse<byte[]> response = send(path, DEFAULT_TIMEOUT, request);
        if (response.statusCode() / 100 != 2) {
            throw new ErrorStatusException(response);
        }
        return read(response.body(), type);
    }

    /** Whether a read reached none of the key's owners, so that even a 404 proves nothing. */
    public static boolean isUnconfirmed(HttpResponse<?> answer) {
        return answer.headers().firstValue("Gramme-Unconfirmed").isPresent();
    }

    public static <T> T read(byte[] body, Class<T> type) {
        try {
            return Json.read(body, type);
        } catch (IOException e) {
            throw unexpected(e);
        }
    }

    public static JsonNode parse(byte[] body) {
        try {
            return Json.tree(body);
        } catch (IOException e) {
            throw unexpected(e);
        }
    }

    private static RequestFailedException unexpected(IOException e) {
        String reason = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        return new RequestFailedException(
                "the response is not what a Gramme node sends; check that --url is the address of one: " + reason,
                true);
    }

    private synchronized HttpClient client() {
        if (client == null) {
            boolean tls = urls().stream().anyMatch(url -> url.startsWith("https:"));
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(tls ? TLS_CONNECT_TIMEOUT : CONNECT_TIMEOUT);
            if (!tls) {
                builder.sslContext(ClientTls.unused());
            } else if (authorities() != null || authentication.certificate() != null) {
                builder.sslContext(ClientTls.context(authorities(), certificate()));
            }
            client = builder.build();
            CLIENTS.removeIf(each -> each.refersTo(null));
            CLIENTS.add(new WeakReference<>(client));
        }
        return client;
    }

    synchronized void disconnect() {
        if (client != null) {
            client.shutdownNow();
            client = null;
        }
    }

    /** Ends all connections, before the program exits. Otherwise the JVM waits 0.3 s for the threads behind them. */
    public static void endAll() {
        for (WeakReference<HttpClient> each : CLIENTS) {
            HttpClient open = each.get();
            if (open != null) {
                open.shutdownNow();
            }
        }
    }

    /** No node gave a usable response. The message is shown to the user. */
    public static class RequestFailedException extends RuntimeException {
        private final boolean maybeDone;

        public RequestFailedException(String message, boolean maybeDone) {
            super(message);
            this.maybeDone = maybeDone;
        }

        /**
         * Whether a node may have carried out the request anyway: it received the request, but its response was lost.
         */
        public boolean maybeDone() {
            return maybeDone;
        }
    }
}
