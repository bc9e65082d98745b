package dev.gramme.runtime.follow;

import dev.gramme.protocol.controlplane.follow.WantedSize;
import dev.gramme.tls.BadCertificateException;
import dev.gramme.tls.ClientTls;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Asks Kubernetes how many pods a StatefulSet should have, so that a node started with {@code --follow} can grow or
 * shrink the ring to match. It reads the {@code scale} subresource with the pod's service account. A deleted
 * StatefulSet has the size 0. Not thread-safe.
 */
final class StatefulSetScale implements SizeSource {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final URI apiServer;
    private final Path account;
    private final String name;
    private @Nullable HttpClient client;

    /** @param account the directory with the files token, namespace and ca.crt */
    StatefulSetScale(URI apiServer, Path account, String name) {
        this.apiServer = apiServer;
        this.account = account;
        this.name = name;
    }

    @Override
    public WantedSize read() throws InterruptedException {
        try {
            HttpRequest request = request();
            // A request's own timeout would not cover the body of the response.
            HttpResponse<String> response = client().sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return sizeIn(response.statusCode(), response.body());
        } catch (IOException | BadCertificateException e) {
            return WantedSize.unreadable(
                    "the pod's service account can't be used (" + e + "). Set automountServiceAccountToken to true");
        } catch (ExecutionException | TimeoutException e) {
            // The next client reads the CA again, which may have been replaced.
            Objects.requireNonNull(client).shutdownNow();
            client = null;
            return WantedSize.unreadable("the API server at " + apiServer + " does not answer ("
                    + Objects.requireNonNullElse(e.getCause(), e)
                    + "). Check that network policies let the pod reach it");
        }
    }

    /** Reads the token each time, because Kubernetes rotates it. */
    private HttpRequest request() throws IOException {
        String namespace = Files.readString(account.resolve("namespace")).strip();
        String token = Files.readString(account.resolve("token")).strip();
        return HttpRequest.newBuilder(
                        apiServer.resolve("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name + "/scale"))
                .header("Authorization", "Bearer " + token)
                .header("Accept", "application/json")
                .build();
    }

    private HttpClient client() {
        if (client == null) {
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(ClientTls.context(account.resolve("ca.crt"), null))
                    .build();
        }
        return client;
    }

    WantedSize sizeIn(int status, String body) {
        String answer = "the API server answers " + status;
        if (status == 401 || status == 403) {
            return WantedSize.denied(
                    answer + ". Give the pod's service account a Role that may get statefulsets/scale of " + name);
        }
        try {
            JsonObject json = new JsonObject(body);
            if (status == 200
                    && "Scale".equals(json.getValue("kind"))
                    && json.getValue("spec") instanceof JsonObject spec
                    // Kubernetes omits a zero.
                    && spec.getValue("replicas", 0) instanceof Integer replicas) {
                return WantedSize.of(replicas);
            }
            // A 404 that does not name the StatefulSet comes from a proxy, or from a server that is starting.
            boolean isGone = status == 404
                    && json.getValue("details") instanceof JsonObject details
                    && name.equals(details.getValue("name"));
            return isGone ? WantedSize.of(0) : WantedSize.unreadable(answer + " without a size");
        } catch (DecodeException e) {
            return WantedSize.unreadable(answer + " without valid JSON");
        }
    }

    @Override
    public String toString() {
        return STATEFUL_SET + name;
    }
}
