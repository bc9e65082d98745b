package dev.gramme.storage;

import dev.gramme.storage.directory.AtomicFile;
import dev.gramme.storage.directory.DamageReport;
import dev.gramme.storage.directory.DamagedFileException;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.directory.StoreFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Small files that other parts of the node save in the data directory: the buckets' properties, the access keys, and
 * the ring. Their contents stay in memory too, so that the scrub can restore a damaged file.
 */
final class MetadataFiles {
    private static final System.Logger LOG = System.getLogger(MetadataFiles.class.getName());
    private static final String COPY = ".copy";

    private final DataDirectory directory;
    private final DamageReport damageReport;
    private final ConcurrentNavigableMap<String, byte[]> contents = new ConcurrentSkipListMap<>();

    MetadataFiles(DataDirectory directory, DamageReport damageReport) {
        this.directory = directory;
        this.damageReport = damageReport;
    }

    /**
     * By name, the contents of all files that were saved or loaded in this boot. Writing one needs this map's lock, or
     * the scrub's repair of a file could overwrite a newer save.
     */
    SortedMap<String, byte[]> contents() {
        return contents;
    }

    /** @throws UncheckedIOException if the file can't be written. Then the old one stays */
    void save(String name, byte[] content) {
        try {
            directory.requireMounted();
            synchronized (contents) {
                byte[] kept = content.clone();
                directory.smallFile(name).write(kept);
                contents.put(name, kept);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "the file " + name + " could not be written in " + directory.root(), failure);
        }
    }

    /**
     * @param onDamage called if the file is damaged
     * @return null if there is no such file, or if it is damaged, which is reported
     * @throws DataDirectoryException if the system refuses access
     */
    byte @Nullable [] load(String name, Runnable onDamage) {
        try {
            byte[] content = AtomicFile.read(directory.smallFile(name).path());
            if (content != null) {
                contents.put(name, content.clone());
            }
            return content;
        } catch (DamagedFileException damaged) {
            onDamage.run();
            damageReport.report(String.valueOf(damaged.getMessage()));
            return null;
        } catch (IOException unavailable) {
            throw unavailable(directory, unavailable);
        }
    }

    /** Like {@link #save}, for contents that no other node may have, and without which the data is misread. */
    void saveTwice(String name, byte[] content) {
        save(name, content);
        save(name + COPY, content);
    }

    /** Returns what {@link #saveTwice} saved, from the copy if the file is damaged or missing; null if both are. */
    byte @Nullable [] loadEither(String name) {
        byte[] original = load(name, () -> {});
        byte[] copy = load(name + COPY, () -> {});
        byte[] content = original == null ? copy : original;
        if (content != null && !Arrays.equals(original, copy)) {
            // One of the two files is missing or damaged, or a crash came between their writes. Write it again, so that
            // the contents survive the loss of the other.
            try {
                save(original == null ? name : name + COPY, content);
            } catch (UncheckedIOException notNow) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "The file " + name + " has no second copy until it changes",
                        notNow);
            }
        }
        return content;
    }

    static DataDirectoryException unavailable(DataDirectory directory, Exception failure) {
        return new DataDirectoryException(
                "The data directory " + directory.root() + " can't be read or written: " + failure + ". "
                        + StoreFailure.remedy(failure) + ".",
                failure);
    }
}
