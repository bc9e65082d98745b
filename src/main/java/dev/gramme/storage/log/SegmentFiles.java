package dev.gramme.storage.log;

import dev.gramme.storage.directory.FileStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Remembers which file each segment of the log has, to notice when another program deletes, replaces or empties it. The
 * log forgets a file before it renames or deletes that itself, so a check needs no lock. Thread-safe.
 */
final class SegmentFiles {
    private final ConcurrentNavigableMap<Path, FileStamp> files = new ConcurrentSkipListMap<>();

    void add(Path file) throws IOException {
        files.put(file, FileStamp.ofExisting(file));
    }

    void forget(Path file) {
        files.remove(file);
    }

    List<Path> newestFirst() {
        return List.copyOf(files.descendingKeySet());
    }

    /** @param bytes how much has been written to the file; 0 to check only its name */
    boolean isLost(Path file, long bytes) throws IOException {
        FileStamp stamp = files.get(file);
        return stamp != null
                && (!stamp.isAt(file) || (bytes > 0 && wasTruncated(file, bytes)))
                && stamp.equals(files.get(file));
    }

    /** The next frame gives an emptied file its size back, but leaves zeros in place of the header. */
    private static boolean wasTruncated(Path file, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer start = ByteBuffer.allocate(Long.BYTES);
            channel.read(start, 0);
            return channel.size() < bytes || start.getLong(0) == 0;
        }
    }
}
