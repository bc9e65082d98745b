package dev.gramme.storage.log;

import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.FileStamp;
import dev.gramme.storage.directory.LogSalt;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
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

    /**
     * Accepts a new inode number for a closed segment, if the file under its name still has all its frames. Some file
     * systems, such as sshfs, renumber a file that nobody has open. The same would not do for the open segment: if that
     * is replaced by a copy, later frames go to a file without a name.
     */
    void acceptIfIntact(LogRecovery.Segment closed, LogSalt salt) throws IOException {
        FileStamp known = files.get(closed.file());
        FileStamp found = FileStamp.of(closed.file());
        if (known == null || found == null || Objects.equals(known.inode(), found.inode())) {
            return;
        }
        try (FileChannel channel = FileChannel.open(closed.file(), StandardOpenOption.READ)) {
            if (IntactFrames.of(closed, channel, salt).end() >= closed.bytes()) {
                // The file may really have been replaced by a copy, which its maker has not fsynced. Make it durable
                // before the log relies on it.
                channel.force(/* metaData= */ true);
                Disk.fsyncRealDirectory(Objects.requireNonNull(closed.file().getParent()));
                files.replace(closed.file(), known, found);
            }
        }
    }

    /** @param bytes how much has been written to the file; 0 to check only its name */
    boolean isLost(Path file, long bytes) throws IOException {
        FileStamp stamp = files.get(file);
        // The log may recycle the file during this check, which would look like a loss. It forgets the file first, so
        // the last condition rules that out.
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
