package dev.gramme.quarkus.deployment;

import io.quarkus.deployment.builditem.Startable;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/** A node in a container. It does without {@code --dev}, which listens only on loopback in images before 0.8. */
final class NodeContainer extends GenericContainer<NodeContainer> implements Startable {
    private static final int HTTP_PORT = 8080;

    NodeContainer(String image, int port, List<String> arguments) {
        super(DockerImageName.parse(image));
        withEnv(Map.of(
                "GRAMME_NODE_ID", "dev", "GRAMME_REPLICAS", "1", "GRAMME_PARTITIONS", "8", "GRAMME_DYNAMODB", "true"));
        withEnv("GRAMME_CAP_QUORUMS", "true");
        withCommand(Stream.concat(Stream.of("server"), arguments.stream()).toArray(String[]::new));
        withExposedPorts(HTTP_PORT);
        setPortBindings(List.of(binding(port)));
        waitingFor(Wait.forHttp("/q/health/ready").forPort(HTTP_PORT));
    }

    /** The node needs no access key, and Docker would publish it on all interfaces. */
    static String binding(int port) {
        return "127.0.0.1:" + (port == 0 ? "" : port) + ":" + HTTP_PORT;
    }

    @Override
    public String getConnectionInfo() {
        return "http://" + getHost() + ":" + getMappedPort(HTTP_PORT);
    }

    @Override
    public void close() {
        stop();
    }
}
