package dev.gramme.storage.scrub;

import dev.gramme.storage.directory.AtomicFile;
import dev.gramme.storage.directory.DamagedFileException;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The part of the scrub (the background search for damage on the disk) that verifies the checksums of the small
 * metadata files, all in one step. A damaged, missing or unreadable one is written again from memory. A damaged one is
 * first copied to the quarantine directory, for an operator to inspect.
 */
final class SmallFilesCheck implements ScrubTask {
    private final DataDirectory directory;
    private final SortedMap<String, Rewrite> files;
    private final Consumer<String> onDamage;

    /**
     * @param files by name
     * @param onDamage receives a sentence about each damaged file
     */
    SmallFilesCheck(DataDirectory directory, SortedMap<String, Rewrite> files, Consumer<String> onDamage) {
        this.directory = directory;
        this.files = files;
        this.onDamage = onDamage;
    }

    /** Writes a file again. */
    interface Rewrite {
        void run() throws IOException;
    }

    @Override
    public ScrubSlice next() {
        List<ScrubFinding> found = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<String, Rewrite> entry : files.entrySet()) {
            Path file = directory.root().resolve(entry.getKey());
            try {
                byte[] content = AtomicFile.read(file);
                if (content == null) {
                    throw new DamagedFileException(file + " is missing");
                }
                bytes += content.length;
            } catch (DamagedFileException damaged) {
                String what = String.valueOf(damaged.getMessage());
                replace(file, entry.getValue(), /* keepsCopy= */ true);
                onDamage.accept(what);
                found.add(ScrubFinding.now(file, /* offset= */ -1, what));
            } catch (IOException unavailable) {
                if (StoreFailure.of(unavailable) != StoreFailure.UNREADABLE) {
                    throw new UncheckedIOException(file + " could not be opened for the scrub", unavailable);
                }
                // The disk can't read the file, perhaps because of a bad sector. Writing it again from memory loses
                // nothing, and moves it elsewhere.
                replace(file, entry.getValue(), /* keepsCopy= */ false);
            }
        }
        return new ScrubSlice(files.size() - found.size(), bytes, /* more= */ false, found);
    }

    private void replace(Path file, Rewrite rewrite, boolean keepsCopy) {
        try {
            directory.requireMounted();
            if (keepsCopy && Disk.exists(file)) {
                directory.quarantine().copy(file);
            }
            rewrite.run();
        } catch (IOException failure) {
            throw new UncheckedIOException(file + " could not be written again", failure);
        }
    }
}
