package dev.gramme.sim.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two of three owners miss some writes, answer the stream's reads without them, and then give up the keys. The reader's
 * copy must still end equal to the bucket. Each case depends on one rule, which its mutant removes.
 */
@Tag("slow")
class DepartingOwnersTest {
    private static final int SEEDS = Integer.getInteger("simulation.changes.seeds", 2);
    private static final String BUCKET = Bucket.streamed(ConflictPolicy.SIBLINGS);
    private static final ChangeStream STREAM = new ChangeStream(false, 1, 0);
    private static final NodeId STAYING = new NodeId("n3");
    private static final List<NodeId> DEPARTING = List.of(new NodeId("n1"), new NodeId("n2"));

    enum Case {
        /** The writes reach the new owners directly, before reads ask them. The hints are lost. */
        WRITTEN_DURING_THE_CHANGE,
        /** The new owners copy the writes from the owner that stays. The hints are lost. */
        COPIED_FROM_A_FURTHER_SOURCE,
        /** N falls to 1, and the owner that stays has the writes already. */
        HINTED_FOR_FORMER_OWNERS,
        /** The same, but the hints are lost. */
        MISSING_AT_THE_SOURCES
    }

    @ParameterizedTest
    @EnumSource
    void the_stream_reports_writes_that_the_departing_owners_never_got(Case each) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            assertThat(new Run(each, seed, /* isMutant= */ false).findings())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_checker_notices_the_removal_of_the_rule(Case each) {
        assertThat(new Run(each, 1, /* isMutant= */ true).findings())
                .anyMatch(finding -> finding.startsWith("the copy of"));
    }

    private static final class Run implements Tampering {
        private final Case kind;
        private final boolean isMutant;
        private final SimCluster cluster;
        private final StreamsShowEveryChange checker;
        private final Set<NodeId> silenced = new HashSet<>();
        private Position position;
        private boolean isLagging;
        private boolean mayTransfer;

        Run(Case kind, int seed, boolean isMutant) {
            this.kind = kind;
            this.isMutant = isMutant;
            this.cluster = SimCluster.ofThree(new Randomness(seed), this);
            this.checker = new StreamsShowEveryChange(cluster, ConflictPolicy.SIBLINGS, STREAM);
        }

        List<String> findings() {
            beginStream();
            isLagging = true;
            if (kind == Case.WRITTEN_DURING_THE_CHANGE) {
                changeRing();
                write();
            } else {
                write();
                changeRing();
            }
            readAt(DEPARTING.getFirst());
            mayTransfer = true;
            advance(20);
            assertThat(cluster.rings().settled().version()).isEqualTo(2);
            isLagging = false;
            advance(15);
            readAt(STAYING);
            return checker.await();
        }

        private void beginStream() {
            cluster.nodes().forEach(SimNode::start);
            advance(3);
            NodeProcess process = cluster.node(STAYING).process();
            process.post(new ControlEvent.SetBucket(
                    1,
                    BucketProperties.builder(BUCKET).quorums(1, 1).stream(STREAM)
                            .build()));
            // With a strong bucket, a new node copies from all old owners.
            process.post(new ControlEvent.SetBucket(
                    2,
                    BucketProperties.builder(Bucket.STRONG)
                            .policy(ConflictPolicy.STRONG)
                            .quorums(2, 2)
                            .build()));
            advance(5);
            long id = cluster.node(STAYING).buckets().get(BUCKET).stream().id();
            position = Position.first(new Shard(BUCKET, id, 0));
        }

        private void changeRing() {
            List<ClusterCommand.Stage> stages = new ArrayList<>();
            if (kind == Case.HINTED_FOR_FORMER_OWNERS || kind == Case.MISSING_AT_THE_SOURCES) {
                stages.add(ClusterCommand.Stage.replicas(1));
            } else {
                DEPARTING.forEach(
                        id -> cluster.pool().addLike(cluster.node(id).claim()).start());
                DEPARTING.forEach(id -> stages.add(Operator.stage(StagedChange.Kind.LEAVE, id)));
            }
            advance(3);
            NodeProcess process = cluster.node(STAYING).process();
            stages.forEach(stage -> process.administer(
                    stage, staged -> assertThat(staged.refusal()).isEmpty()));
            advance(1);
            process.administer(
                    new ClusterCommand.Plan(),
                    planned -> process.administer(
                            new ClusterCommand.Commit(planned.plan().id()), any -> {}));
            advance(3);
            assertThat(process.topology().target()).isNotNull();
        }

        private void write() {
            for (int i = 0; i < 24; i++) {
                Key key = Key.of(BUCKET, "k" + i);
                Content value = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(key.name());
                checker.sent(key);
                cluster.node(STAYING)
                        .process()
                        .put(
                                new PutCommand(key, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT.withW(1)),
                                any -> {});
            }
            advance(5);
        }

        private void readAt(NodeId node) {
            long askedNanos = cluster.timeline().nowNanos();
            cluster.node(node)
                    .process()
                    .streams()
                    .read(new ChangeStreams.Query(position, ChangeStreams.MAX_LIMIT, 0, true), outcome -> {
                        ChangesOutcome.Found found = (ChangesOutcome.Found) outcome;
                        found.events().forEach(event -> checker.received(event, askedNanos));
                        position = found.next();
                    });
            advance(3);
        }

        private void advance(int seconds) {
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
        }

        @Override
        public Event event(NodeId self, Event event) {
            return isLagging
                            && event instanceof DataEvent.Received(NodeId from, Message message)
                            && isLost(message, self)
                    ? new DataEvent.Tick()
                    : event;
        }

        private boolean isLost(Message message, NodeId to) {
            return switch (message) {
                case Message.ReplicaPut put ->
                    put.key().bucket().equals(BUCKET) && (DEPARTING.contains(to) || put.hintFor() != null);
                case Message.ReplicaGet get -> get.key().bucket().equals(BUCKET) && to.equals(STAYING);
                case Message.TransferRequest pull -> !mayTransfer;
                default -> message instanceof RepairRequest;
            };
        }

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> changed = new ArrayList<>();
            for (Effect effect : effects) {
                if (effect instanceof DataEffect.Persist(WriteId writeId, List<Mutation> logEntry)) {
                    boolean omitsNotices = isMutant && isCoveredByRule(cause, logEntry);
                    if (omitsNotices
                            && kind != Case.WRITTEN_DURING_THE_CHANGE
                            && logEntry.stream().anyMatch(Mutation.SetPendingUpdate.class::isInstance)) {
                        silenced.add(self);
                    }
                    changed.add(new DataEffect.Persist(
                            writeId,
                            logEntry.stream()
                                    .map(each -> stored(each, omitsNotices))
                                    .toList()));
                } else if (!(silenced.contains(self)
                        && effect instanceof DataEffect.Send send
                        && send.message() instanceof ShardMessage.Changed)) {
                    changed.add(effect);
                }
            }
            return changed;
        }

        private boolean isCoveredByRule(Event cause, List<Mutation> logEntry) {
            boolean isTransfer = cause instanceof DataEvent.Received(NodeId from, Message.StatesPage page);
            return switch (kind) {
                case WRITTEN_DURING_THE_CHANGE -> true;
                case COPIED_FROM_A_FURTHER_SOURCE, MISSING_AT_THE_SOURCES -> isTransfer;
                case HINTED_FOR_FORMER_OWNERS ->
                    isTransfer
                            || logEntry.stream()
                                    .anyMatch(each -> each instanceof Mutation.DropHint drop
                                            && drop.key().bucket().equals(BUCKET));
            };
        }

        /** Ordinary notices are still sent from memory if the disk omits them, but deferred ones are not. */
        private Mutation stored(Mutation mutation, boolean omitsNotices) {
            return switch (mutation) {
                case Mutation.SetHint hint
                when kind != Case.HINTED_FOR_FORMER_OWNERS -> new Mutation.Barrier(hint.partition());
                case Mutation.SetPendingUpdate notice when omitsNotices -> new Mutation.Barrier(notice.partition());
                default -> mutation;
            };
        }
    }
}
