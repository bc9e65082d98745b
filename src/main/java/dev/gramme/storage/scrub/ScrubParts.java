package dev.gramme.storage.scrub;

import dev.gramme.storage.checkpoint.Checkpointer;
import dev.gramme.storage.directory.DamageReport;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.log.LogRecovery;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.stores.StateAndHintStores;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Divides the data directory into numbered parts for the scrub, and makes the task that checks each. Parts 0 to Q - 1
 * are the partition files. The hint file, the commit log and the small metadata files follow, as one part each.
 */
public final class ScrubParts {
    private final StateAndHintStores stores;
    private final LogWriter log;
    private final LogEndMarker logEnd;
    private final Checkpointer checkpointer;
    private final DamageReport damageReport;
    private final SortedMap<String, byte[]> saved;

    /**
     * @param saved a live view of the metadata files that other parts of the node have saved, by name, with their
     *     contents
     */
    public ScrubParts(
            StateAndHintStores stores,
            LogWriter log,
            LogEndMarker logEnd,
            Checkpointer checkpointer,
            DamageReport damageReport,
            SortedMap<String, byte[]> saved) {
        this.stores = stores;
        this.log = log;
        this.logEnd = logEnd;
        this.checkpointer = checkpointer;
        this.damageReport = damageReport;
        this.saved = saved;
    }

    private enum Other {
        HINTS,
        LOG,
        SMALL_FILES
    }

    public int count() {
        return stores.context().partitions() + Other.values().length;
    }

    /** Whether there is anything to read in this part. A partition may have no file, or have been dropped. */
    public boolean exists(int part) {
        return part >= stores.context().partitions()
                || (stores.partitionFiles().known().has(part)
                        && !stores.states().hidesFile(part));
    }

    /** The task that reads this part. */
    public ScrubTask task(int part) {
        DataDirectory directory = stores.context().directory();
        if (!exists(part)) {
            return () -> ScrubSlice.NOTHING;
        }
        if (part < stores.context().partitions()) {
            return new PartitionCheck(
                    stores.partitionFiles(),
                    directory.partitionFile(part),
                    part,
                    stores.context().partitions());
        }
        return switch (Other.values()[part - stores.context().partitions()]) {
            case HINTS -> new HintCheck(stores.hintFile(), stores.context());
            case LOG -> new LogCheck(undamagedSegments(), directory.identity().logSalt(), this::logDamaged);
            case SMALL_FILES -> new SmallFilesCheck(directory, smallFiles(directory), damageReport::reportHarmless);
        };
    }

    /** A damaged segment stays in the log until the next checkpoint, and must not be reported twice. */
    private List<LogRecovery.Segment> undamagedSegments() {
        return log.written().stream()
                .filter(segment -> !checkpointer.isDamaged(segment.file()))
                .toList();
    }

    private void logDamaged(Path segment, String what) {
        checkpointer.quarantineSegment(segment);
        damageReport.reportHarmless(what);
    }

    /** The metadata files by name, each with the action that writes it again from memory if it is damaged. */
    private SortedMap<String, SmallFilesCheck.Rewrite> smallFiles(DataDirectory directory) {
        SortedMap<String, SmallFilesCheck.Rewrite> all = new TreeMap<>();
        all.put(IncompletePartitionsFile.NAME, stores.incomplete()::rewrite);
        all.put(LogEndMarker.NAME, logEnd::rewrite);
        all.put("identity", directory::rewriteIdentity);
        // A new directory has no such file until the first checkpoint, and that is no damage.
        if (checkpointer.hasCheckpointFile()) {
            all.put("checkpoint", checkpointer::request);
        }
        saved.keySet()
                .forEach(name -> all.put(name, () -> {
                    // The node may have saved a newer version since this task was made.
                    synchronized (saved) {
                        directory.smallFile(name).write(Objects.requireNonNull(saved.get(name)));
                    }
                }));
        return all;
    }
}
