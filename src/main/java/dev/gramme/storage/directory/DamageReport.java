package dev.gramme.storage.directory;

import java.util.ArrayList;
import java.util.List;

/**
 * Logs damage that was found on the disk, and keeps it for the storage's status. The messages mention two consequences
 * that the callers bring about: the node takes a new actor, because it may have forgotten its own writes, and a damaged
 * file is quarantined.
 */
public final class DamageReport {
    private static final System.Logger LOG = System.getLogger(DamageReport.class.getName());
    /** So that a failing disk can't fill the memory with reports. */
    private static final int MAX_KEPT = 100;

    private final List<String> found = new ArrayList<>();
    private final Runnable onStatusChange;

    public DamageReport(Runnable onStatusChange) {
        this.onStatusChange = onStatusChange;
    }

    /** Reports damage that may have lost data. */
    public void report(String sentence) {
        report(
                sentence,
                "This node continues as a new actor, and fetches the lost data from the other owners, if there are any.");
    }

    /** Reports damage that loses nothing, because the node has the file's contents in memory. */
    public void reportHarmless(String sentence) {
        report(
                sentence,
                "Nothing is lost: this node has the contents in memory. The damaged file is kept in the quarantine.");
    }

    /**
     * @param sentence what is damaged, without a full stop
     * @param consequence what the node does about it
     */
    public void report(String sentence, String consequence) {
        LOG.log(System.Logger.Level.ERROR, "Damage found: {0}. {1}", sentence, consequence);
        synchronized (this) {
            if (found.size() < MAX_KEPT) {
                found.add(sentence);
            }
        }
        onStatusChange.run();
    }

    /** The first {@link #MAX_KEPT} findings. Later ones are only logged. */
    public synchronized List<String> found() {
        return List.copyOf(found);
    }
}
