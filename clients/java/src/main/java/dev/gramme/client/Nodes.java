package dev.gramme.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLHandshakeException;

/**
 * The nodes that a client may ask, and the order in which to ask them. Thread-safe. The command line uses this class
 * too; applications do not need it.
 */
public final class Nodes {
    private static final long SHUNNED_NANOS = 5_000_000_000L;
    private static final String USER = "(?<=//)[^/]*@";

    private final List<String> urls = new ArrayList<>();
    private final Supplier<HttpClient> http;
    private final Supplier<String> authorization;
    private final Map<String, Long> silentSinceNanos = new ConcurrentHashMap<>();
    private final int near;
    private String basicAuthorization = "";

    /**
     * Takes the addresses of the nodes, and ignores blank ones.
     *
     * @param authorization gives that header for each request; empty for {@link #basicAuthorization()}
     * @throws IllegalArgumentException if there is no address, or one that is not of HTTP
     */
    public Nodes(List<String> given, Supplier<HttpClient> http, Supplier<String> authorization) {
        this(given, List.of(), http, authorization);
    }

    /** Also takes the addresses of nodes in other sites. */
    Nodes(List<String> given, List<String> remote, Supplier<HttpClient> http, Supplier<String> authorization) {
        this.http = http;
        this.authorization = authorization;
        given.stream().map(String::strip).filter(url -> !url.isEmpty()).forEach(this::add);
        if (urls.isEmpty()) {
            throw invalid("");
        }
        near = urls.size();
        remote.stream().map(String::strip).filter(url -> !url.isEmpty()).forEach(this::add);
    }

    private void add(String url) {
        URI uri;
        try {
            uri = URI.create(url);
        } catch (IllegalArgumentException mayShowPassword) {
            throw invalid(url);
        }
        if (!("http".equals(uri.getScheme()) || "https".equals(uri.getScheme())) || uri.getHost() == null) {
            throw invalid(url);
        }
        if (uri.getUserInfo() != null && basicAuthorization.isEmpty()) {
            byte[] user = uri.getUserInfo().getBytes(StandardCharsets.UTF_8);
            basicAuthorization = "Basic " + Base64.getEncoder().encodeToString(user);
        }
        urls.add(url.replaceFirst(USER, "").replaceFirst("/+$", ""));
    }

    private static IllegalArgumentException invalid(String url) {
        return new IllegalArgumentException("invalid URL '" + url.replaceFirst(USER, "") + "'. Use http://HOST:PORT");
    }

    /** Returns the addresses without user names and passwords, so that messages may show them. */
    public List<String> urls() {
        return Collections.unmodifiableList(urls);
    }

    /** Returns the {@code Authorization} header for the first password in an address; empty if there is none. */
    public String basicAuthorization() {
        return basicAuthorization;
    }

    /**
     * Returns the nodes round robin from {@code turn}, those of other sites after the near ones. Those that were silent
     * in the last five seconds come last.
     */
    public List<String> order(long turn) {
        long now = System.nanoTime();
        List<String> order = new ArrayList<>();
        List<String> far = new ArrayList<>();
        List<String> shunned = new ArrayList<>();
        for (int i = 0; i < urls.size(); i++) {
            String url = urls.get(i);
            Long silentSince = silentSinceNanos.get(url);
            (silentSince != null && now - silentSince < SHUNNED_NANOS ? shunned : i < near ? order : far).add(url);
        }
        for (List<String> part : List.of(order, far, shunned)) {
            Collections.rotate(part, (int) -(turn % Math.max(1, part.size())));
        }
        order.addAll(far);
        order.addAll(shunned);
        return order;
    }

    String authorization() {
        return authorization.get();
    }

    /** Sends a request to one node. {@code path} includes the query, and is percent-encoded. */
    public HttpResponse<byte[]> ask(
            String url,
            String path,
            Duration timeout,
            UnaryOperator<HttpRequest.Builder> request,
            HttpResponse.BodyHandler<byte[]> body)
            throws IOException, InterruptedException {
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri(url, path)).timeout(timeout);
        String credentials = authorization.get();
        if (!credentials.isEmpty() || !basicAuthorization.isEmpty()) {
            builder.header("Authorization", credentials.isEmpty() ? basicAuthorization : credentials);
        }
        // Only this request finds out whether a silent node is back. Other threads keep away until then.
        silentSinceNanos.replace(url, System.nanoTime());
        try {
            HttpResponse<byte[]> response =
                    http.get().send(request.apply(builder).build(), body);
            silentSinceNanos.remove(url);
            return response;
        } catch (IOException e) {
            silentSinceNanos.put(url, System.nanoTime());
            throw e;
        }
    }

    /** Links in a response that came through a proxy already begin with the proxy's own path. */
    static URI uri(String url, String path) {
        int prefix = url.indexOf('/', "https://".length());
        boolean isLink = prefix >= 0 && path.startsWith(url.substring(prefix) + '/');
        return URI.create((isLink ? url.substring(0, prefix) : url) + path);
    }

    /** Whether a request that ended with this exception may have reached its node. */
    public static boolean mayHaveArrived(Exception e) {
        return !(e instanceof ConnectException
                || e instanceof HttpConnectTimeoutException
                || e instanceof SSLHandshakeException);
    }
}
