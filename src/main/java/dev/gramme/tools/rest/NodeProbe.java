package dev.gramme.tools.rest;

import dev.gramme.api.cluster.ClientRing;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Which process answers at a URL. See {@link ClientRing.Run}.
 *
 * @param bootId empty if no node has identified itself
 * @param failure why none has
 * @param isStranger whether a server has answered that is no node, or whose certificate is not trusted
 */
public record NodeProbe(String bootId, String cluster, String failure, boolean isStranger) {
    private static final String PATH = "/v1/ring/node";
    /** A request's own timeout does not cover the body of the response. */
    private static final Duration LIMIT = Duration.ofSeconds(15);

    /** Probes the URL of each client, all at once. */
    static List<NodeProbe> ofEach(List<RestClient> clients) {
        return ofEach(clients, LIMIT);
    }

    /** Probes these URLs at once, with the certificates of {@code client} but without its access key. */
    public static List<NodeProbe> withoutKey(RestClient client, List<String> urls, Duration limit) {
        return ofEach(urls.stream().map(client::withoutCredentials).toList(), limit);
    }

    private static List<NodeProbe> ofEach(List<RestClient> clients, Duration limit) {
        List<Callable<NodeProbe>> probes = clients.stream()
                .<Callable<NodeProbe>>map(client -> () -> ask(client))
                .toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(probes, limit.toMillis(), TimeUnit.MILLISECONDS).stream()
                    .map(probe -> probe.state() == Future.State.SUCCESS ? probe.resultNow() : failed("no response"))
                    .toList();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RestClient.RequestFailedException("interrupted", false);
        }
    }

    static NodeProbe of(RestClient client) {
        return ofEach(List.of(client)).getFirst();
    }

    private static NodeProbe ask(RestClient client) {
        try {
            return read(client.send(PATH, RestClient.DEFAULT_TIMEOUT, UnaryOperator.identity()));
        } catch (RestClient.RequestFailedException | UnusableSettingException e) {
            // Keeps the line with the cause, and drops the advice about --url.
            String cause = String.valueOf(e.getMessage()).replaceFirst("(?s).*?\n  \\S+: ([^\n]*).*", "$1");
            return new NodeProbe("", "", cause, e instanceof UnusableSettingException);
        } finally {
            client.disconnect();
        }
    }

    private static NodeProbe read(HttpResponse<byte[]> response) {
        int status = response.statusCode();
        // A gateway in front of the node may demand credentials, and a node that is starting answers 503.
        boolean mayBeNode = status == 401 || status == 403 || status >= 500;
        NodeProbe unidentified =
                new NodeProbe("", "", "the server there does not identify itself, status " + status, !mayBeNode);
        try {
            var node = RestClient.parse(response.body());
            String bootId = node.path("run").asText();
            return bootId.isEmpty()
                    ? unidentified
                    : new NodeProbe(bootId, node.path("cluster").asText(), "", /* isStranger= */ false);
        } catch (RestClient.RequestFailedException notJson) {
            return unidentified;
        }
    }

    private static NodeProbe failed(String failure) {
        return new NodeProbe("", "", failure, /* isStranger= */ false);
    }

    /** Whether both found the same process, or nodes with the same cluster id, as after a restart. */
    boolean isOfSameCluster(NodeProbe other) {
        return !bootId.isEmpty() && (bootId.equals(other.bootId) || cluster.equals(other.cluster));
    }

    /** Says what was found in place of a member. */
    String mismatch() {
        return bootId.isEmpty() ? failure : "another node answers there, or one that the cluster has not admitted";
    }
}
