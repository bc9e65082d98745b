package dev.gramme.tools.location;

import dev.gramme.model.version.Hashes;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.util.HexFormat;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file of an {@link Archive}: compresses it, encrypts it if there is a key, and computes the size and the
 * checksum of the stored bytes for the manifest. Closing it without a commit discards the file.
 */
public final class ArchiveWriter implements Closeable {
    private final Upload upload;
    private final StoredBytes stored;
    private final OutputStream out;

    ArchiveWriter(Upload upload, String name, @Nullable EncryptionKey key, boolean compresses) throws IOException {
        this.upload = upload;
        this.stored = new StoredBytes(upload.out());
        OutputStream packed = stored;
        if (key != null) {
            stored.write(Archive.ENCRYPTED.array());
            stored.write(key.id().array());
            packed = key.encrypt(stored, name);
        }
        this.out = compresses ? new FastGzip(packed) : packed;
    }

    public void write(byte[] bytes) throws IOException {
        out.write(bytes);
    }

    public Archive.Stored commit() throws IOException {
        out.close();
        upload.commit();
        return new Archive.Stored(
                stored.count, HexFormat.of().formatHex(stored.getMessageDigest().digest()));
    }

    @Override
    public void close() throws IOException {
        upload.close();
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, Archive.BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    private static final class StoredBytes extends DigestOutputStream {
        private long count;

        StoredBytes(OutputStream out) {
            super(out, Hashes.digest("SHA-256"));
        }

        @Override
        public void write(int value) throws IOException {
            super.write(value);
            count++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            super.write(bytes, offset, length);
            count += length;
        }
    }
}
