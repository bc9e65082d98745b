package dev.gramme.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code QuickstartIT} finds the processes of a real demo. */
class RunningDemosTest {
    private static final String ADVICE = "\nA demo is running. To use it: export GRAMME_URL=";

    private static String node(String cluster, int port, String flags) {
        return "java -jar quarkus-run.jar server --data /my demo/n1/data --node-id n1 --cluster " + cluster
                + " --http 127.0.0.1:" + port + " --bridge 127.0.0.1:7801 --replicas 3 " + flags;
    }

    private static String member(String cluster, int port) {
        return node(cluster, port, "--members n1=127.0.0.1:7801 --dynamodb");
    }

    @Test
    void each_demo_gets_a_line_with_the_nodes_that_were_not_tried() {
        Stream<String> processes = Stream.of(
                member("demo-0123abcd", 8083),
                member("demo-ffffffff", 9001),
                member("demo-0123abcd", 8081),
                member("demo-0123abcd", 8082));

        assertThat(RunningDemos.advice(List.of("http://127.0.0.1:8081"), processes))
                .isEqualTo(ADVICE + "http://127.0.0.1:8082,http://127.0.0.1:8083" + ADVICE + "http://127.0.0.1:9001");
    }

    @Test
    void other_nodes_are_no_demo() {
        Stream<String> processes = Stream.of(
                member("shop", 8081),
                node("demo-0123abcd", 8082, "--members n1=127.0.0.1:7801"),
                node("demo-0123abcd", 8083, "--seeds 127.0.0.1:7801 --dynamodb"));

        assertThat(RunningDemos.advice(List.of("http://localhost:8080"), processes))
                .isEmpty();
    }

    @Test
    void a_user_who_meant_another_machine_is_not_sent_to_a_demo() {
        assertThat(RunningDemos.advice(List.of("http://localhost.example:8080"), Stream.of(member("demo", 8081))))
                .isEmpty();
    }
}
