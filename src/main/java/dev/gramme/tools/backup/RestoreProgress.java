package dev.gramme.tools.backup;

import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;

/**
 * A local file that lists the backup files that a restore has sent, one per line, so that {@link RestoreJob} can skip
 * them after an interruption. Its name is a hash of the backup, the destination and the ring version. Thread-safe.
 */
final class RestoreProgress {
    private static final int IDENTITY_BYTES = 8;

    private final Path file;
    private final Set<String> done = new HashSet<>();
    private boolean isSaving = true;

    /**
     * Reads the progress of earlier runs.
     *
     * @param backup the local directory for the file
     * @param cluster identifies the destination
     * @param ring the version of the ring. A node that has left may have had the only copy of some states, so a restore
     *     starts over after a change of the ring
     */
    RestoreProgress(Path backup, Manifest manifest, String cluster, long ring) throws IOException {
        String begun = manifest.name() + "\n" + cluster + "\n" + ring;
        byte[] identity = Bytes.utf8(begun).sha256().array();
        this.file = backup.resolve("restore-" + HexFormat.of().formatHex(identity, 0, IDENTITY_BYTES) + ".progress");
        if (Files.exists(file)) {
            String text = Files.readString(file);
            // A last line without a newline was cut off when the restore was interrupted.
            done.addAll(text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
        }
    }

    synchronized int files() {
        return done.size();
    }

    synchronized boolean isDone(String name) {
        return done.contains(name);
    }

    /**
     * Records a restored file. The backup may be on a disk that is read-only or full. Then an interrupted restore has
     * to start over.
     */
    synchronized void done(String name) {
        done.add(name);
        if (isSaving) {
            try {
                Files.writeString(
                        file,
                        name + "\n",
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND,
                        LinkOption.NOFOLLOW_LINKS);
            } catch (IOException e) {
                isSaving = false;
                System.err.println("gramme: warning: can't save the progress (" + e + "); the restore continues");
            }
        }
    }

    synchronized void forget() throws IOException {
        done.clear();
        Files.deleteIfExists(file);
    }
}
