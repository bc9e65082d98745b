package dev.gramme.sim.backups;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.restore.MemberStatus;
import dev.gramme.protocol.backup.sources.MemberReport;
import dev.gramme.protocol.backup.sources.PartitionRead;
import dev.gramme.protocol.codec.BackupPage;
import java.util.BitSet;
import java.util.List;

/** The places at which a mutant changes how a backup is made or restored. */
public interface BackupTampering {
    default MemberReport memberReport(MemberReport report) {
        return report;
    }

    default MemberStatus memberStatus(MemberStatus status) {
        return status;
    }

    default BackupReply backupReply(BackupReply reply) {
        return reply;
    }

    default BitSet leavesOfIncrement(BitSet changed) {
        return changed;
    }

    default BackupPage hintPage(BackupPage page) {
        return page;
    }

    default List<Catalogue> cataloguesToMerge(List<Catalogue> all) {
        return all;
    }

    default boolean isComplete(PartitionRead read) {
        return read.isComplete();
    }
}
