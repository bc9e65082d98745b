package dev.gramme.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each script leaves acknowledged writes where only one condition of an eviction protects them. It runs twice: strict
 * reads must miss no write, and must miss some once a mutant breaks the condition. In random runs, hints and repairs
 * tend to hide such a breach.
 */
@Tag("slow")
class EvictedWritesTest {
    private static final long SEED = 1;
    private static final NodeId READER = new NodeId("n1");
    private static final NodeId PARTNER = new NodeId("n3");
    private static final NodeId ABSENT = new NodeId("n4");

    @Test
    void the_member_hands_off_its_data() {
        check(new EvictionMutants.SkipsHandoff(), run -> {
            run.cutOff();
            run.write(owners -> owners.contains(ABSENT), RequestOptions.STRICT.withW(1));
            run.cluster.node(ABSENT).disk().dropAllHints();
            run.evict();
            run.await(run::isEvicted);
            run.recover();
        });
    }

    @Test
    void the_member_delivers_its_hints() {
        check(new EvictionMutants.DiscardsHints(), run -> {
            run.cutOff();
            run.write(owners -> !owners.contains(ABSENT), RequestOptions.DEFAULT.withW(1));
            run.evict();
            run.await(run::isEvicted);
            run.recover();
        });
    }

    @Test
    void the_member_rejoins_only_when_it_is_empty() {
        check(new EvictionMutants.RejoinsBeforeHandoff(), run -> {
            run.cutOff();
            run.write(owners -> owners.contains(ABSENT), RequestOptions.STRICT.withW(1));
            // With these weights, the member does not get all its partitions back.
            run.evict(Operator.weight(READER, 400), Operator.weight(PARTNER, 400));
            run.await(run::isEvicted);
            run.lost = (to, message) -> message instanceof Message.ReplicaPut;
            run.reconnect();
            run.pass(15);
            run.read(3);
            run.recover();
        });
    }

    @Test
    void a_new_owner_merges_all_remaining_replicas() {
        check(new EvictionMutants.CopiesOneSource(), run -> {
            run.writeWithPartnerAndCutOff();
            run.evict();
            run.await(run::isEvicted);
            run.cluster.node(PARTNER).crash();
            assertThat(run.read(2)).isEqualTo(run.keys.size());
        });
    }

    @Test
    void a_new_owner_waits_for_an_incomplete_source() {
        check(new EvictionMutants.AcceptsIncompleteSource(), run -> {
            run.writeWithPartnerAndCutOff();
            SimNode partner = run.cluster.node(PARTNER);
            run.keys.stream()
                    .map(run.cluster::partitionOf)
                    .distinct()
                    .forEach(partition -> partner.disk().quarantine(partition));
            run.lost = (to, message) -> false;
            run.evict();
            // Longer than a forced removal waits for an incomplete source.
            run.pass(90);
            run.read(2);
            run.recover();
        });
    }

    private static void check(Tampering mutant, Consumer<Run> script) {
        assertThat(new Run(Tampering.NONE).play(script)).as("missed writes").isEmpty();
        assertThat(new Run(mutant).play(script))
                .as("writes that the mutant misses")
                .isNotEmpty();
    }

    private static final class Run implements Tampering {
        private final Tampering mutant;
        private final SimCluster cluster;
        private final NetworkPartition split = new NetworkPartition(new TreeSet<>(List.of(ABSENT)), false);
        private final List<Key> missed = new ArrayList<>();
        private List<Key> keys = List.of();
        private BiPredicate<NodeId, Message> lost = (to, message) -> false;

        Run(Tampering mutant) {
            this.mutant = mutant;
            this.cluster = SimCluster.forEvictions(new Randomness(SEED), this);
        }

        List<Key> play(Consumer<Run> script) {
            cluster.nodes().forEach(SimNode::start);
            pass(3);
            await(cluster::isFullyReplicated);
            script.accept(this);
            return missed;
        }

        void write(Predicate<List<NodeId>> byOwners, RequestOptions options) {
            keys = IntStream.range(0, 32)
                    .mapToObj(i -> Key.of("b", "k" + i))
                    .filter(key -> byOwners.test(cluster.rings().settled().owners(cluster.partitionOf(key))))
                    .toList();
            List<PutOutcome> outcomes = new ArrayList<>();
            for (Key key : keys) {
                Content value = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(key.name());
                at(ABSENT).put(new PutCommand(key, CausalContext.EMPTY, 0, value, options), outcomes::add);
            }
            await(() -> outcomes.size() == keys.size());
            assertThat(outcomes).isNotEmpty().hasOnlyElementsOfType(PutOutcome.Written.class);
        }

        void writeWithPartnerAndCutOff() {
            lost = (to, message) -> message instanceof RepairRequest
                    || (message instanceof Message.ReplicaPut put && (!to.equals(PARTNER) || put.hintFor() != null));
            write(owners -> owners.containsAll(List.of(ABSENT, PARTNER)), RequestOptions.STRICT.withW(2));
            cutOff();
        }

        void cutOff() {
            cluster.network().split(split);
            pass(8);
        }

        void evict(ClusterCommand.Stage... further) {
            ask(Operator.stage(StagedChange.Kind.EVICT, ABSENT));
            List.of(further).forEach(this::ask);
            at(READER)
                    .administer(
                            new ClusterCommand.Plan(),
                            planned ->
                                    ask(new ClusterCommand.Commit(planned.plan().id())));
            await(() -> ABSENT.equals(at(READER).topology().evicted()));
        }

        private void ask(ClusterCommand command) {
            at(READER)
                    .administer(
                            command, outcome -> assertThat(outcome.refusal()).isEmpty());
        }

        boolean isEvicted() {
            return cluster.nodes().stream()
                    .allMatch(node -> node.id().equals(ABSENT)
                            || node.process().topology().settled().isEvicted(ABSENT));
        }

        void reconnect() {
            cluster.network().reconnect(split);
        }

        /** Ends all faults, and reads from all owners when the member is back in the ring. */
        void recover() {
            lost = (to, message) -> false;
            reconnect();
            await(() -> cluster.isFullyReplicated()
                    && cluster.nodes().stream()
                            .allMatch(node -> node.process().topology().evicted() == null));
            assertThat(read(3)).isEqualTo(keys.size());
        }

        /** Returns how many reads succeeded. A read that fails misses nothing. */
        long read(int r) {
            List<GetOutcome> outcomes = new ArrayList<>();
            for (Key key : keys) {
                at(READER).get(new GetCommand(key, RequestOptions.STRICT.withR(r)), outcome -> {
                    outcomes.add(outcome);
                    if (outcome instanceof GetOutcome.Read read
                            && read.versions().isEmpty()) {
                        missed.add(key);
                    }
                });
            }
            await(() -> outcomes.size() == keys.size());
            return outcomes.stream().filter(GetOutcome.Read.class::isInstance).count();
        }

        private NodeProcess at(NodeId node) {
            return cluster.node(node).process();
        }

        void await(BooleanSupplier condition) {
            for (int second = 0; !condition.getAsBoolean(); second++) {
                assertThat(second).as("simulated seconds of waiting").isLessThan(90);
                pass(1);
            }
        }

        void pass(int seconds) {
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
        }

        @Override
        public void started(SimNode node) {
            mutant.started(node);
        }

        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, Message message) && lost.test(self, message)
                    ? new DataEvent.Tick()
                    : mutant.event(self, event);
        }

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return mutant.effects(self, cause, effects);
        }
    }
}
