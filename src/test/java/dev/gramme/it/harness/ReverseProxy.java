package dev.gramme.it.harness;

import dev.gramme.testing.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.URI;
import java.nio.file.Path;

/** Serves a node with TLS below a path of its own, as an ingress does. It forwards the header Host, and adds none. */
public final class ReverseProxy implements AutoCloseable {
    private static final String PREFIX = "/stores/gramme";

    private final Vertx vertx = Vertx.vertx();
    private final int port = FreePorts.next();
    private final URI target;
    private final HttpClient client;
    private volatile boolean reachesNode = true;

    /** @param tls the node's directory of certificates, which the proxy uses too */
    public ReverseProxy(TestNode node, Path tls) {
        target = URI.create("https://" + node.http());
        client = vertx.createHttpClient(new HttpClientOptions()
                .setSsl(true)
                .setMaxPoolSize(32)
                .setTrustOptions(new PemTrustOptions().addCertPath(tls + "/ca.crt")));
        PemKeyCertOptions certificate =
                new PemKeyCertOptions().setCertPath(tls + "/tls.crt").setKeyPath(tls + "/tls.key");
        vertx.createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(certificate))
                .requestHandler(this::forward)
                .listen(port, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    /** Returns the address of the node's root, with a final slash. */
    public String url() {
        return "https://127.0.0.1:" + port + PREFIX + "/";
    }

    /** While it does not, the proxy answers 502 by itself. */
    public void setReachesNode(boolean reaches) {
        reachesNode = reaches;
    }

    private void forward(HttpServerRequest request) {
        if (!request.uri().startsWith(PREFIX + "/")) {
            request.response().setStatusCode(404).end();
            return;
        }
        if (!reachesNode) {
            badGateway(request);
            return;
        }
        String path = request.uri().substring(PREFIX.length());
        request.body()
                .compose(body -> client.request(request.method(), target.getPort(), target.getHost(), path)
                        .compose(forwarded -> {
                            forwarded.headers().setAll(request.headers());
                            return body.length() == 0 ? forwarded.send() : forwarded.send(body);
                        }))
                .onSuccess(answer -> {
                    request.response().setStatusCode(answer.statusCode());
                    request.response().headers().setAll(answer.headers());
                    answer.pipeTo(request.response());
                })
                .onFailure(_ -> badGateway(request));
    }

    private static void badGateway(HttpServerRequest request) {
        request.response()
                .setStatusCode(502)
                .putHeader("Content-Type", "text/html")
                .end("<h1>Bad Gateway</h1>");
    }

    @Override
    public void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
