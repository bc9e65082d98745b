package dev.gramme.api.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.gramme.api.Bucket;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a backup, as its directory holds it.
 *
 * @param clusterId tells the cluster from others of its name; null if it had no id yet
 * @param scope {@code cluster}, or {@code node} and the name of the only node that was read
 * @param unanswered the members, and the known nodes outside the ring, that did not deliver all their data
 * @param missing the partitions that no owner delivered
 * @param duringTransactions whether the backup may hold a part of a transaction; null in manifests of older versions
 * @param consistent whether its strong keys come from a snapshot, which holds every transaction whole or not at all
 * @param incomplete the decision of the command that made it. Since 0.7: whether a partition has too few intact
 *     replicas
 * @param endedLocally by the clock of the command's machine; the other times are the cluster's
 * @param predecessors the earlier backups that would reveal a loss of data: the largest, and the last of each other
 *     cluster
 * @param setup null before format 4
 * @param accessKeys in Base64; null unless the backup is encrypted
 */
@RegisterForReflection
public record BackupManifest(
        int format,
        String cluster,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        String clusterId,

        String scope,
        String began,
        String ended,
        String hash,
        int partitions,
        int replicas,
        long ringVersion,
        long records,
        long bytes,
        List<Bucket> buckets,
        List<String> unanswered,
        List<Integer> missing,
        List<String> warnings,
        @Nullable Boolean duringTransactions,
        boolean consistent,
        boolean incomplete,
        String endedLocally,
        List<String> predecessors,
        @Nullable ClusterSetup setup,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String accessKeys,
        List<File> files) {

    /**
     * The data of a partition.
     *
     * @param file the last file of its chain; before format 4, a file with the whole partition
     * @param records the number of current states in the partition
     * @param sha256 null in format 4, where each block has a checksum
     * @param root of the Merkle tree over them, in hexadecimal digits; before format 3, it is in the name instead
     * @param stamp the file's fence. Its states were no older when the backup read them or found them unchanged
     *     ({@link dev.gramme.protocol.core.PurgeFences}). Manifests of older versions lack the field; their files count
     *     as older than any purge.
     * @param from the nodes that delivered the states
     * @param changes before format 4, what has changed since the file was written; null if nothing has
     * @param chain null before format 4
     * @param oldestData since when the chain may hold states that are no longer current. Null for a full copy, and
     *     in the manifests of 0.9
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record File(
            int partition,
            String file,
            long records,
            long bytes,
            @Nullable String sha256,
            @Nullable String root,
            long stamp,
            List<String> from,
            @Nullable Changes changes,
            @Nullable Head chain,
            @Nullable String oldestData) {

        /** Returns the entry of a backup that has found the same states. */
        public File confirmed(long fence, List<String> owners) {
            return new File(partition, file, records, bytes, sha256, root, fence, owners, changes, chain, oldestData);
        }

        public File withOldestData(@Nullable String time) {
            return new File(partition, file, records, bytes, sha256, root, stamp, from, changes, chain, time);
        }
    }

    /**
     * A file with some leaves of the partition's Merkle tree, in place of those in its whole file.
     *
     * @param replaced how many states of the whole file it replaces
     * @param root of the tree over the whole partition, in hexadecimal digits
     */
    public record Changes(String file, long records, long replaced, long bytes, String sha256, String root) {}

    /**
     * The place, the size and the CRC32C of the table of contents in the last file of a chain.
     *
     * @param values the number of clients' keys with a value in the chain
     */
    public record Head(long at, int size, int crc, long values) {}
}
