package dev.gramme.sim.mutants;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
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

    /** A while after a disk was lost, the other owners of its partitions forget the keys of some buckets. */
    static class ForgetsKeysAfterLoss implements Tampering {
        private final Predicate<String> buckets;
        private final int delaySeconds;
        private boolean isWatching;

        ForgetsKeysAfterLoss(Predicate<String> buckets, int delaySeconds) {
            this.buckets = buckets;
            this.delaySeconds = delaySeconds;
        }

        @Override
        public void started(SimNode node) {
            if (!isWatching) {
                isWatching = true;
                awaitLoss(node.cluster());
            }
        }

        private void awaitLoss(SimCluster cluster) {
            cluster.nodes().stream()
                    .filter(node -> cluster.history().losses().hasLostData(node.id()))
                    .findFirst()
                    .ifPresentOrElse(
                            lost -> cluster.timeline().after(delaySeconds * Timeline.SECOND, () -> spreadLoss(lost)),
                            () -> cluster.timeline().after(Timeline.MILLI, () -> awaitLoss(cluster)));
        }

        private void spreadLoss(SimNode lost) {
            SimCluster cluster = lost.cluster();
            IntStream.range(0, cluster.partitions())
                    .filter(partition -> spreadsTo(partition, lost))
                    .forEach(partition -> cluster.nodes().forEach(node -> forget(node, partition)));
        }

        boolean spreadsTo(int partition, SimNode lost) {
            return lost.cluster().rings().settled().owns(lost.id(), partition);
        }

        boolean forgets(Key key, SimCluster cluster) {
            return buckets.test(key.bucket());
        }

        void forget(SimNode node, int partition) {
            List<KeyDigest> forgotten = node.disk().visible().partition(partition).entrySet().stream()
                    .filter(state -> forgets(state.getKey(), node.cluster()))
                    .map(state -> new KeyDigest(state.getKey(), StateDigest.of(state.getValue())))
                    .toList();
            node.disk().append(List.of(new Mutation.Purge(partition, PurgeFence.NONE, forgotten)), () -> {}, () -> {});
        }
    }

    /** When a disk is lost, another owner deletes what the items of its partitions hold at that moment. */
    static final class DeletesItemsAfterLoss extends ForgetsKeysAfterLoss {
        private final Set<Key> deleted = new HashSet<>();

        DeletesItemsAfterLoss() {
            super(Bucket.DOCUMENTS::equals, 0);
        }

        @Override
        void forget(SimNode node, int partition) {
            node.disk().visible().partition(partition).forEach((key, state) -> {
                boolean isItem = forgets(key, node.cluster())
                        && key.fullName().key().text().startsWith("item");
                if (isItem && node.isWorking() && deleted.add(key)) {
                    Action delete = Change.DELETE.asPatch(Bytes.utf8("after a loss"));
                    PutCommand put = new PutCommand(key, state.context(), 0, delete, RequestOptions.DEFAULT);
                    node.process().put(put.withMode(new WriteMode.AfterRead(state, PurgeFence.NONE)), outcome -> {});
                }
            });
        }
    }

    /** Long after a rollback, all owners forget the strong keys whose votes it had undone. */
    static final class ForgetsRecoveredKeys extends ForgetsKeysAfterLoss {
        ForgetsRecoveredKeys(String bucket) {
            super(bucket::equals, 8);
        }

        @Override
        boolean forgets(Key key, SimCluster cluster) {
            return super.forgets(key, cluster) && cluster.history().losses().excuseForStrongKey(key) != null;
        }
    }

    /** Once a rollback has undone pages of one shard, the owners of the other shards forget theirs too. */
    static final class ForgetsPagesOfOtherShards extends ForgetsKeysAfterLoss {
        ForgetsPagesOfOtherShards() {
            super(ChangeStream.PAGES::equals, 4);
        }

        @Override
        boolean spreadsTo(int partition, SimNode lost) {
            return lost.cluster().history().losses().excuseForStrongBuckets(ChangeStream.PAGES) != null;
        }
    }

    /** A loss destroys index entries, and no node asks for a check afterwards. */
    static final class RestoresNoEntries extends ForgetsKeysAfterLoss {
        RestoresNoEntries() {
            super(bucket -> Entries.isHidden(bucket) && Entries.indexedBucketOf(bucket) != null, 0);
        }

        @Override
        public Event event(NodeId self, Event event) {
            return new IndexMutants.NeverChecksEntries().event(self, event);
        }
    }

    /** The other owners forget the keys of a lost disk whose writes all had W = 1. */
    static final class ForgetsWritesOfOneCopy extends ForgetsKeysAfterLoss {
        ForgetsWritesOfOneCopy() {
            super(Bucket.SIBLINGS::equals, 0);
        }

        @Override
        boolean forgets(Key key, SimCluster cluster) {
            return super.forgets(key, cluster)
                    && cluster.history().writes().stream()
                            .filter(write -> write.key().equals(key))
                            .allMatch(write -> write.acknowledged()
                                    && write.attempts().stream().allMatch(attempt -> attempt.w() == 1));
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

    /** A node with read errors leaves one record out of a batch, and crashes before it has answered for that one. */
    static final class StoresPartOfBatches extends KnowsNodes {
        @Override
        public Event event(NodeId self, Event event) {
            SimNode node = node(self);
            if (!(event instanceof DataEvent.PutTogether(List<DataEvent.Put> puts))
                    || puts.size() < 2
                    || !node.disk().readErrors().isAny()) {
                return event;
            }
            node.cluster().timeline().after(50 * Timeline.MILLI, () -> {
                if (node.isWorking()) {
                    node.cluster().disturbed();
                    node.crash();
                    node.start();
                }
            });
            return new DataEvent.PutTogether(puts.subList(1, puts.size()));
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
