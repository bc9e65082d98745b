package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/** The disk that the log and the stores write to. Tests replace it by one that fails. */
public interface Disk {
    /** Creates a file of the log. */
    LogFile create(Path file) throws IOException;

    /** Opens a file of the log that exists. */
    LogFile open(Path file) throws IOException;

    /** Free bytes on the disk that holds {@code directory}. */
    long usableBytes(Path directory) throws IOException;

    /**
     * How many files and connections this process may have open at once. Under a low limit the node keeps fewer
     * partition files open, so that they leave descriptors for connections.
     */
    default int maxOpenFiles() {
        return OpenFilesLimit.read(Path.of("/proc/self/limits"));
    }

    /**
     * The name by which H2 opens {@code file}: normally its path. H2 does its own I/O, so a test puts the scheme of an
     * H2 {@code FilePath} before the path to make that I/O fail too.
     */
    String storeName(Path file);

    /** Deletes {@code file} if it exists. Durable when this returns. */
    default void delete(Path file) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (Files.deleteIfExists(file) && directory != null) {
            fsyncRealDirectory(directory);
        }
    }

    /** Puts {@code file} in the place of {@code replaced}. {@link #fsyncDirectory} makes that durable. */
    default void replace(Path file, Path replaced) throws IOException {
        Files.move(file, replaced, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Makes the names of the files in {@code directory} durable. */
    default void fsyncDirectory(Path directory) throws IOException {
        fsyncRealDirectory(directory);
    }

    /** A file that is written at given positions, and fsynced. */
    interface LogFile extends AutoCloseable {
        /** Writes all of {@code source} at {@code position}. If it fails, any part may have been written. */
        void write(ByteBuffer source, long position) throws IOException;

        /** Writes zeros, as room for later writes. */
        default void writeZeros(int bytes, long position) throws IOException {
            write(ByteBuffer.allocate(bytes), position);
        }

        /** Fsyncs the contents, and the size if it changed. */
        void fsync() throws IOException;

        void truncate(long size) throws IOException;

        @Override
        void close() throws IOException;
    }

    /**
     * Whether {@code failure} or one of its causes says that the disk is full. The JDK tells it only in the message.
     */
    static boolean isFull(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage();
            if (cause instanceof IOException && message != null) {
                String text = message.toLowerCase(Locale.ROOT);
                if (text.contains("no space left") || text.contains("quota exceeded")) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Makes the names in {@code directory} durable. Until then, a crash may undo that a file was created, renamed or
     * deleted.
     */
    static void fsyncRealDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(/* metaData= */ true);
        }
    }

    /** Unlike {@link Files#exists}, this never mistakes an I/O error for a missing file. */
    static boolean exists(Path file) throws IOException {
        try {
            file.getFileSystem().provider().checkAccess(file);
            return true;
        } catch (NoSuchFileException absent) {
            return false;
        }
    }

    /** Like {@link Files#readAllBytes}, but every failure names the file. */
    static byte[] readAll(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (FileSystemException named) {
            throw named;
        } catch (IOException failure) {
            throw new IOException(file + ": " + failure.getMessage(), failure);
        }
    }

    Disk REAL = new Disk() {
        @Override
        public LogFile create(Path file) throws IOException {
            return new ChannelFile(FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
        }

        @Override
        public LogFile open(Path file) throws IOException {
            return new ChannelFile(FileChannel.open(file, StandardOpenOption.WRITE));
        }

        @Override
        public long usableBytes(Path directory) throws IOException {
            // File returns 0 both for an error and for a full disk. The file store tells them apart, but is slow to
            // find.
            long bytes = directory.toFile().getUsableSpace();
            return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
        }

        @Override
        public String storeName(Path file) {
            return file.toAbsolutePath().toString();
        }
    };

    /** A {@link LogFile} on a file channel. */
    record ChannelFile(FileChannel channel) implements LogFile {
        private static final int PAGE_BYTES = 4 << 10;

        /**
         * Writes one page at a time. After a long write, Linux caches the file in large folios (groups of pages), and
         * each later fsync of a small frame would have to walk a whole one.
         */
        @Override
        public void writeZeros(int bytes, long position) throws IOException {
            ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
            for (int done = 0; done < bytes; done += PAGE_BYTES) {
                write(page.clear().limit(Math.min(PAGE_BYTES, bytes - done)), position + done);
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long at = position;
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
        }

        @Override
        public void fsync() throws IOException {
            channel.force(/* metaData= */ false);
        }

        @Override
        public void truncate(long size) throws IOException {
            channel.truncate(size);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
