package dev.gramme.http.cost;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.http.RestApi;
import dev.gramme.http.dynamodb.Answer;
import dev.gramme.http.dynamodb.DynamoDbServer;
import dev.gramme.http.dynamodb.RawClient;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** A simulated cluster that serves both APIs on a loopback port. JSON may have single quotes and unquoted names. */
final class MeteredCluster implements AutoCloseable {
    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setMaxEventLoopExecuteTime(Long.MAX_VALUE));
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final CostMeter meter = new CostMeter();
    private final SimulatedNode node;
    private final String url;

    MeteredCluster(int nodes) {
        SimCluster cluster = SimCluster.forReadCosts(nodes, meter);
        cluster.nodes().forEach(SimNode::start);
        node = new SimulatedNode(cluster, vertx.getOrCreateContext());
        for (int i = 0; i < 100 && !cluster.isFullyReplicated(); i++) {
            node.pass(200);
        }
        NodeConfig config = new NodeConfig(
                setting -> NodeConfig.Given.of(setting.name().equals("dynamodb") ? "true" : null, "test"));
        Router router = Router.router(vertx);
        DynamoDbServer.addRoute(router, config, node);
        RestApi api = new RestApi(config, node, new SimpleMeterRegistry());
        api.addFilters(router);
        api.addRoutes(router);
        url = "http://127.0.0.1:"
                + vertx.createHttpServer()
                        .requestHandler(router)
                        .listen(0, "127.0.0.1")
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .actualPort();
    }

    int nodes() {
        return node.view().ring().memberIds().size();
    }

    /** Lets gossip, indexes and streams catch up. */
    void settle() {
        node.pass(3_000);
    }

    /**
     * Returns the least cost of up to ten attempts, and stops once that is within the limit. Background work may add to
     * an attempt, and on a busy host a page may end early.
     */
    Cost measure(Read read, Cost limit) {
        Cost least = null;
        JsonNode answer = null;
        for (int attempt = 0; attempt < 10 && (least == null || !least.isWithin(limit)); attempt++) {
            node.pass(100L * attempt);
            meter.take();
            answer = read.request().apply(this);
            node.pass(2);
            if (read.isAnsweredBy(answer)) {
                least = least == null ? meter.take() : least.min(meter.take());
            }
        }
        assertThat(least)
                .withFailMessage("%s has the wrong answer %s", read, answer)
                .isNotNull();
        return least;
    }

    JsonNode rest(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(1))
                .header("Content-Type", "application/json")
                .method(
                        method,
                        HttpRequest.BodyPublishers.ofString(
                                json.isEmpty() ? "" : Answer.parse(json).toString()))
                .build();
        HttpResponse<String> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isLessThan(300);
        return Answer.parse(response.body());
    }

    JsonNode dynamo(String operation, String json) {
        return new RawClient(http, url, "any", "any")
                .send(operation, json)
                .isOk()
                .at("");
    }

    @Override
    public void close() {
        http.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
