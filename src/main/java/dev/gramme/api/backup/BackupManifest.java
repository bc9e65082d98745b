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
 * @param unanswered the members that did not answer
 * @param missing the partitions that no owner delivered
 * @param duringTransactions whether the backup may hold a part of a transaction; null in manifests of older versions
 * @param consistent whether its strong keys come from a snapshot, which holds every transaction whole or not at all
 * @param incomplete whether the command that made it has reported that states may be missing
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
        List<File> files) {

    /**
     * The data of a partition.
     *
     * @param file holds the whole partition, as it was when the file was written
     * @param records the number of states in the file
     * @param root of the Merkle tree over them, in hexadecimal digits; before format 3, it is in the name instead
     * @param stamp the file's fence. Its states were no older when the backup read them or found them unchanged
     *     ({@link dev.gramme.protocol.core.PurgeFences}). Manifests of older versions lack the field; their files count
     *     as older than any purge.
     * @param from the nodes that delivered the states
     * @param changes what has changed since the file was written; null if nothing has
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record File(
            int partition,
            String file,
            long records,
            long bytes,
            String sha256,
            @Nullable String root,
            long stamp,
            List<String> from,
            @Nullable Changes changes) {
        /** The number of keys that the backup has of the partition. */
        public long keysInAll() {
            return changes == null ? records : records - changes.replaced + changes.records;
        }

        /** The size of both files. */
        public long bytesInAll() {
            return changes == null ? bytes : bytes + changes.bytes;
        }
    }

    /**
     * A file with some leaves of the partition's Merkle tree, in place of those in its whole file.
     *
     * @param replaced how many states of the whole file it replaces
     * @param root of the tree over the whole partition, in hexadecimal digits
     */
    public record Changes(String file, long records, long replaced, long bytes, String sha256, String root) {}
}
