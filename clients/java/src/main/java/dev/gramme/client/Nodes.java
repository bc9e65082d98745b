package dev.gramme.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * The URLs that a client was given, and the order in which to ask them. Thread-safe. The command line uses this class
 * too; applications do not need it.
 */
public final class Nodes {
    /** How long a node that did not answer is asked last. */
    private static final long SHUNNED_NANOS = 5_000_000_000L;

    /** How a port with TLS ends a plain request. It resets the connection if it has not read the whole body. */
    private static final Pattern HUNG_UP = Pattern.compile(
            ResponseParser.NO_RESPONSE + "|header parser received no bytes|Connection reset|Broken pipe");

    private static final String USER = "(?<=//)[^/]*@";
    /** A comma, unless it is part of a password. */
    private static final String SEPARATOR = ",(?![^/]*@)";

    private final List<String> urls = new ArrayList<>();
    private final Supplier<HttpClient> http;
    private final Supplier<String> authorization;
    private final Map<String, Long> silentSinceNanos = new ConcurrentHashMap<>();
    private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextInt(1 << 16));
    /** The number of nodes in the client's own site. They come first in {@link #urls}. */
    private final int nearCount;

    private String basicAuthorization = "";

    /**
     * Takes the addresses of the nodes, also several in one string with commas, and ignores blank ones.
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
        given.forEach(this::addAll);
        if (urls.isEmpty()) {
            throw invalid("");
        }
        nearCount = urls.size();
        remote.forEach(this::addAll);
    }

    private void addAll(String list) {
        Stream.of(list.split(SEPARATOR))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .forEach(this::add);
    }

    private void add(String url) {
        URI uri;
        try {
            uri = URI.create(url);
        } catch (IllegalArgumentException mayShowPassword) {
            throw invalid(url);
        }
        boolean isHttp = "http".equalsIgnoreCase(uri.getScheme()) || "https".equalsIgnoreCase(uri.getScheme());
        if (!isHttp
                || uri.getHost() == null
                || uri.getPort() > 0xFFFF
                || uri.getQuery() != null
                || uri.getFragment() != null) {
            throw invalid(url);
        }
        if (uri.getUserInfo() != null && basicAuthorization.isEmpty()) {
            byte[] user = uri.getUserInfo().getBytes(StandardCharsets.UTF_8);
            basicAuthorization = "Basic " + Base64.getEncoder().encodeToString(user);
        }
        String afterScheme =
                url.substring(uri.getScheme().length()).replaceFirst(USER, "").replaceFirst("/+$", "");
        urls.add(uri.getScheme().toLowerCase(Locale.ROOT) + afterScheme);
    }

    private static IllegalArgumentException invalid(String url) {
        // A password with a slash or another reserved character may be the very reason.
        String shown = url.replaceFirst("^(\\w+://)?.*@", "$1");
        String advice = "Use http://HOST:PORT";
        if (shown.matches("\\w+://[^/]*_.*")) {
            advice =
                    "Java allows no underscore in a host name. Use the IP address, or give the host an alias without one";
        } else if (shown.matches("\\w+://(\\p{XDigit}*:){2}.*")) {
            advice = "Put an IPv6 address in brackets, as in http://[::1]:8080";
        } else if (!shown.equals(url)) {
            advice += ", and percent-encode special characters in the password";
        }
        return new IllegalArgumentException("invalid URL '" + shown + "'. " + advice);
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
            if (isShunned(url, now)) {
                shunned.add(url);
            } else if (i < nearCount) {
                order.add(url);
            } else {
                far.add(url);
            }
        }
        for (List<String> part : List.of(order, far, shunned)) {
            Collections.rotate(part, (int) -(turn % Math.max(1, part.size())));
        }
        order.addAll(far);
        order.addAll(shunned);
        return order;
    }

    boolean isShunned(String url, long nowNanos) {
        Long silentSince = silentSinceNanos.get(url);
        return silentSince != null && nowNanos - silentSince < SHUNNED_NANOS;
    }

    boolean isRemote(String url) {
        return urls.size() > nearCount && urls.indexOf(url) >= nearCount;
    }

    Nodes withoutCredentials() {
        return new Nodes(urls, http, () -> "");
    }

    List<String> nextOrder() {
        return order(turn.getAndIncrement());
    }

    /** Only this request finds out whether a silent node is back. Others keep away until then. */
    void asking(String url) {
        if (silentSinceNanos.containsKey(url)) {
            silentSinceNanos.replace(url, System.nanoTime());
        }
    }

    void ended(String url, boolean hasAnswered) {
        if (hasAnswered) {
            silentSinceNanos.remove(url);
        } else {
            // Discovered nodes come and go.
            silentSinceNanos.keySet().removeIf(other -> !urls.contains(other) && !isShunned(other, System.nanoTime()));
            silentSinceNanos.put(url, System.nanoTime());
        }
    }

    /** Sends a command's request to one node. {@code path} includes the query, and is percent-encoded. */
    public HttpResponse<byte[]> ask(
            String url,
            String path,
            Duration timeout,
            UnaryOperator<HttpRequest.Builder> request,
            HttpResponse.BodyHandler<byte[]> body)
            throws IOException, InterruptedException {
        asking(url);
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri(url, path)).timeout(timeout);
        if (!basicAuthorization.isEmpty()) {
            builder.setHeader("Authorization", basicAuthorization);
        }
        String credentials = authorization.get();
        if (!credentials.isEmpty()) {
            builder.setHeader("Authorization", credentials);
        }
        try {
            HttpResponse<byte[]> response =
                    http.get().send(request.apply(builder).build(), body);
            ended(url, true);
            return response;
        } catch (IOException e) {
            ended(url, false);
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

    /** Says why a node has not answered. Java's exceptions for that often have no message. */
    public static String describe(String url, Throwable failure) {
        if (url.isEmpty()) {
            return failure.toString();
        }
        if (failure instanceof Dialer.ProxyUnreachableException) {
            return String.valueOf(failure.getMessage());
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
                return "the host name " + URI.create(url).getHost() + " is unknown";
            }
        }
        if (failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException) {
            return "can't connect";
        }
        if (failure instanceof SSLException) {
            return failure + ". Check that the node uses TLS, and that the client has its CA";
        }
        if (url.startsWith("http:") && HUNG_UP.matcher(failure.toString()).find()) {
            return ResponseParser.NO_RESPONSE + ". If the node uses TLS, write https://";
        }
        return failure instanceof TimeoutException ? "no complete response in time" : failure.toString();
    }
}
