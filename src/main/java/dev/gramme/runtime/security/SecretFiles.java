package dev.gramme.runtime.security;

import dev.gramme.client.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.jboss.logging.Logger;

/** Reads secrets of access keys from files, and finds files with secrets that every user of this machine can read. */
public final class SecretFiles {
    private static final Logger LOG = Logger.getLogger("gramme");

    private SecretFiles() {}

    /**
     * Reads the secret of an access key.
     *
     * @throws IOException if the file can't hold one; the message says what to do
     */
    public static String read(Path file) throws IOException {
        return Secrets.read(file);
    }

    /** Whether every user of this machine can read the file. False if the system does not tell. */
    public static boolean isPublic(Path file) {
        // Docker's secrets are visible only inside their container, whose user could not read them otherwise.
        if (file.startsWith("/run/secrets") && Files.exists(Path.of("/.dockerenv"))) {
            return false;
        }
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debugf(e, "the permissions of %s are not known", file);
            return false;
        }
    }

    public static void warnIfPublic(Path file) {
        if (isPublic(file)) {
            LOG.warnf(
                    "every user of this machine can read the secret in %s. To fix this, run: chmod o-r %s", file, file);
        }
    }
}
