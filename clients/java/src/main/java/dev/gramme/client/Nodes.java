package dev.gramme.client;

import dev.gramme.client.routing.NodeList;
import dev.gramme.client.transport.NetworkErrors;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLHandshakeException;

/** The nodes that the command line asks. Applications do not need this class. Thread-safe. */
public final class Nodes {
    private final NodeList list;
    private final Supplier<HttpClient> http;
    private final Supplier<String> authorization;

    /**
     * Takes the addresses of the nodes, also several in one string with commas, and ignores blank ones.
     *
     * @param authorization gives that header for each request; empty for {@link #basicAuthorization()}
     * @throws IllegalArgumentException if there is no address, or one that is not of HTTP
     */
    public Nodes(List<String> given, Supplier<HttpClient> http, Supplier<String> authorization) {
        this.list = new NodeList(given, List.of());
        this.http = http;
        this.authorization = authorization;
    }

    /** Returns the addresses without user names and passwords, so that messages may show them. */
    public List<String> urls() {
        return list.urls();
    }

    /** Returns the {@code Authorization} header for the first password in an address; empty if there is none. */
    public String basicAuthorization() {
        return list.basicAuthorization();
    }

    /** Returns the nodes round robin from {@code turn}. Those that were silent in the last five seconds come last. */
    public List<String> order(long turn) {
        return list.order(turn);
    }

    /** Sends a command's request to one node. {@code path} includes the query, and is percent-encoded. */
    public HttpResponse<byte[]> ask(
            String url,
            String path,
            Duration timeout,
            UnaryOperator<HttpRequest.Builder> request,
            HttpResponse.BodyHandler<byte[]> body)
            throws IOException, InterruptedException {
        list.asking(url);
        HttpRequest.Builder builder = HttpRequest.newBuilder(uri(url, path)).timeout(timeout);
        if (!basicAuthorization().isEmpty()) {
            builder.setHeader("Authorization", basicAuthorization());
        }
        String credentials = authorization.get();
        if (!credentials.isEmpty()) {
            builder.setHeader("Authorization", credentials);
        }
        try {
            HttpResponse<byte[]> response =
                    http.get().send(request.apply(builder).build(), body);
            list.ended(url, true);
            return response;
        } catch (IOException e) {
            list.ended(url, false);
            throw e;
        }
    }

    /** Links in a response that came through a proxy already begin with the proxy's own path. */
    private static URI uri(String url, String path) {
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

    /** Says why a node has not answered. */
    public static String describe(String url, Throwable failure) {
        return NetworkErrors.describe(url, failure);
    }
}
