package dev.gramme.storage.log;

import dev.gramme.storage.directory.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A disk that counts, and that can be full. */
final class CountingDisk implements Disk {
    int created;
    int fsynced;
    volatile boolean full;
    /** The offsets at which each write began and ended. */
    final List<List<Long>> writes = new ArrayList<>();

    @Override
    public LogFile create(Path file) throws IOException {
        created++;
        return new CountingFile(REAL.create(file));
    }

    @Override
    public LogFile open(Path file) throws IOException {
        return new CountingFile(REAL.open(file));
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return REAL.usableBytes(directory);
    }

    @Override
    public String storeName(Path file) {
        return REAL.storeName(file);
    }

    private final class CountingFile implements LogFile {
        private final LogFile real;

        CountingFile(LogFile real) {
            this.real = real;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            if (full) {
                throw new IOException("No space left on device");
            }
            writes.add(List.of(position, position + source.remaining()));
            real.write(source, position);
        }

        @Override
        public void fsync() throws IOException {
            fsynced++;
            real.fsync();
        }

        @Override
        public void truncate(long size) throws IOException {
            real.truncate(size);
        }

        @Override
        public void close() throws IOException {
            real.close();
        }
    }
}
