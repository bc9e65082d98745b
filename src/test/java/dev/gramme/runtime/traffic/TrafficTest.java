package dev.gramme.runtime.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.cluster.Top;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.OrderedNumbers;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.DataEvent;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrafficTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final long MILLI = 1_000_000;

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final NodeTraffic node = new NodeTraffic(SELF, () -> Catalogue.EMPTY, Duration.ofMillis(100), meters, 0);
    private final LoopTraffic loop = node.addLoop();
    private long nowNanos;

    private void read(String bucket, String name) {
        Key key = Key.of(bucket, name);
        loop.count(
                Target.of(key),
                new DataEvent.Get(1, new GetCommand(key, RequestOptions.DEFAULT)),
                GetOutcome.NO_MEMORY);
    }

    private void store(String name, int siblings, int bytesEach) {
        VersionSet state = VersionSet.EMPTY;
        for (int actor = 1; actor <= siblings; actor++) {
            state = state.put(
                    CausalContext.EMPTY,
                    new Version(new Dot(actor, 1), 1, Content.value(Bytes.of(new byte[bytesEach]), "")));
        }
        loop.stored(List.of(new Mutation.SetState(0, Key.of("b", name), state)));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += 1_000 * MILLI;
            node.collect(nowNanos);
        }
    }

    private Map<String, Double> readsByLabel() {
        return meters.get("gramme.bucket.operations").tag("kind", "read").counters().stream()
                .collect(Collectors.toMap(counter -> counter.getId().getTag("bucket"), Counter::count));
    }

    @Test
    void keys_with_one_percent_of_the_traffic_are_found_among_very_many() {
        for (int i = 0; i < 100_000; i++) {
            read("b", i % 10 == 9 ? "hot" + i % 100 : "cold" + i);
        }
        pass(1);

        Top top = node.report();
        assertThat(top.readsPerSecond()).isEqualTo(100_000);
        assertThat(top.hotKeys().subList(0, 10)).allSatisfy(key -> {
            assertThat(key.name().key()).startsWith("hot");
            assertThat(key.readsPerSecond()).isBetween(600.0, 1_000.0);
        });
        pass(Top.WINDOW_SECONDS);
        assertThat(node.report().hotKeys()).isEmpty();
    }

    @Test
    void a_key_loses_its_rank_when_it_is_resolved_or_no_longer_used() {
        store("large", 1, 5_000);
        store("conflict", 30, 100);
        IntStream.range(0, 1_000).forEach(i -> store("small" + i, 1, i));
        assertThat(node.report().largeKeys())
                .extracting(Top.LargeKey::bytes)
                .startsWith(5_000L, 3_000L, 999L)
                .hasSize(Ranking.PLACES);
        assertThat(node.report().siblings())
                .extracting(Top.KeyWithSiblings::siblings)
                .containsExactly(30);

        store("conflict", 1, 100);
        assertThat(node.report().siblings()).isEmpty();
        pass(Ranking.KEPT_SECONDS + 1);
        assertThat(node.report().largeKeys()).isEmpty();
    }

    @Test
    void many_buckets_share_few_labels_and_a_busy_newcomer_gets_one() {
        IntStream.range(0, 5_000).forEach(i -> read("b" + i, "k"));
        pass(1);
        assertThat(readsByLabel().values().stream().reduce(Double::sum)).contains(5_000.0);

        for (int second = 0; second < BucketMetrics.REVIEW_SECONDS; second++) {
            read("busy", "k");
            pass(1);
        }
        assertThat(readsByLabel()).hasSize(BucketMetrics.MAX_LABELS + 1).containsKeys("busy", BucketMetrics.OTHERS);
    }

    @Test
    void the_cluster_adds_up_rates_but_not_sizes_and_names_silent_members() {
        read("b", "k");
        store("k", 1, 10);
        pass(1);
        Optional<Top> part = Optional.of(node.report());

        Top top = ClusterTop.merge(
                new TreeMap<>(Map.of(SELF, part, new NodeId("n2"), part, new NodeId("n3"), Optional.empty())));

        assertThat(top.hotKeys()).extracting(Top.HotKey::readsPerSecond).containsExactly(2.0);
        assertThat(top.buckets()).extracting(Top.BusyBucket::readsPerSecond).containsExactly(2.0);
        assertThat(top.largeKeys()).extracting(Top.LargeKey::bytes).containsExactly(10L);
        assertThat(top.silentNodes()).containsExactly("n3");
    }

    private RequestTrace trace() {
        RequestTrace trace = new RequestTrace(0);
        trace.uses(Target.of(Key.of("b", "k")), node, 0);
        return trace;
    }

    @Test
    void concurrent_waits_add_up_to_the_duration_of_the_request() {
        RequestTrace trace = trace();
        trace.waited(Wait.DISK, 0, 30 * MILLI);
        trace.waited(Wait.LOCK, 0, 190 * MILLI);
        trace.end("batch", 200, null, 200 * MILLI);

        assertThat(node.report().slowRequests().getFirst().waits())
                .extracting(wait -> wait.kind() + " " + wait.millis())
                .containsExactly("lock 160.0", "disk 30.0", "other 10.0");
        assertThat(meters.get("gramme.slow.requests")
                        .tag("wait", "lock")
                        .counter()
                        .count())
                .isOne();
    }

    @Test
    void the_slow_log_keeps_only_the_latest_slow_requests_for_keys() {
        for (int millis = 100; millis < 200; millis++) {
            trace().end("get", 200, null, millis * MILLI);
        }
        trace().end("quick", 200, null, 99 * MILLI);
        new RequestTrace(0).end("changes", 200, null, 30_000 * MILLI);

        assertThat(node.report().slowRequests())
                .hasSize(SlowLog.ENTRIES)
                .allMatch(slow -> slow.operation().equals("get") && slow.millis() >= 150);
        assertThat(node.slowLog().report(SELF, Catalogue.EMPTY, System.currentTimeMillis() + SlowLog.KEPT_MILLIS))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "7", "-12.5", "1E+125", "-1E-130"})
    void numeric_sort_keys_are_decoded_and_other_bytes_are_not(BigDecimal number) {
        assertThat(OrderedNumbers.numberOf(OrderedNumbers.of(number))).isEqualByComparingTo(number);
        assertThat(OrderedNumbers.numberOf(Bytes.utf8("text " + number + "."))).isNull();
    }
}
