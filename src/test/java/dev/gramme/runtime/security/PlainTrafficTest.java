package dev.gramme.runtime.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.transport.HostAndPort;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A node without TLS says so, unless it is reached from its own machine alone. */
class PlainTrafficTest {
    private static final NodeCertificates NONE = new NodeCertificates(new NodeConfig(setting -> Optional.empty()));

    private static Optional<String> warning(String... addresses) {
        return new PlainTraffic(
                        List.of(addresses).stream().map(HostAndPort::parse).toList(), NONE)
                .warning();
    }

    @Test
    void a_node_that_other_machines_reach_without_tls_warns() {
        assertThat(warning("127.0.0.1:8080", "n1.example:7800"))
                .hasValueSatisfying(text -> assertThat(text).contains("--tls", "gramme tls init"));
        assertThat(warning("10.0.0.1:8080", "127.0.0.1:7800")).isPresent();
    }

    @Test
    void a_node_on_loopback_does_not_warn() {
        assertThat(warning("127.0.0.1:8080", "[::1]:7800")).isEmpty();
        assertThat(warning("localhost:8080", "127.0.0.2:7800")).isEmpty();
    }
}
