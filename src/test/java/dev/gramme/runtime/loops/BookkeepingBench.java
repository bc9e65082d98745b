package dev.gramme.runtime.loops;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.traffic.LoopTraffic;
import dev.gramme.runtime.traffic.NodeTraffic;
import dev.gramme.runtime.traffic.RequestTrace;
import dev.gramme.testing.Allocations;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures the CPU time that counting a get and its waits takes, without the get itself. To be run by hand. */
final class BookkeepingBench {
    private static final int GETS = 300_000;
    private static final int ROUNDS = 6;

    private final MiniCluster cluster = new MiniCluster(3, 3);
    private final NodeId self = cluster.ids.getFirst();
    private final NodeTraffic node =
            new NodeTraffic(self, () -> Catalogue.EMPTY, Duration.ofSeconds(1), new SimpleMeterRegistry(), 0);
    private final LoopTraffic traffic = node.addLoop();
    private final WaitObserver observer;
    private final DataEvent reply = new DataEvent.Received(self, new Message.Progress(1));
    private final GetOutcome found;
    private final List<DataEvent.Get> gets = IntStream.range(0, 2_000)
            .mapToObj(i ->
                    new DataEvent.Get(i, new GetCommand(Key.of("bench", "customer-" + i), RequestOptions.DEFAULT)))
            .toList();

    private BookkeepingBench() {
        cluster.put(self, Key.of("bench", "k"), CausalContext.EMPTY, "value");
        found = cluster.get(self, Key.of("bench", "k"));
        // No tick may look overdue on the real clock.
        cluster.pause(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + TimeUnit.HOURS.toMillis(1));
        cluster.pass(DataPlane.TICK_MILLIS);
        observer = new WaitObserver(cluster.planes.get(self), Map.of(1L, outcome -> {}), 0);
    }

    public static void main(String[] args) {
        Vertx vertx = Vertx.vertx();
        ((ContextInternal) vertx.getOrCreateContext()).duplicate().dispatch(new BookkeepingBench()::run);
        vertx.close();
    }

    private void run() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        for (int round = 0; round < ROUNDS; round++) {
            long before = threads.getCurrentThreadCpuTime();
            long bytes = Allocations.bytesOf(() -> {
                for (int i = 0; i < GETS; i++) {
                    get(gets.get(i % gets.size()));
                }
            });
            System.out.printf(
                    "%d ns and %d bytes per get%n", (threads.getCurrentThreadCpuTime() - before) / GETS, bytes / GETS);
        }
    }

    /** Reads the clock three times, which is how much more often a node does for this. */
    private void get(DataEvent.Get get) {
        long asked = System.nanoTime();
        RequestTrace.begin(asked);
        RequestTrace trace = RequestTrace.of(Vertx.currentContext());
        TracedRequest<GetOutcome> request = new TracedRequest<>(trace, get, outcome -> {}, node, traffic, asked);
        long begun = System.nanoTime();
        request.waited(Wait.QUEUE, begun);
        observer.eventBegins(get, asked, begun);
        long replied = System.nanoTime();
        observer.eventBegins(reply, replied, replied + 1);
        observer.answered(request, found);
        request.accept(found);
        trace.end("get", 200, null, replied + 1);
    }
}
