package dev.gramme.sim.mutants;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.backup.sources.MemberReport;
import dev.gramme.protocol.backup.sources.PartitionRead;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.cluster.Tampering;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Mutants that call a backup complete although it is not. */
final class BackupMutants {
    private BackupMutants() {}

    /** A backup is complete with one intact replica of each partition. */
    static final class CountsMinority implements Tampering {
        @Override
        public boolean isComplete(PartitionRead read) {
            return !read.conditions(ReplicaCondition.INTACT).isEmpty();
        }
    }

    /** A backup counts an owner that is being rebuilt, as one with an empty replica. */
    static final class CountsIncompleteCopies implements Tampering {
        @Override
        public BackupReply backupReply(BackupReply reply) {
            if (reply.status() != ReplicaStatus.INCOMPLETE && reply.status() != ReplicaStatus.DAMAGED) {
                return reply;
            }
            return new BackupReply(
                    ReplicaStatus.OK,
                    ReplicaCondition.INTACT,
                    new BackupPage(true, List.of(), true),
                    PurgeFence.HIGHEST,
                    PurgeFence.NONE,
                    PurgeFence.NONE,
                    /* root= */ 0L,
                    List.of());
        }
    }

    /** An increment overlooks the last Merkle leaf that has changed, and reads the first leaf instead. */
    static final class SkipsChangedLeaf implements Tampering {
        @Override
        public BitSet leavesOfIncrement(BitSet changed) {
            BitSet read = changed.get(0, Math.max(0, changed.length() - 1));
            read.set(0);
            return read;
        }
    }

    /** A backup takes the first page of a member's hints for all of them. */
    static final class ReadsOneHintPage implements Tampering {
        @Override
        public BackupPage hintPage(BackupPage page) {
            return new BackupPage(true, page.keyStates(), true);
        }
    }

    /** A backup reads whoever answers at a member's address. */
    static final class IgnoresClusterIds implements Tampering {
        @Override
        public MemberReport memberReport(MemberReport report) {
            return new MemberReport(report.id(), "", report.settled(), report.target(), report.handsOff());
        }
    }

    /** A backup has only the catalogue of the member that knows the fewest buckets. */
    static final class TakesOneCatalogue implements Tampering {
        @Override
        public List<Catalogue> cataloguesToMerge(List<Catalogue> all) {
            return List.of(Collections.min(all, Comparator.comparingInt(Catalogue::size)));
        }
    }
}
