package dev.gramme.tools.location;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file of an {@link Archive}: decrypts it, decompresses it, and computes the checksum of the stored bytes. Its
 * errors distinguish between a failing storage, a wrong key and a damaged file.
 */
public final class ArchiveReader implements Closeable {
    private static final int HEADER_BYTES = Archive.ENCRYPTED.size() + EncryptionKey.ID_BYTES;

    private final String description;
    private final StoredBytes stored;
    private final boolean isEncrypted;
    private final InputStream in;

    ArchiveReader(InputStream source, String name, String description, @Nullable EncryptionKey key) throws IOException {
        this.description = description;
        this.stored = new StoredBytes(source);
        InputStream buffered = new BufferedInputStream(stored, Archive.BUFFER_BYTES);
        buffered.mark(HEADER_BYTES);
        byte[] header = Arrays.copyOf(buffered.readNBytes(HEADER_BYTES), HEADER_BYTES);
        this.isEncrypted =
                Bytes.of(Arrays.copyOf(header, Archive.ENCRYPTED.size())).equals(Archive.ENCRYPTED);
        checkKey(key, Bytes.of(Arrays.copyOfRange(header, Archive.ENCRYPTED.size(), HEADER_BYTES)));
        try {
            if (key != null) {
                this.in = new GZIPInputStream(key.decrypt(buffered, name), Archive.BUFFER_BYTES);
            } else {
                buffered.reset();
                boolean isGzip = header[0] == 0x1f && header[1] == (byte) 0x8b;
                this.in = isGzip ? new GZIPInputStream(buffered, Archive.BUFFER_BYTES) : buffered;
            }
        } catch (IOException e) {
            throw explained(e);
        }
    }

    /** With a key, a plain file is refused, because anybody with access to the storage could have written it. */
    private void checkKey(@Nullable EncryptionKey key, Bytes id) throws IOException {
        if (key == null && isEncrypted) {
            throw new DamageException(description + " is encrypted. Name its key with --encryption-key-file");
        }
        if (key != null && !isEncrypted) {
            throw new DamageException(description + " is not encrypted, or is damaged. Read unencrypted backups without"
                    + " --encryption-key-file, and write encrypted ones to a location of their own");
        }
        if (key != null && !key.id().equals(id)) {
            throw new DamageException(
                    description + " was encrypted with another key, or is damaged. Check --encryption-key-file");
        }
    }

    /** Returns fewer bytes only at the end of the file. */
    public byte[] read(int count) throws IOException {
        try {
            return in.readNBytes(count);
        } catch (IOException e) {
            throw explained(e);
        }
    }

    private IOException explained(IOException failure) {
        return stored.failure != null
                ? stored.failure
                : new DamageException(
                        description, isEncrypted ? "its authentication fails" : "it can't be decompressed", failure);
    }

    /** Reads the rest of the file, and returns the SHA-256 of the stored bytes. */
    public String finish() throws IOException {
        stored.transferTo(OutputStream.nullOutputStream());
        return HexFormat.of().formatHex(stored.getMessageDigest().digest());
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /**
     * Hashes the stored bytes, and remembers a failure of the storage, so that it is not reported as a
     * damaged file. Callers never read single bytes.
     */
    private static final class StoredBytes extends DigestInputStream {

        private @Nullable IOException failure;

        StoredBytes(InputStream in) {
            super(in, Hashes.digest("SHA-256"));
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                return super.read(bytes, offset, length);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }
    }
}
