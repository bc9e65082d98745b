package dev.gramme.storage.scrub;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.Section;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.SstableEntry;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs the key index of one partition's file. The file has every key twice: in token order, in the section
 * {@code STATES}, and in the order of bucket and name, for listings. That second order is the index: the section
 * {@code RECORDS} for keys with a sort key, whose states lie there, and {@code NAMES} for the others.
 *
 * <p>{@link PartitionCheck} reads the file in slices of a few megabytes. It passes each entry in token order to
 * {@link #checkState}, and then calls {@link #read} for the later sections. Those of deadlines and bucket sizes are
 * only read, which verifies their checksums. A state that does not match its digest is damage, and throws. A wrong
 * index is only reported, because it can be rebuilt from the states.
 *
 * <p>Neighbours by name are far apart by token, so looking up every key in the other order would read the file many
 * times over. Only the first few keys of each slice are looked up. Both orders must have the key, and agree on its
 * visibility.
 */
final class IndexCheck {
    /** The most keys of a slice that are looked up in the other order. */
    private static final int SAMPLES = 16;
    /** Beyond {@link #FREE_SAMPLED_BYTES}, these lookups take at most 1/8 of all that is read. */
    private static final int SAMPLED_SHARE = 8;

    private static final int FREE_SAMPLED_BYTES = 256 << 10;

    private final Path path;
    private final int partitions;
    private final LongSupplier bytesRead;
    private final Deque<Section> sectionsLeft = new ArrayDeque<>(EnumSet.range(Section.RECORDS, Section.BUCKETS));
    /** The key at which the next slice begins, within the first of {@link #sectionsLeft}. */
    private byte[] next = {};

    /** The version in which {@link #entries} continues at {@link #next}; null if there is none. */
    private @Nullable Snapshot fileOfEntries;

    private EntryCursor entries = EntryCursor.EMPTY;
    private long sampledBytes;

    /** Describes a difference between the two orders; null while none was found. */
    private @Nullable String mismatch;

    /**
     * @param partitions Q
     * @param bytesRead counts all that the scrub reads from this file
     */
    IndexCheck(Path path, int partitions, LongSupplier bytesRead) {
        this.path = path;
        this.partitions = partitions;
        this.bytesRead = bytesRead;
    }

    boolean isDone() {
        return sectionsLeft.isEmpty();
    }

    /**
     * Checks an entry in token order. For a key with a sort key that entry is only a <em>header</em>, with digest and
     * visibility, and checking its digest looks the state up by name.
     *
     * @param number of the state within its slice
     */
    void checkState(Snapshot file, SstableEntry entry, long number) {
        if (entry.isHeader()) {
            sample(number, () -> checkDigest(file, entry));
            return;
        }
        checkDigest(file, entry);
        sample(
                number,
                () -> compare(entry, file.find(Section.NAMES.key(IndexKeys.ofRowKey(entry.name())), entry.name())));
    }

    private void sample(long number, Runnable lookUp) {
        long before = bytesRead.getAsLong();
        if (number < SAMPLES && sampledBytes <= FREE_SAMPLED_BYTES + before / SAMPLED_SHARE) {
            lookUp.run();
            sampledBytes += bytesRead.getAsLong() - before;
        }
    }

    private void checkDigest(Snapshot file, SstableEntry entry) {
        if (StateDigest.of(file.state(entry)) != entry.digest()) {
            throw new StoreBrokenException("the file " + path + " has a state that does not match its digest at key "
                    + StateFormat.fingerprint(entry.name()));
        }
    }

    private void compare(SstableEntry entry, @Nullable SstableEntry other) {
        if (other == null || other.visibility() != entry.visibility()) {
            mismatch = "has an index that does not match its records at " + StateFormat.fingerprint(entry.name());
        }
    }

    /**
     * Reads the next slice.
     *
     * @param endBytes the slice ends when the count of bytes read has reached this
     * @return a description of the mismatch that this method or {@link #checkState} has found; null if the index is
     *     correct so far
     */
    @Nullable
    String read(Snapshot file, long endBytes) {
        while (mismatch == null && !isDone() && readSection(sectionsLeft.element(), file, endBytes)) {
            sectionsLeft.remove();
            next = new byte[0];
            fileOfEntries = null;
        }
        if (isDone()) {
            file.verifyStretchesAndFilters();
        }
        return mismatch;
    }

    /** Returns whether it has reached the section's end. */
    private boolean readSection(Section section, Snapshot file, long endBytes) {
        // The section has just begun, or the scrub has moved to a newer version of the file, so the cursor is useless.
        if (fileOfEntries != file) {
            entries = file.cursor(section.key(next));
            fileOfEntries = file;
        }
        long number = 0;
        while (entries.next() instanceof SstableEntry entry) {
            if (!entry.isRemoval() && section == Section.RECORDS) {
                checkDigest(file, entry);
            }
            if (!entry.isRemoval() && (section == Section.RECORDS || section == Section.NAMES)) {
                sample(number++, () -> {
                    byte[] rowKey = StateKeys.of(IndexKeys.key(entry.name(), partitions));
                    compare(entry, file.find(Section.STATES.key(rowKey), rowKey));
                });
            }
            if (bytesRead.getAsLong() >= endBytes) {
                next = Bytes.of(entry.name()).next().array();
                return false;
            }
        }
        return true;
    }
}
