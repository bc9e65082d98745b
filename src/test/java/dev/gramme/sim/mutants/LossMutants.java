package dev.gramme.sim.mutants;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.IncompletePartitions;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.sim.SimCluster;
import dev.gramme.sim.SimNode;
import dev.gramme.sim.Tampering;
import dev.gramme.sim.engine.Timeline;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** Mutants that turn a loss which the cluster should survive, or report, into a worse one. */
final class LossMutants {
    private LossMutants() {}

    /** A node that has noticed a rollback takes its partitions for rebuilt at once. */
    static final class RebuildsNothingAfterRollback implements Tampering {
        private int partitions;

        @Override
        public void started(SimNode node) {
            partitions = node.cluster().partitions();
        }

        @Override
        public IncompletePartitions incompletePartitions(NodeId self, IncompletePartitions marks) {
            return new AntiEntropyMutants.DelegatingPartitions(marks) {
                @Override
                public void markAllIncomplete(long epoch) {
                    super.markAllIncomplete(epoch);
                    if (epoch == 0) {
                        IntStream.range(0, partitions)
                                .forEach(each -> markComplete(each, lossOf(each), Long.MAX_VALUE));
                    }
                }
            };
        }
    }

    /** All nodes forget the keys of a bucket, a while after one of them has started from a replaced disk. */
    static final class ForgetsKeysAfterLoss implements Tampering {
        private final String bucket;
        private final int delaySeconds;
        private boolean hasSeenLoss;

        ForgetsKeysAfterLoss(String bucket, int delaySeconds) {
            this.bucket = bucket;
            this.delaySeconds = delaySeconds;
        }

        @Override
        public void started(SimNode restarted) {
            SimCluster cluster = restarted.cluster();
            if (!hasSeenLoss && cluster.history().losses().hasLostData(restarted.id())) {
                hasSeenLoss = true;
                cluster.timeline()
                        .after(
                                delaySeconds * Timeline.SECOND,
                                () -> cluster.nodes()
                                        .forEach(node -> IntStream.range(0, cluster.partitions())
                                                .forEach(partition -> forget(node, partition))));
            }
        }

        private void forget(SimNode node, int partition) {
            List<KeyDigest> forgotten = node.disk().visible().partition(partition).entrySet().stream()
                    .filter(state -> state.getKey().bucket().equals(bucket))
                    .map(state -> new KeyDigest(state.getKey(), StateDigest.of(state.getValue())))
                    .toList();
            node.disk().append(List.of(new Mutation.Purge(partition, PurgeFence.NONE, forgotten)), () -> {}, () -> {});
        }
    }

    /** An owner confirms its own reads, even while its copy is incomplete. */
    static final class ConfirmsWhileRebuilding implements Tampering {
        private final Map<NodeId, SimNode> nodes = new HashMap<>();
        private final Map<NodeId, Set<Long>> reads = new HashMap<>();

        @Override
        public void started(SimNode node) {
            nodes.put(node.id(), node);
            reads.put(node.id(), new HashSet<>());
        }

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            Set<Long> own = Objects.requireNonNull(reads.get(self));
            if (cause instanceof DataEvent.Get(long request, GetCommand get) && isRebuilding(self, get.key())) {
                own.add(request);
            }
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Answer answer && own.remove(answer.request())
                            ? ReadMutants.ConfirmsEveryRead.changed(effect)
                            : effect)
                    .toList();
        }

        private boolean isRebuilding(NodeId self, Key key) {
            SimNode node = Objects.requireNonNull(nodes.get(self));
            int partition = node.cluster().partitionOf(key);
            return node.cluster().rings().settled().owns(self, partition)
                    && node.disk().incompletePartitions().isIncomplete(partition);
        }
    }

    /** A missing key of a lost partition gets a 404. */
    static final class DeniesLostKeys implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Answer(long request, GetOutcome.Failed failed)
                                    && failed.failure() == Failure.DATA_LOST
                            ? new DataEffect.Answer(request, new GetOutcome.Read(VersionSet.EMPTY, 0, null, 1))
                            : effect)
                    .toList();
        }
    }
}
