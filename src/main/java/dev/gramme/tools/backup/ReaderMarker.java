package dev.gramme.tools.backup;

import dev.gramme.tools.RepeatingTask;
import dev.gramme.tools.location.Location;
import java.io.Closeable;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An empty file next to the backups that keeps {@code gramme backup --keep} from removing one of them ({@link Pruning})
 * while a restore or an export reads it. The reader renews the file every few minutes, and deletes it at the end.
 *
 * <p>No lock is needed. A reader writes its marker and then looks for the backup's manifest, the list of its files;
 * pruning deletes the manifest and then looks for markers. So at least one of them sees the other.
 */
public final class ReaderMarker implements Closeable {
    /** The marker of a killed reader protects its backup for so long, and so lets it resume. */
    static final Duration LIFETIME = Duration.ofHours(1);

    private static final Duration RENEWAL = Duration.ofMinutes(5);
    private static final Pattern NAME = Pattern.compile("reading-(.+)-[0-9a-f]{16}");

    private final Location location;
    private final String file;
    /** Null if the location is read-only. */
    private @Nullable RepeatingTask renewals;

    private ReaderMarker(Location location, String backup) {
        this.location = location;
        this.file = "reading-" + backup + "-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    }

    static ReaderMarker set(Location location, String backup) throws IOException {
        ReaderMarker marker = new ReaderMarker(location, backup);
        try {
            marker.write();
            marker.renewals = new RepeatingTask(RENEWAL, marker::write);
        } catch (IOException readOnly) {
            System.err.println("gramme: warning: can't write to " + location.describe("")
                    + ", so a backup with --keep may remove " + backup + " while it is read");
        }
        if (location.find(Manifest.file(backup)) == null) {
            marker.close();
            throw new IOException("backup " + backup + " has just been removed. Choose a later one");
        }
        return marker;
    }

    /** Returns the backup that a file marks; null if it is no marker. */
    static @Nullable String backupOf(String file) {
        Matcher name = NAME.matcher(file);
        return name.matches() ? name.group(1) : null;
    }

    private void write() throws IOException {
        location.touch(file);
    }

    @Override
    public void close() {
        if (renewals != null) {
            renewals.close();
            try {
                location.delete(file);
            } catch (IOException e) {
                System.err.println(
                        "gramme: warning: can't delete " + location.describe(file) + "; it expires in an hour");
            }
        }
    }
}
