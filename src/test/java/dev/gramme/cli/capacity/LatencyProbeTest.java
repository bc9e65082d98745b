package dev.gramme.cli.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LatencyProbeTest {
    @Test
    void a_refused_request_counts_a_second_more() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        CountDownLatch enough = new CountDownLatch(4);
        try (FakeNode node = new FakeNode()) {
            node.answering(request -> {
                enough.countDown();
                return asked.getAndIncrement() == 0 ? Reply.of(503, "") : Reply.of(204, "");
            });
            try (LatencyProbe clients =
                    new LatencyProbe(new ConnectionFlags().newClient().to(node.url()), 100)) {
                enough.await();
                assertThat(clients.p99Micros()).isGreaterThan(1_000_000);
            }
        }
    }
}
