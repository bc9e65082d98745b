package dev.gramme.cli.bulk;

import dev.gramme.cli.LocationFlags;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.location.Upload;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** The destination of an export. A file appears only when it is complete, so a killed export leaves none. */
final class ExportFile implements Closeable {
    static final String STANDARD_OUTPUT = "-";
    private static final Set<String> OUTPUT_NAMES =
            Set.of(STANDARD_OUTPUT, "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");

    private final OutputStream out;
    /** Null if the destination is not a regular file, such as standard output or a pipe. */
    private final @Nullable Upload upload;

    private ExportFile(OutputStream out, @Nullable Upload upload) {
        this.out = out;
        this.upload = upload;
    }

    static ExportFile open(Address given, LocationFlags locations) throws IOException {
        if (OUTPUT_NAMES.contains(given.text())) {
            return new ExportFile(new BufferedOutputStream(System.out), null);
        }
        Path path = Path.of(given.text());
        boolean existsHere = !given.isInS3() && Files.exists(path);
        if (given.fileName().isEmpty() || (existsHere && Files.isDirectory(path))) {
            throw new IOException(given + " is a directory: name a file in it");
        }
        if (existsHere && !Files.isRegularFile(path)) {
            return new ExportFile(new BufferedOutputStream(Files.newOutputStream(path)), null);
        }
        // A symbolic link stays, and the file behind it is replaced.
        Address target = existsHere ? new Address(path.toRealPath().toString()) : given;
        Upload upload = locations.open(target.folder()).create(target.fileName());
        boolean isPacked = given.text().toLowerCase(Locale.ROOT).endsWith(".gz");
        return new ExportFile(isPacked ? new GZIPOutputStream(upload.out(), 1 << 16) : upload.out(), upload);
    }

    boolean isFile() {
        return upload != null;
    }

    synchronized void write(byte[] lines) throws IOException {
        out.write(lines);
        // A PrintStream throws no exception when its reader has gone.
        if (upload == null && System.out.checkError()) {
            throw new IOException("standard output was closed, or its disk is full");
        }
    }

    /** Makes the file durable, and gives it its name. */
    void complete() throws IOException {
        if (upload == null) {
            out.flush();
        } else {
            out.close();
            upload.commit();
        }
    }

    @Override
    public void close() throws IOException {
        if (upload != null) {
            upload.close();
        }
    }
}
