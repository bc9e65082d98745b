package dev.gramme.protocol.coordinator.list;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DotsOperationTest {
    private final MiniCluster nodes = new MiniCluster(2, 2, 1);
    private final NodeId self = nodes.ids.getFirst();
    private final NodeId other = nodes.ids.getLast();

    @Test
    void an_overloaded_node_refuses() {
        nodes.silentlyDown(other);
        ask();

        assertThat(nodes.lists.get(ask())).extracting("failure").isEqualTo(Failure.OVERLOADED);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void a_silent_member_is_asked_three_times(int losses, boolean isHeard) {
        List<Message> lost = new ArrayList<>();
        nodes.lost = flight ->
                flight.message() instanceof ListRequest.Dots && lost.size() < losses && lost.add(flight.message());
        long request = ask();
        nodes.sleep(2_000);

        ListOutcome.Dots dots = (ListOutcome.Dots) nodes.lists.get(request);
        assertThat(dots.isComplete()).isEqualTo(isHeard);
        CausalContext last = dots.last();
        assertThat(last.counterOf(nodes.disks.get(self).actor)).isPositive();
        assertThat(last.counterOf(nodes.disks.get(other).actor) > 0).isEqualTo(isHeard);
    }

    @Test
    void a_member_that_goes_down_is_not_waited_for() {
        nodes.silentlyDown(other);
        long request = ask();
        nodes.publish(other, Liveness.DOWN);

        assertThat(((ListOutcome.Dots) nodes.lists.get(request)).isComplete()).isFalse();
    }

    private long ask() {
        return nodes.send(self, new ListCommand.Dots(0));
    }
}
