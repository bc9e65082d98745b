package dev.gramme.sim.mutants;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.damage.OlderVersion;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.WitnessRequest;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;

/** Mutants that acknowledge, forget or trust the wrong thing about their disks. */
final class DiskMutants {
    private DiskMutants() {}

    /** A node acknowledges writes before they are fsynced. */
    record AcknowledgesBeforeFsync() implements Tampering {
        @Override
        public boolean acknowledgesBeforeFsync() {
            return true;
        }
    }

    /** A node loses its hints whenever it stops. */
    record LosesHintsAtRestart() implements Tampering {
        @Override
        public boolean losesHintsAtRestart() {
            return true;
        }
    }

    /** A node returns corrupt states as if they were intact. */
    record IgnoresChecksums() implements Tampering {
        @Override
        public boolean ignoresChecksums() {
            return true;
        }
    }

    /** A node takes a read error for damage, without asking anybody. */
    record SetsFilesAsideAlone() implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore.OfStates(store) {
                @Override
                public VersionSet read(int partition, Key key) {
                    try {
                        return super.read(partition, key);
                    } catch (StoreBrokenException failure) {
                        unreadableFiles().setAside(partition);
                        throw failure;
                    }
                }
            };
        }
    }

    /** A node that is asked about its replica of a partition gives another answer than the true one. */
    record Testifies(ReplicaStatus truth, ReplicaStatus answer) implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            if (!(cause instanceof DataEvent.Received(NodeId from, WitnessRequest request))) {
                return effects;
            }
            Effect honest = new DataEffect.Send(from, new Message.ReplicaPutReply(request.id(), truth));
            Effect changed = new DataEffect.Send(from, new Message.ReplicaPutReply(request.id(), answer));
            return effects.stream()
                    .map(effect -> effect.equals(honest) ? changed : effect)
                    .toList();
        }
    }

    /** A node uses what is left of a truncated file, although it has purged tombstones since. */
    record UsesVersionsFromBeforePurges() implements Tampering {
        @Override
        public OlderVersion olderVersion(OlderVersion found) {
            return new OlderVersion(found.partition(), found.isTruncated(), /* mayBePurged= */ false);
        }
    }

    /** A node starts with the same actors after a crash, although it may have forgotten some of their writes. */
    record KeepsActorsAfterCrash() implements Tampering {
        @Override
        public ActorsAfterCrash actorsAfterCrash() {
            return ActorsAfterCrash.SAME;
        }
    }

    /** A node starts with the same actors after a crash and mints some of their dots again. */
    record ReusesDotsAfterCrash() implements Tampering {
        @Override
        public ActorsAfterCrash actorsAfterCrash() {
            return ActorsAfterCrash.SAME_WITH_REUSED_DOTS;
        }
    }

    /** A node caches what it has read from the disk, although it has written the key in the meantime. */
    record CachesOvertakenReads() implements Tampering {
        @Override
        public boolean cachesOvertakenReads() {
            return true;
        }
    }
}
