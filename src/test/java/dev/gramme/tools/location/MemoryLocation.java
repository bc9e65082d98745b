package dev.gramme.tools.location;

import dev.gramme.model.version.Bytes;
import dev.gramme.tools.RepeatingTask;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** An object store in memory. It counts bytes, and its writer can be killed. */
public final class MemoryLocation implements Location {
    private record File(Bytes content, Instant modified) {}

    public final LongAdder bytesRead = new LongAdder();
    public final LongAdder bytesWritten = new LongAdder();

    /** Stands for GET and HEAD. */
    public final LongAdder reads = new LongAdder();

    /** After so many, all writes and deletes fail. */
    public final AtomicInteger changesLeft = new AtomicInteger(Integer.MAX_VALUE);

    public volatile InstantSource clock = InstantSource.system();
    /** Only a restore needs one. */
    public volatile @Nullable Path workDirectory;
    /** Runs once, before the next delete. */
    volatile RepeatingTask.Task beforeDelete = () -> {};

    private final Map<String, File> files = new ConcurrentSkipListMap<>();

    /** Flips a bit, and leaves the time of the file as it is. */
    public void flip(String name, long offset) {
        files.get(name).content.array()[(int) offset] ^= 1;
    }

    private byte[] content(String name) throws IOException {
        if (files.get(name) instanceof File file) {
            return file.content.array();
        }
        throw new NoSuchFileException(name);
    }

    private void change() throws IOException {
        if (changesLeft.getAndDecrement() <= 0) {
            throw new IOException("killed");
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return new ByteArrayInputStream(read(name, 0, Integer.MAX_VALUE));
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        reads.increment();
        byte[] content = content(name);
        byte[] part = Arrays.copyOfRange(
                content, (int) Math.min(offset, content.length), (int) Math.min(offset + length, content.length));
        bytesRead.add(part.length);
        return part;
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public Location.Entry find(String name) {
        reads.increment();
        return entry(name);
    }

    private Location.Entry entry(String name) {
        return files.get(name) instanceof File file
                ? new Location.Entry(name.substring(name.indexOf('/') + 1), file.content.size(), file.modified)
                : null;
    }

    @Override
    public List<Location.Entry> list(String folder) {
        return files.keySet().stream()
                .filter(name -> name.startsWith(folder) && name.indexOf('/', folder.length()) < 0)
                .map(this::entry)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public Upload create(String name) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        return new Upload() {
            @Override
            public OutputStream out() {
                return out;
            }

            @Override
            public void commit() throws IOException {
                change();
                // A file that replaces another takes only the difference.
                bytesWritten.add(out.size() - (files.get(name) instanceof File old ? old.content.size() : 0));
                files.put(name, new File(Bytes.of(out.toByteArray()), clock.instant()));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void delete(String name) throws IOException {
        RepeatingTask.Task task = beforeDelete;
        beforeDelete = () -> {};
        task.run();
        change();
        files.remove(name);
    }

    @Override
    public boolean sync(String folder) {
        return true;
    }

    @Override
    public void discardUploads(String folder) {}

    @Override
    public Location.Lock tryLock() throws IOException {
        return LeaseLock.tryAcquire(this);
    }

    @Override
    public Path workDirectory() {
        return Objects.requireNonNull(workDirectory);
    }

    @Override
    public String describe(String name) {
        return "memory/" + name;
    }
}
