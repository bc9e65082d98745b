package dev.gramme.runtime.vitals;

import dev.gramme.storage.directory.OpenFilesLimit;
import java.io.File;
import java.nio.file.Path;

/** Counts this process's file descriptors on Linux, even when none is left to read {@code /proc} with. */
public final class FileDescriptors {
    private static final Path LIMITS = Path.of("/proc/self/limits");

    private final File directory = new File("/proc/self/fd");
    private long lastLimit = OpenFilesLimit.read(LIMITS);

    public Sensors.Use read() {
        int limit = OpenFilesLimit.read(LIMITS);
        if (limit != Integer.MAX_VALUE) {
            lastLimit = limit;
            return new Sensors.Use(count(), limit);
        }
        boolean isExhausted = directory.isDirectory() && directory.list() == null;
        long used = isExhausted ? count() : 0;
        return new Sensors.Use(used, isExhausted ? used : limit);
    }

    /** Recent kernels give the number as the size of the directory, which saves listing it. */
    private long count() {
        long size = directory.length();
        if (size > 0) {
            return size;
        }
        String[] names = directory.list();
        return names == null ? lastLimit : names.length;
    }
}
