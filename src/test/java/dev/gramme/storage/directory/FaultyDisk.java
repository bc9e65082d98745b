package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.h2.store.fs.FileBase;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;
import org.jspecify.annotations.Nullable;

/**
 * A disk that fails on request, for the log and, through a file scheme of H2, for the stores. H2's schemes are global,
 * so only one such disk can be in use. {@link PowerFailureDisk} also loses what was not fsynced.
 */
public sealed class FaultyDisk implements Disk permits PowerFailureDisk {
    private static final String SCHEME = "faulty";

    private static volatile FaultyDisk current;

    /** How many writes and fsyncs still succeed. After that nothing reaches the disk, as if the process were dead. */
    public final AtomicLong left = new AtomicLong(Long.MAX_VALUE);
    /** Free bytes. A larger write stores what fits, and fails. */
    public final AtomicLong free = new AtomicLong(Long.MAX_VALUE);

    /** Unlike {@link #free}, this gets the space of deleted files back. */
    public volatile @Nullable Volume volume;

    public volatile boolean fsyncFails;
    public volatile boolean storesFail;
    /** By the name of a store's file: the failure of an attempt to open it. */
    public volatile Function<String, @Nullable IOException> opening = name -> null;

    public volatile BiFunction<String, Long, @Nullable IOException> reading = (name, place) -> null;
    public volatile Predicate<String> writingTakesTooMuchMemory = name -> false;
    public volatile Predicate<String> readOnly = name -> false;
    /** The failure of an attempt to create a log segment, or to write to an old one. */
    public volatile Supplier<@Nullable IOException> creating = () -> null;

    public volatile int maxOpenFiles = Integer.MAX_VALUE;
    /** How many of the stores' files are open. */
    public final AtomicLong open = new AtomicLong();

    private final Set<Path> names = ConcurrentHashMap.newKeySet();

    public FaultyDisk() {
        current = this;
        FilePath.register(new FaultyPath());
    }

    /** Sees each change of one file before the real file does, and decides what an fsync does. */
    interface PageCache {
        default void write(ByteBuffer source, long position) {}

        default void truncate(long size) {}

        default void fsync(Fsync real) throws IOException {
            real.run();
        }
    }

    interface Fsync {
        void run() throws IOException;
    }

    /** Returns the cache of a file that has just been opened. */
    PageCache cacheOf(Path file, boolean isNew) throws IOException {
        return new PageCache() {};
    }

    @Override
    public LogFile create(Path file) throws IOException {
        checkLogMayOpen();
        return new FaultyFile(file, REAL.create(file), cacheOf(file, true));
    }

    @Override
    public LogFile open(Path file) throws IOException {
        checkLogMayOpen();
        return new FaultyFile(file, REAL.open(file), cacheOf(file, false));
    }

    private void checkLogMayOpen() throws IOException {
        operate();
        IOException refusal = creating.get();
        if (refusal != null) {
            throw refusal;
        }
    }

    @Override
    public void delete(Path file) throws IOException {
        operate();
        REAL.delete(file);
    }

    @Override
    public int maxOpenFiles() {
        return maxOpenFiles;
    }

    @Override
    public void fsyncDirectory(Path directory) throws IOException {
        REAL.fsyncDirectory(directory);
        try (Stream<Path> all = Files.list(directory)) {
            all.forEach(names::add);
        }
    }

    /**
     * Deletes the files in {@code directory} that were created since their names were fsynced last, as a power failure
     * does.
     */
    public void loseNames(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file :
                    all.filter(each -> !names.contains(each.toAbsolutePath())).toList()) {
                Files.delete(file);
            }
        }
    }

    private int take(int wanted) {
        long before = free.getAndUpdate(bytes -> Math.max(0, bytes - wanted));
        return (int) Math.min(wanted, before);
    }

    /** Counts one operation against {@link #left}. */
    final void operate() throws IOException {
        if (left.decrementAndGet() < 0) {
            throw new IOException("the process is dead");
        }
    }

    @Override
    public long usableBytes(Path directory) {
        return volume instanceof Volume limited ? limited.freeBytes() : free.get();
    }

    @Override
    public String storeName(Path file) {
        return SCHEME + ":" + file.toAbsolutePath();
    }

    private final class FaultyFile implements LogFile {
        private final Path path;
        private final LogFile real;
        private final PageCache cache;

        FaultyFile(Path path, LogFile real, PageCache cache) {
            this.path = path;
            this.real = real;
            this.cache = cache;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            operate();
            int wanted = source.remaining();
            if (volume instanceof Volume limited) {
                limited.allocate(position + wanted - path.toFile().length());
            }
            int fits = take(wanted);
            ByteBuffer stored = fits < wanted ? source.slice(source.position(), fits) : source;
            if (fits > 0) {
                cache.write(stored, position);
                real.write(stored, position);
            }
            if (fits < wanted) {
                throw new IOException("No space left on device");
            }
        }

        @Override
        public void fsync() throws IOException {
            operate();
            if (fsyncFails) {
                throw new IOException("Input/output error");
            }
            cache.fsync(real::fsync);
        }

        @Override
        public void truncate(long size) throws IOException {
            operate();
            cache.truncate(size);
            real.truncate(size);
        }

        @Override
        public void close() throws IOException {
            real.close();
        }
    }

    /** The file scheme for H2. */
    public static final class FaultyPath extends FilePathWrapper {
        @Override
        public String getScheme() {
            return SCHEME;
        }

        @Override
        public FileChannel open(String mode) throws IOException {
            FaultyDisk disk = current;
            IOException refusal = disk.opening.apply(getName());
            if (refusal != null) {
                throw refusal;
            }
            Path path = Path.of(getBase().toString());
            boolean isNew = Files.notExists(path);
            return new FaultyChannel(super.open(mode), disk, disk.cacheOf(path, isNew), getName());
        }

        @Override
        public boolean canWrite() {
            return super.canWrite() && !current.readOnly.test(getName());
        }
    }

    private static final class FaultyChannel extends FileBase {
        private final FileChannel real;
        private final FaultyDisk disk;
        private final PageCache cache;
        private final String file;

        FaultyChannel(FileChannel real, FaultyDisk disk, PageCache cache, String file) {
            this.real = real;
            this.disk = disk;
            this.cache = cache;
            this.file = file;
            disk.open.incrementAndGet();
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            return real.read(target);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            IOException failure = disk.reading.apply(file, position);
            if (failure != null) {
                throw failure;
            }
            return real.read(target, position);
        }

        @Override
        public int write(ByteBuffer source) throws IOException {
            admit(source, real.position());
            return real.write(source);
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            admit(source, position);
            return real.write(source, position);
        }

        private void admit(ByteBuffer source, long position) throws IOException {
            disk.operate();
            if (disk.writingTakesTooMuchMemory.test(file)) {
                throw new OutOfMemoryError("Java heap space");
            }
            if (disk.volume instanceof Volume limited) {
                limited.allocate(position + source.remaining() - real.size());
            }
            if (disk.take(source.remaining()) < source.remaining()) {
                throw new IOException("No space left on device");
            }
            cache.write(source, position);
        }

        @Override
        public void force(boolean metadata) throws IOException {
            disk.operate();
            if (disk.storesFail) {
                throw new IOException("Input/output error");
            }
            cache.fsync(() -> real.force(metadata));
        }

        @Override
        public long position() throws IOException {
            return real.position();
        }

        @Override
        public FileChannel position(long position) throws IOException {
            real.position(position);
            return this;
        }

        @Override
        public long size() throws IOException {
            return real.size();
        }

        @Override
        public FileChannel truncate(long size) throws IOException {
            disk.operate();
            cache.truncate(size);
            real.truncate(size);
            return this;
        }

        @Override
        public FileLock tryLock(long position, long size, boolean shared) throws IOException {
            return real.tryLock(position, size, shared);
        }

        @Override
        protected void implCloseChannel() throws IOException {
            disk.open.decrementAndGet();
            real.close();
        }
    }
}
