package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.controlplane.admin.ClaimRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** New rings are computed on another thread, and only a few requests may wait for it. */
class ClaimWorkerTest {
    private static final RingMember ONE = new RingMember(new NodeId("n1"), "", 100);
    private static final RingMember TWO = new RingMember(new NodeId("n2"), "", 100);
    private static final ClaimRequest REQUEST =
            new ClaimRequest(Claim.first(16, 3, List.of(ONE)), 3, List.of(ONE, TWO));

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @Test
    void a_ring_is_computed_on_another_thread_and_too_many_requests_are_refused() throws InterruptedException {
        CountDownLatch go = new CountDownLatch(1);
        CompletableFuture<Ring> answer = new CompletableFuture<>();
        try (ClaimWorker worker = new ClaimWorker(failure::complete)) {
            assertThat(worker.compute(REQUEST, ring -> {
                        await(go);
                        answer.complete(ring);
                    }))
                    .isTrue();
            int taken = 0;
            while (worker.compute(REQUEST, ring -> {})) {
                taken++;
            }
            assertThat(taken).isBetween(15, 17);
            go.countDown();
            assertThat(answer.join()).isEqualTo(REQUEST.answer());
        }
    }

    @Test
    void an_exception_of_a_computation_is_reported() {
        ClaimRequest impossible = new ClaimRequest(REQUEST.before(), 3, List.of(ONE, ONE));
        try (ClaimWorker worker = new ClaimWorker(failure::complete)) {
            worker.compute(impossible, ring -> {});
            assertThat(failure.join()).isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static void await(CountDownLatch go) {
        try {
            go.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
