package dev.gramme.tools.location;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The place where backups are kept: a {@link Location} whose files are compressed with gzip and, if there is a key,
 * encrypted. An encrypted file begins with eight magic bytes and the id of its key. Uncompressed files, as older
 * versions wrote them, are read too. Thread-safe.
 */
public final class Archive {
    static final Bytes ENCRYPTED = Bytes.utf8("GRAMMEE1");
    static final int BUFFER_BYTES = 64 << 10;

    /** The size and the checksum of a file as it is stored. */
    public record Stored(long bytes, String sha256) {}

    private final Location location;
    private final @Nullable EncryptionKey key;

    public Archive(Location location, @Nullable EncryptionKey key) {
        this.location = location;
        this.key = key;
    }

    public Location location() {
        return location;
    }

    public ArchiveWriter create(String name) throws IOException {
        return new ArchiveWriter(location.create(name), name, key, true);
    }

    public ArchiveReader open(String name) throws IOException {
        InputStream stored = location.open(name);
        try {
            return new ArchiveReader(stored, name, location.describe(name), key);
        } catch (IOException e) {
            stored.close();
            throw e;
        }
    }

    /** Writes a small file. JSON is not compressed unless it is encrypted, so that people and scripts can read it. */
    public void write(String name, byte[] content) throws IOException {
        try (ArchiveWriter file =
                new ArchiveWriter(location.create(name), name, key, key != null || !name.endsWith(".json"))) {
            file.write(content);
            file.commit();
        }
    }

    public byte[] read(String name) throws IOException {
        try (ArchiveReader file = open(name)) {
            return file.read(Integer.MAX_VALUE);
        }
    }

    /** Computes the checksum of a file without decrypting or decompressing it. */
    public String sha256(String name) throws IOException {
        try (DigestInputStream hashed = new DigestInputStream(location.open(name), Hashes.digest("SHA-256"))) {
            hashed.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(hashed.getMessageDigest().digest());
        }
    }

    @Override
    public String toString() {
        return location.describe("");
    }
}
