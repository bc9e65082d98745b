package dev.gramme.tools.backup.chain;

import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * An empty file for each data file that was found damaged. The command that finds the damage leaves the marker, and
 * later backups do not build on that file. Thread-safe.
 */
public final class DamageMarkers {
    private static final String FOLDER = "damaged/";

    private final Location location;
    private final Set<String> files = ConcurrentHashMap.newKeySet();

    public DamageMarkers(Location location) throws IOException {
        this.location = location;
        location.list(FOLDER).forEach(marker -> files.add(marker.name()));
    }

    public Set<String> files() {
        return Collections.unmodifiableSet(files);
    }

    /** Returns the files that had been marked at this time, by the clock of the storage. */
    public Set<String> markedBy(Instant time) throws IOException {
        return location.list(FOLDER).stream()
                .filter(marker -> !marker.modified().isAfter(time))
                .map(Location.Entry::name)
                .collect(Collectors.toSet());
    }

    public void add(String file) {
        try {
            if (DataFiles.isName(file) && files.add(file)) {
                location.touch(FOLDER + file);
            }
        } catch (IOException readOnly) {
            System.err.println("gramme: warning: can't write " + location.describe(FOLDER + file)
                    + ", so the next backup may reuse the damaged file. Make that backup with --full");
        }
    }

    /** Removes the marker of a file that is gone, or was repaired. */
    public void remove(String file) {
        try {
            if (files.remove(file)) {
                location.delete(FOLDER + file);
            }
        } catch (IOException readOnly) {
            System.err.println("gramme: warning: can't delete the outdated mark " + location.describe(FOLDER + file));
        }
    }
}
