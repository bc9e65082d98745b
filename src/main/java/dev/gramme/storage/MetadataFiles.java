package dev.gramme.storage;

import dev.gramme.storage.directory.AtomicFile;
import dev.gramme.storage.directory.DamagedFileException;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.directory.StoreFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Small files that other parts of the node save in the data directory: the buckets' properties, the access keys, and
 * the ring. Their contents stay in memory too, so that the scrub (the background search for damage) can restore a
 * damaged file.
 */
final class MetadataFiles {
    private final DataDirectory directory;
    private final DamageReport damageReport;
    private final ConcurrentNavigableMap<String, byte[]> contents = new ConcurrentSkipListMap<>();

    MetadataFiles(DataDirectory directory, DamageReport damageReport) {
        this.directory = directory;
        this.damageReport = damageReport;
    }

    /** By name, the contents of all files that were saved or loaded in this run. Writing one needs this map's lock. */
    SortedMap<String, byte[]> contents() {
        return contents;
    }

    /** @throws UncheckedIOException if the file can't be written. Then the old one stays */
    void save(String name, byte[] content) {
        try {
            directory.requireMounted();
            synchronized (contents) {
                AtomicFile.write(directory.root().resolve(name), content);
                contents.put(name, content.clone());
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
            byte[] content = AtomicFile.read(directory.root().resolve(name));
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

    static DataDirectoryException unavailable(DataDirectory directory, Exception failure) {
        return new DataDirectoryException(
                "The data directory " + directory.root() + " can't be read or written: " + failure + ". "
                        + StoreFailure.remedy(failure) + ".",
                failure);
    }
}
