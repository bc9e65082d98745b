package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Explains a denied access by the users involved. It gives their ids, because a container has its own names. */
final class Ownership {
    private Ownership() {}

    /** Empty after any other failure, and on systems other than Linux. */
    static Optional<String> remedy(Path dataDirectory, IOException failure) {
        if (!(failure instanceof AccessDeniedException denied) || denied.getFile() == null) {
            return Optional.empty();
        }
        Path file = Path.of(denied.getFile());
        // The file could not be created, or can't be seen. The nearest directory above it is then the one that denies
        // access.
        while (!Files.exists(file) && file.getParent() instanceof Path parent) {
            file = parent;
        }
        try {
            return Optional.of(remedy(dataDirectory, file, ownerOf(file), ownerOf(Path.of("/proc/self"))));
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException notLinux) {
            return Optional.empty();
        }
    }

    private static String remedy(Path dataDirectory, Path file, Object owner, Object user) {
        return "This process runs as user " + user + ", and " + file + " belongs to user " + owner + ". "
                + (owner.equals(user)
                        ? "Allow its owner to read and write it"
                        : "Run the node as that user, or give the data directory to this one: chown -R " + user + " "
                                + dataDirectory);
    }

    private static Object ownerOf(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid");
    }
}
