package dev.gramme.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeContainerTest {
    @ParameterizedTest
    @CsvSource({"0,", "8081, 8081"})
    void the_port_is_published_on_loopback_only(int port, String published) {
        assertThat(PortBinding.parse(NodeContainer.binding(port)))
                .isEqualTo(new PortBinding(new Ports.Binding("127.0.0.1", published), ExposedPort.tcp(8080)));
    }
}
