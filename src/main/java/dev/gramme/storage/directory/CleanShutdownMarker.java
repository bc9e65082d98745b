package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Identifies the file {@code closed}, which a clean shutdown leaves, so that the next start can tell it from a copy.
 * All parts are empty if there is no such file, or if the file system does not know them; then the marker matches none.
 *
 * @param inode the file's inode
 * @param changed when the inode last changed, in nanoseconds
 * @param born when the file was created, in nanoseconds
 */
record CleanShutdownMarker(String inode, String changed, String born) {
    private static final String SEPARATOR = "@";
    private static final CleanShutdownMarker NONE = new CleanShutdownMarker("", "", "");

    static CleanShutdownMarker of(Path file) throws IOException {
        if (!Disk.exists(file)) {
            return NONE;
        }
        try {
            return new CleanShutdownMarker(
                    String.valueOf(Files.getAttribute(file, "unix:ino")),
                    nanos(Files.getAttribute(file, "unix:ctime")),
                    // Where the JVM can't tell birth times, this is the time of the last write, which a program can
                    // set.
                    nanos(Files.getAttribute(file, "creationTime")));
        } catch (UnsupportedOperationException | IllegalArgumentException notUnix) {
            return NONE;
        }
    }

    private static String nanos(Object time) {
        return time instanceof FileTime fileTime
                ? String.valueOf(fileTime.to(TimeUnit.NANOSECONDS))
                : String.valueOf(time);
    }

    /** This marker as the file {@code identity} keeps it; empty if it can match none. */
    String text() {
        return inode.isEmpty() ? "" : String.join(SEPARATOR, inode, changed, born);
    }

    /**
     * Returns how long ago the node was shut down; the file must exist. A node without other members skips that many
     * counters, in case its disk is a restored image and it has used them since.
     */
    long microsUntil(Instant now) {
        return ChronoUnit.MICROS.between(Instant.EPOCH.plusNanos(Long.parseLong(changed)), now);
    }

    /**
     * Whether nothing has happened to the file since {@link #text} returned {@code saved}. The birth time is left out,
     * because not all JVMs report the same one.
     */
    boolean matches(String saved) {
        List<String> parts = List.of(saved.split(SEPARATOR, -1));
        return !inode.isEmpty() && parts.size() == 3 && inode.equals(parts.get(0)) && changed.equals(parts.get(1));
    }

    /**
     * Whether {@code saved} was made of this file, though {@code chown} or {@code chmod} may have moved its change time
     * since. If not, the directory is a copy, and all its partitions become incomplete; a mere {@code chown} must not
     * cause that. The inode alone would not do, because a copy may get the same number; its birth time differs.
     */
    boolean isSameFile(String saved) {
        List<String> parts = List.of(saved.split(SEPARATOR, -1));
        return matches(saved)
                || (!inode.isEmpty() && parts.size() == 3 && inode.equals(parts.get(0)) && born.equals(parts.get(2)));
    }
}
