package dev.gramme.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.network.NetworkConditions;
import dev.gramme.sim.scenario.Scenario;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class TransferProgressTest {
    private static final String SMALL = "two sites + SMALL_PAGES";
    private static final int PAGES = 20;
    private static final int TIMEOUT = 5;
    private static final long SILENCE_SECONDS = TransferProgress.MAX_SILENCE_NANOS / Timeline.SECOND;

    @Test
    void each_new_page_from_another_site_adds_a_round_trip() {
        assertThat(roundTripsUntilTimeout(SMALL, /* isNear= */ false, page -> List.of("k" + page)))
                .isEqualTo(TIMEOUT + PAGES);
    }

    @Test
    void simultaneous_pages_count_once() {
        assertThat(roundTripsUntilTimeout(SMALL, /* isNear= */ false, page -> List.of("a" + page, "b" + page)))
                .isEqualTo(TIMEOUT + PAGES);
    }

    @Test
    void a_transfer_that_keeps_starting_again_gains_no_time() {
        assertThat(roundTripsUntilTimeout(SMALL, /* isNear= */ false, page -> List.of("k" + page % 2)))
                .isEqualTo(TIMEOUT + 2);
    }

    @Test
    void pages_within_a_site_or_of_the_usual_size_add_nothing() {
        assertThat(roundTripsUntilTimeout(SMALL, /* isNear= */ true, page -> List.of("k" + page)))
                .isEqualTo(TIMEOUT);
        assertThat(roundTripsUntilTimeout("two sites", /* isNear= */ false, page -> List.of("k" + page)))
                .isEqualTo(TIMEOUT);
    }

    @Test
    void at_high_latency_each_piece_of_a_file_adds_a_round_trip() {
        assertThat(roundTripsUntilTimeoutOfFile(request -> Math.min(request, PAGES)))
                .isEqualTo(TIMEOUT + PAGES + TransferProgress.FILE_ATTEMPTS);
    }

    @Test
    void a_file_that_keeps_starting_again_gains_time_only_for_its_first_attempts() {
        assertThat(roundTripsUntilTimeoutOfFile(request -> request % PAGES))
                .isEqualTo(TIMEOUT + PAGES * TransferProgress.FILE_ATTEMPTS);
    }

    private static int roundTripsUntilTimeoutOfFile(IntUnaryOperator pieceOfRequest) {
        SimCluster cluster = new SimCluster(Scenario.named("nodes join"), 1, Tampering.NONE, new Trace(null));
        NetworkConditions slow = new NetworkConditions(0, 0, 0, 0, false, 1, 0, /* highLatency= */ true);
        cluster.network().conditions(slow);
        NodeId receiver = cluster.nodes().getFirst().id();
        NodeId source = cluster.nodes().getLast().id();
        BooleanSupplier hasTime = cluster.transferProgress().timeout(TIMEOUT * slow.addedRoundTripNanos());
        int roundTrips = 0;
        for (; hasTime.getAsBoolean(); roundTrips++) {
            Bytes position = Bytes.utf8("p" + pieceOfRequest.applyAsInt(roundTrips));
            Message request = new FileRequest(roundTrips, 0, 1, /* transferId= */ 1, position, 1024, 0);
            cluster.transferProgress().sent(receiver, source, request);
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + slow.addedRoundTripNanos());
        }
        return roundTrips;
    }

    @Test
    void a_hint_for_another_site_adds_one_round_trip_and_other_writes_add_none() {
        SimCluster cluster = new SimCluster(Scenario.named(SMALL), 1, Tampering.NONE, new Trace(null));
        SimNode holder = cluster.nodes().getFirst();
        NodeId owner = cluster.nodes().stream()
                .map(SimNode::id)
                .filter(node -> !cluster.sites().areTogether(holder.id(), node))
                .findFirst()
                .orElseThrow();
        Key hinted = Key.of("carts", "hinted");
        Mutation hint = new Mutation.SetHint(cluster.partitionOf(hinted), hinted, owner, VersionSet.EMPTY);
        holder.disk().append(List.of(hint), () -> {}, () -> {});
        long roundTripNanos = cluster.sites().roundTripMillis() * Timeline.MILLI;
        BooleanSupplier hasTime = cluster.transferProgress().timeout(TIMEOUT * roundTripNanos);

        int roundTrips = 0;
        for (; hasTime.getAsBoolean(); roundTrips++) {
            for (Key key : List.of(hinted, Key.of("carts", "k" + roundTrips))) {
                Message put =
                        new Message.ReplicaPut(roundTrips, key, VersionSet.EMPTY, /* hintFor= */ null, PurgeFence.NONE);
                cluster.transferProgress().sent(holder.id(), owner, put);
            }
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + roundTripNanos);
        }

        assertThat(roundTrips).isEqualTo(TIMEOUT + 1);
    }

    private static int roundTripsUntilTimeout(String scenario, boolean isNear, IntFunction<List<String>> keys) {
        SimCluster cluster = new SimCluster(Scenario.named(scenario), 1, Tampering.NONE, new Trace(null));
        List<NodeId> nodes = cluster.nodes().stream().map(SimNode::id).toList();
        NodeId receiver = nodes.getFirst();
        NodeId source = nodes.stream()
                .skip(1)
                .filter(node -> cluster.sites().areTogether(receiver, node) == isNear)
                .findFirst()
                .orElseThrow();
        long roundTripNanos = cluster.sites().roundTripMillis() * Timeline.MILLI;
        BooleanSupplier hasTime = cluster.transferProgress().timeout(TIMEOUT * roundTripNanos);
        int roundTrips = 0;
        for (; hasTime.getAsBoolean(); roundTrips++) {
            for (String key : roundTrips < PAGES ? keys.apply(roundTrips) : List.<String>of()) {
                Message pull = new Message.PullKeys(
                        roundTrips, 0, new Proposal.Id(1, receiver, 0), List.of(Key.of("carts", key)));
                cluster.transferProgress().sent(receiver, source, pull);
            }
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + roundTripNanos);
        }
        return roundTrips;
    }

    @Test
    void under_load_a_slow_transfer_has_time_until_it_stops_advancing() {
        assertThat(secondsUntilTimeout(second -> Math.min(second, 100) / 20)).isEqualTo(100 + SILENCE_SECONDS);
    }

    @Test
    void under_load_a_transfer_that_keeps_starting_again_gains_no_time() {
        assertThat(secondsUntilTimeout(second -> second % 3)).isEqualTo(2 + SILENCE_SECONDS);
    }

    @Test
    void under_load_an_endless_transfer_times_out() {
        assertThat(secondsUntilTimeout(second -> second)).isEqualTo(TransferProgress.MAX_WAIT_NANOS / Timeline.SECOND);
    }

    private static long secondsUntilTimeout(IntUnaryOperator pageAtSecond) {
        SimCluster cluster = new SimCluster(Scenario.named("nodes join"), 1, Tampering.NONE, new Trace(null));
        Timeline timeline = cluster.timeline();
        NodeId receiver = cluster.nodes().getFirst().id();
        NodeId source = cluster.nodes().getLast().id();
        BooleanSupplier hasTime = cluster.transferProgress().timeoutUnderLoad(Timeline.SECOND);
        int second = 0;
        for (; hasTime.getAsBoolean(); second++) {
            List<Key> keys = List.of(Key.of("carts", "k" + pageAtSecond.applyAsInt(second)));
            Message pull = new Message.PullKeys(second, 0, new Proposal.Id(1, receiver, 0), keys);
            cluster.transferProgress().sent(receiver, source, pull);
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
        }
        return second;
    }
}
