package dev.gramme.protocol.coordinator.get;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of a key's three owners, one is stale, one has the value, and one is down. Its fallback is asked. */
class OwnersFirstTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Liveness SUSPECT = new Liveness(Liveness.State.SUSPECT, true);
    private static final int IN_FLIGHT_PER_PEER = 4;

    private final MiniCluster five = new MiniCluster(
            5, 5, 3, PlaneSettings.builder().requests(4_096, IN_FLIGHT_PER_PEER).build());
    private final NodeId stale = five.owners(KEY).get(0);
    private final NodeId holder = five.owners(KEY).get(1);
    private final NodeId fallback = five.ring.walk(five.ring.partitionOf(KEY)).get(3);
    private final List<MiniCluster.Flight> held = new ArrayList<>();

    @BeforeEach
    void write() {
        five.send(holder, five.command(KEY, CausalContext.EMPTY, "v"));
        five.disks.get(stale).owned.remove(KEY);
        five.start(stale);
        five.down(five.owners(KEY).get(2));
    }

    private long get() {
        return five.send(fallback, new GetCommand(KEY, RequestOptions.DEFAULT));
    }

    private void delayHolder() {
        five.lost = five.lost.or(flight -> flight.from().equals(holder) && held.add(flight));
    }

    private void releaseHolder() {
        five.lost = flight -> false;
        held.forEach(flight -> five.deliver(flight.from(), flight.to(), flight.message()));
    }

    private void assertRead(long get, boolean isConfirmed, String... values) {
        assertThat(five.gets.get(get)).isInstanceOfSatisfying(GetOutcome.Read.class, read -> {
            assertThat(MiniCluster.texts(read.visible())).containsExactly(values);
            assertThat(read.isConfirmed()).isEqualTo(isConfirmed);
        });
    }

    @Test
    void the_fallback_does_not_take_the_place_of_a_slow_owner() {
        delayHolder();
        long get = get();
        five.sleep(300);
        releaseHolder();
        assertRead(get, true, "v");
    }

    @Test
    void the_fallback_counts_after_400_ms() {
        delayHolder();
        long get = get();
        five.sleep(410);
        assertRead(get, true);
    }

    @Test
    void an_overloaded_owner_is_asked_when_it_has_room() {
        delayHolder();
        IntStream.range(0, IN_FLIGHT_PER_PEER).forEach(i -> get());
        long get = get();
        assertThat(held).hasSize(IN_FLIGHT_PER_PEER);
        releaseHolder();
        five.sleep(30);
        assertRead(get, true, "v");
    }

    @Test
    void a_suspect_is_not_awaited_if_another_owner_has_answered() {
        delayHolder();
        five.publish(holder, SUSPECT);
        assertRead(get(), true);
    }

    @Test
    void a_suspect_is_asked_if_no_other_owner_can_answer() {
        five.down(stale);
        five.publish(holder, SUSPECT);
        assertRead(get(), true, "v");
    }

    @Test
    void what_only_fallbacks_have_is_unconfirmed() {
        five.owners(KEY).forEach(five::down);
        assertRead(get(), false);
        five.send(fallback, five.command(KEY, CausalContext.EMPTY, "hint"));
        assertRead(get(), false, "hint");
    }

    @Test
    void a_read_before_a_write_waits_for_only_half_of_the_time() {
        five.down(stale);
        delayHolder();
        long alone = get();
        long beforeWrite = five.send(fallback, GetCommand.before(five.command(KEY, CausalContext.EMPTY, "w")));
        five.sleep(RequestOptions.DEFAULT_TIMEOUT_MILLIS / 2 + 10);
        releaseHolder();
        assertRead(beforeWrite, false);
        assertRead(alone, true, "v");
    }

    @Test
    void an_owner_is_asked_as_soon_as_a_fallback_may_answer_in_its_place() {
        five.heal();
        five.disks.get(stale).losses.markIncomplete(five.ring.partitionOf(KEY));
        five.disks.get(five.owners(KEY).get(2)).owned.remove(KEY);
        five.start(five.owners(KEY).get(2));

        for (NodeId asked : five.ids) {
            assertRead(five.send(asked, new GetCommand(KEY, RequestOptions.DEFAULT)), true, "v");
            five.disks.get(stale).owned.remove(KEY);
            five.disks.get(five.owners(KEY).get(2)).owned.remove(KEY);
        }
    }

    @Test
    void a_tombstone_that_only_fallbacks_have_does_not_show_that_the_owners_have_no_value() {
        five.owners(KEY).forEach(five::down);
        five.send(fallback, new PutCommand(KEY, CausalContext.EMPTY, 0, Content.delete(), RequestOptions.DEFAULT));

        GetOutcome.Read read = five.get(fallback, KEY);

        assertThat(read.versions().siblings()).hasSize(1);
        assertThat(read.isUnconfirmedMiss()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void incomplete_owners_confirm_a_miss_only_as_a_majority(boolean isMajority) {
        five.heal();
        five.down(holder);
        NodeId third = five.owners(KEY).get(2);
        five.disks.get(third).owned.remove(KEY);
        five.start(third);
        for (NodeId owner : List.of(stale, third)) {
            five.disks.get(owner).losses.markIncomplete(five.ring.partitionOf(KEY));
        }
        if (!isMajority) {
            five.down(third);
        }

        assertThat(five.get(fallback, KEY).isUnconfirmedMiss()).isEqualTo(!isMajority);
    }
}
