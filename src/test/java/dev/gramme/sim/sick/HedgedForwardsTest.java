package dev.gramme.sim.sick;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.Tampering;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One client writes a key as fast as it can, so that the key soon forgets a write, while its first owner is sick. */
@Tag("slow")
class HedgedForwardsTest {
    private static final Tampering TAKES_ENDED_OFFERS = new Tampering() {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, Message.CoordinatePut put)
                    ? new DataEvent.Received(
                            from,
                            new Message.CoordinatePut(put.id(), asFirst(put.command()), put.fence(), put.bootId()))
                    : event;
        }
    };

    private static final Tampering FORGETS_RESENT = new Tampering() {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, Message.CoordinatePut put)
                    ? new DataEvent.Received(
                            from,
                            new Message.CoordinatePut(
                                    put.id(), asFirst(put.command()), put.fence(), put.bootId(), put.offerEndMillis()))
                    : event;
        }
    };

    private static KeyCommand asFirst(KeyCommand command) {
        return command.withOptions(command.options().withDuplicate(RequestOptions.Duplicate.FIRST));
    }

    @ParameterizedTest
    @EnumSource
    void the_losing_duplicate_neither_acts_again_nor_undoes_a_later_write(ConflictPolicy policy) {
        for (Sickness sickness :
                List.of(Sickness.STUTTERING, Sickness.STARVED, Sickness.SLOW_LINK, Sickness.SLOW_REPLIES)) {
            assertThat(wrongReads(policy, sickness, Tampering.NONE))
                    .as("%s", sickness)
                    .isEmpty();
        }
    }

    @Test
    void a_node_that_takes_ended_offers_is_caught() {
        assertThat(wrongReads(ConflictPolicy.SIBLINGS, Sickness.STUTTERING, TAKES_ENDED_OFFERS))
                .isNotEmpty();
    }

    @Test
    void a_key_that_forgets_hedged_writes_as_soon_as_others_is_caught() {
        assertThat(wrongReads(ConflictPolicy.SIBLINGS, Sickness.SLOW_REPLIES, FORGETS_RESENT))
                .isNotEmpty();
    }

    private static List<String> wrongReads(ConflictPolicy policy, Sickness sickness, Tampering tampering) {
        LoadedCluster run = new LoadedCluster(Long.getLong("sick.seed", 1), 4, false, tampering);
        Key key = LoadedCluster.key(policy, 0);
        List<NodeId> owners = run.cluster.rings().settled().owners(run.cluster.partitionOf(key));
        NodeProcess entry = run.cluster.nodes().stream()
                .filter(node -> !owners.contains(node.id()))
                .findFirst()
                .orElseThrow()
                .process();
        boolean isCounter = policy == ConflictPolicy.MERGE || policy == ConflictPolicy.STRONG;
        List<String> wrong = new ArrayList<>();
        CausalContext seen = CausalContext.EMPTY;
        for (int n = 1; n <= 300; n++) {
            if (n == 20) {
                sickness.afflict(run.cluster.node(owners.getFirst()), run.cluster, 1_500);
            }
            String value = "{\"n\":" + n + "}";
            PutCommand write =
                    isCounter ? run.increment(key) : run.put(key, value).withSeen(seen);
            assertThat(run.<PutOutcome>await(then -> entry.put(write, then))).isInstanceOf(PutOutcome.Written.class);

            GetOutcome read = run.await(then -> entry.get(new GetCommand(key, RequestOptions.STRICT), then));
            VersionSet found = ((GetOutcome.Read) read).visible();
            List<String> values = found.values().stream()
                    .map(each -> each.content().value().text())
                    .toList();
            if (!values.equals(List.of(value))) {
                wrong.add(values + " after " + value);
            }
            seen = policy == ConflictPolicy.SIBLINGS ? found.context() : seen;
        }
        assertThat(run.count(MetricEvent.PUT_HEDGED)).isPositive();
        return wrong;
    }
}
