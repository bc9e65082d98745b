package dev.gramme.storage.partition;

import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.storage.file.StoreRewrite;
import dev.gramme.storage.partition.files.PartitionFiles;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Transfers a large partition to a new owner as the pages of its file, which is much cheaper than key by key. The
 * sender reads an {@link OutgoingFile}, and the receiver writes and installs an {@link IncomingFile}. This class
 * creates both, and tracks the installations in progress.
 *
 * <p>A partition's <em>generation</em> is a counter that rises when the partition is dropped or loses data.
 */
public final class TransferredFiles implements FileTransferStore {
    private static final System.Logger LOG = System.getLogger(TransferredFiles.class.getName());

    /** Smaller partitions move key by key, which is faster than the roughly eight fsyncs of a transfer by file. */
    private static final int LARGE_BYTES = 128 << 10;

    /** A checkpoint does not finish if another partition is dropped meanwhile. */
    private static final int CHECKPOINT_ATTEMPTS = 4;

    private final StateStore states;
    private final PartitionFiles files;
    private final Set<Integer> installing = ConcurrentHashMap.newKeySet();

    /** By partition, its generation before the last checkpoint that {@link #clearLog} ran. */
    private int[] checkpointedGenerations;

    private volatile BooleanSupplier checkpoint = () -> false;

    TransferredFiles(StateStore states, PartitionFiles files) {
        this.states = states;
        this.files = files;
        this.checkpointedGenerations = new int[files.context().partitions()];
    }

    /** @param checkpoint writes all files, and returns whether the log needs no earlier entry any more */
    public void checkpointedBy(BooleanSupplier checkpoint) {
        this.checkpoint = checkpoint;
    }

    @Override
    public long bytes(int partition) {
        return states.bytes(partition);
    }

    @Override
    public boolean isLarge(int partition) {
        return bytes(partition) >= LARGE_BYTES;
    }

    @Override
    public Outgoing send(int partition) {
        return new OutgoingFile(partition, states.flusher(), files);
    }

    @Override
    public Incoming receive(int partition) {
        return new IncomingFile(partition, states, files);
    }

    /** The temporary name of a file that arrives to replace this one. */
    public static Path incomingPath(Path own) {
        return StoreRewrite.of(own.resolveSibling(own.getFileName() + ".bulk"));
    }

    public boolean isInstalling(int partition) {
        return installing.contains(partition);
    }

    void installationBegins(int partition) {
        installing.add(partition);
    }

    void installationEnded(int partition) {
        installing.remove(partition);
    }

    /**
     * Runs checkpoints until the commit log has nothing from before this generation of the partition. The received file
     * bypasses the log, so after a crash the replay of an earlier drop would delete it, and the replay of a state that
     * was lost since would hide a newer one in it.
     *
     * @return false if that is not possible now
     */
    synchronized boolean clearLog(int partition, int generation) {
        for (int i = 0; i < CHECKPOINT_ATTEMPTS && checkpointedGenerations[partition] < generation; i++) {
            // Note the generations of all partitions, so that one checkpoint serves their transfers too. Note them
            // first, because it may not cover a drop that comes while it runs.
            int[] before = IntStream.range(0, checkpointedGenerations.length)
                    .map(states::generation)
                    .toArray();
            if (checkpoint.getAsBoolean()) {
                checkpointedGenerations = before;
            }
        }
        // A higher one means that the partition was dropped or has lost data again, which voids the transfer.
        return checkpointedGenerations[partition] == generation;
    }

    /** Logs why a transfer has failed, and returns the exception to throw. */
    static UnreadableException failure(int partition, Exception cause) {
        String what = "A bulk copy of partition " + partition + " was interrupted: " + cause;
        LOG.log(System.Logger.Level.INFO, "{0}. It is repeated, or the partition moves key by key", what);
        return new UnreadableException(what);
    }
}
