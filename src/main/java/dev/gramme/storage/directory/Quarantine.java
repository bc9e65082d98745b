package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Where a node keeps its damaged and outdated files, in place of deleting them. */
public final class Quarantine {
    private final Path root;
    private final Path directory;

    /** @param root the data directory */
    Quarantine(Path root) {
        this.root = root;
        this.directory = root.resolve("quarantine");
    }

    /**
     * Moves {@code file} here.
     *
     * @return its new path
     */
    public Path move(Path file) throws IOException {
        Path target = unused(file);
        Files.move(file, target);
        fsync();
        Path parent = file.getParent();
        if (parent != null) {
            Disk.fsyncRealDirectory(parent);
        }
        return target;
    }

    /**
     * Gives {@code file} a second name here, so that a new file can replace it in one step, and no crash finds its name
     * missing. Moves it if the file system has no links.
     *
     * @return its new path
     */
    public Path link(Path file) throws IOException {
        Path target = unused(file);
        try {
            Files.createLink(target, file);
        } catch (IOException | UnsupportedOperationException noLinks) {
            return move(file);
        }
        fsync();
        return target;
    }

    /** As {@link #link}, for a file that another program may have put in the place of the node's own. */
    public void linkIfExists(Path file) throws IOException {
        if (Disk.exists(file)) {
            link(file);
        }
    }

    /**
     * Copies a damaged metadata file here for an operator to inspect, before a new one replaces it. Moving it would
     * leave its name missing until then. Nothing relies on the copy, so it is not fsynced.
     */
    public void copy(Path file) throws IOException {
        Files.copy(file, unused(file));
    }

    public boolean isEmpty() throws IOException {
        if (!Disk.exists(directory)) {
            return true;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    /** Returns a path here that no other file has, and creates the directory if there is none. */
    private Path unused(Path file) throws IOException {
        Files.createDirectories(directory);
        String name = String.valueOf(file.getFileName());
        Path target = directory.resolve(name);
        for (int n = 1; Disk.exists(target); n++) {
            target = directory.resolve(name + "." + n);
        }
        return target;
    }

    /** Includes the root, because the quarantine directory itself may be new. */
    private void fsync() throws IOException {
        Disk.fsyncRealDirectory(root);
        Disk.fsyncRealDirectory(directory);
    }
}
