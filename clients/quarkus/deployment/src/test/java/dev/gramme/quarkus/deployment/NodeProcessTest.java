package dev.gramme.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeProcessTest {
    private static final Duration SOON = Duration.ofMinutes(5);

    @Test
    void a_node_that_refuses_to_start_is_reported_with_its_own_message() {
        NodeProcess node = new NodeProcess("gramme", 0, List.of("--partitions=0"), SOON);

        assertThatThrownBy(node::start).hasMessageContainingAll("ended before it was ready", "gramme: --partitions");
    }

    @Test
    void a_missing_program_is_reported_with_its_property() {
        NodeProcess node = new NodeProcess("target/missing", 0, List.of(), SOON);

        assertThatThrownBy(node::start).hasMessageContainingAll("target/missing", "quarkus.gramme.devservices.program");
    }
}
