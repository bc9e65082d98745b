package dev.gramme.sim.mutants;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.sim.cluster.SimStore;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Mutants that break anti-entropy, and one that relies on it alone. */
public final class AntiEntropyMutants {
    private AntiEntropyMutants() {}

    /** Owners never compare their partitions. */
    static final class NeverExchanges implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .filter(e -> !(e instanceof DataEffect.Send(NodeId to, RepairRequest request, long deadline)))
                    .toList();
        }
    }

    /** A node with an empty disk answers reads as if its partitions were complete. */
    static final class CountsIncompleteOwners implements Tampering {
        @Override
        public IncompletePartitions incompletePartitions(NodeId self, IncompletePartitions incompletePartitions) {
            return new DelegatingPartitions(incompletePartitions) {
                @Override
                public long lossOf(int partition) {
                    long loss = super.lossOf(partition);
                    if (loss != NONE) {
                        markComplete(partition, loss, Long.MAX_VALUE);
                    }
                    return NONE;
                }
            };
        }
    }

    /** A node marks a partition as complete after an exchange with one other owner instead of all. */
    static final class CompleteAfterOneExchange implements Tampering {
        private final SortedMap<NodeId, IncompletePartitions> all = new TreeMap<>();

        @Override
        public IncompletePartitions incompletePartitions(NodeId self, IncompletePartitions incompletePartitions) {
            all.put(self, incompletePartitions);
            return incompletePartitions;
        }

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            for (Effect effect : effects) {
                IncompletePartitions incompletePartitions = all.get(self);
                if (effect instanceof DataEffect.ExchangeEnded ended
                        && ended.exchangeReport().status().isComplete()
                        && incompletePartitions != null) {
                    int partition = ended.exchangeReport().partition();
                    incompletePartitions.markComplete(
                            partition, incompletePartitions.lossOf(partition), Long.MAX_VALUE);
                }
            }
            return effects;
        }
    }

    /**
     * A node that returns to a ring which it had forgotten keeps its partitions complete, as if it had lost nothing.
     */
    static final class NeverMarksAllIncomplete implements Tampering {
        @Override
        public IncompletePartitions incompletePartitions(NodeId self, IncompletePartitions incompletePartitions) {
            return new DelegatingPartitions(incompletePartitions) {
                @Override
                public void markAllIncomplete(long epoch) {
                    // Ignores the loss.
                }
            };
        }
    }

    /** An incomplete partition never becomes complete again. */
    static final class NeverCompleteAgain implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            // The last step of the rebuild then waits forever, because it ignores a node that it has not asked.
            return event instanceof DataEvent.Received(NodeId from, IntactReply reply)
                    ? new DataEvent.Received(self, reply)
                    : event;
        }
    }

    /** A new owner takes its empty replica for intact, although no former owner is left. */
    static final class InheritsNoLoss implements Tampering {
        @Override
        public IncompletePartitions incompletePartitions(NodeId self, IncompletePartitions incompletePartitions) {
            return new DelegatingPartitions(incompletePartitions) {
                @Override
                public void setDamaged(int partition, long loss, boolean isDamaged) {
                    super.setDamaged(partition, loss, isDamaged && isDamaged(partition));
                }
            };
        }
    }

    static class DelegatingPartitions implements IncompletePartitions {
        private final IncompletePartitions incompletePartitions;

        DelegatingPartitions(IncompletePartitions incompletePartitions) {
            this.incompletePartitions = incompletePartitions;
        }

        @Override
        public long lossOf(int partition) {
            return incompletePartitions.lossOf(partition);
        }

        @Override
        public void markIncomplete(int partition) {
            incompletePartitions.markIncomplete(partition);
        }

        @Override
        public void markAllIncomplete(long epoch) {
            incompletePartitions.markAllIncomplete(epoch);
        }

        @Override
        public void markComplete(int partition, long loss, long epoch) {
            incompletePartitions.markComplete(partition, loss, epoch);
        }

        @Override
        public boolean isDamaged(int partition) {
            return incompletePartitions.isDamaged(partition);
        }

        @Override
        public void setDamaged(int partition, long loss, boolean isDamaged) {
            incompletePartitions.setDamaged(partition, loss, isDamaged);
        }
    }

    /** Exchanges ignore differences in every third leaf of the Merkle trees. */
    static final class SkipsTreeLeaves implements Tampering {
        private static final int EVERY = 3;

        @Override
        public MerkleTrees trees(NodeId self, SimStore store, int partitions) {
            return new DelegatingTrees(store.trees(partitions)) {
                @Override
                public long[] children(int partition, int level, int index) {
                    long[] hashes = super.children(partition, level, index);
                    for (int i = 0; level == MerkleTree.LEAF_LEVEL - 1 && i < hashes.length; i++) {
                        hashes[i] = (index * MerkleTree.FAN_OUT + i) % EVERY == 0 ? 0 : hashes[i];
                    }
                    return hashes;
                }
            };
        }
    }

    /** Digests ignore the counters of dots, so that two versions of one actor look the same. */
    static final class OmitsCountersFromDigests implements Tampering {
        @Override
        public MerkleTrees trees(NodeId self, SimStore store, int partitions) {
            return store.trees(partitions, OmitsCountersFromDigests::digest);
        }

        private static long digest(VersionSet state) {
            long hash = 1;
            for (Version sibling : state.siblings()) {
                hash = 31 * hash + sibling.dot().actor();
            }
            return hash == 0 ? 1 : hash;
        }
    }

    /** Digests ignore the contents of versions. */
    static final class OmitsContentsFromDigests implements Tampering {
        @Override
        public MerkleTrees trees(NodeId self, SimStore store, int partitions) {
            return store.trees(partitions, state -> StateDigest.of(withoutContents(state)));
        }

        private static VersionSet withoutContents(VersionSet state) {
            List<Version> siblings = state.siblings().stream()
                    .map(sibling -> new Version(sibling.dot(), sibling.time(), Content.delete()))
                    .toList();
            return new VersionSet(state.context(), siblings, state.replaced());
        }
    }

    /** Reads repair no stale replica. This breaks no promise. It shows that anti-entropy works without reads. */
    public static final class NoReadRepair implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            if (!(cause instanceof DataEvent.Received(NodeId from, Message reply))
                    || !(reply instanceof Message.ReplicaGetReply || reply instanceof Message.ReplicaDigest)) {
                return effects;
            }
            return effects.stream()
                    .filter(e -> !(e instanceof DataEffect.Persist)
                            && !(e instanceof DataEffect.Send(NodeId to, Message.ReplicaPut put, long deadline)))
                    .toList();
        }
    }

    private static class DelegatingTrees implements MerkleTrees {
        private final MerkleTrees merkleTrees;

        DelegatingTrees(MerkleTrees merkleTrees) {
            this.merkleTrees = merkleTrees;
        }

        @Override
        public boolean isReady(int partition) {
            return merkleTrees.isReady(partition);
        }

        @Override
        public Runnable prepareBuild(int partition) {
            return merkleTrees.prepareBuild(partition);
        }

        @Override
        public long root(int partition) {
            return merkleTrees.root(partition);
        }

        @Override
        public long[] children(int partition, int level, int index) {
            return merkleTrees.children(partition, level, index);
        }

        @Override
        public Message.Leaf keys(int partition, int leaf, @Nullable Key after, int maxEntries) {
            return merkleTrees.keys(partition, leaf, after, maxEntries);
        }
    }
}
