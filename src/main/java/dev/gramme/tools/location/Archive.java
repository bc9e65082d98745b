package dev.gramme.tools.location;

import dev.gramme.model.version.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The place where backups are kept: a {@link Location} whose files are compressed with gzip and, if there is a key,
 * encrypted. An encrypted file begins with eight magic bytes and the id of its key. Uncompressed files, as older
 * versions wrote them, are read too. Thread-safe.
 */
public final class Archive {
    static final Bytes ENCRYPTED = Bytes.utf8("GRAMMEE1");
    static final int BUFFER_BYTES = 64 << 10;

    private final Location location;
    private final @Nullable EncryptionKey key;

    public Archive(Location location, @Nullable EncryptionKey key) {
        this.location = location;
        this.key = key;
    }

    public Location location() {
        return location;
    }

    public boolean isEncrypted() {
        return key != null;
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
        try (Upload file = location.create(name)) {
            OutputStream stored = file.out();
            if (key != null) {
                stored.write(ENCRYPTED.array());
                stored.write(key.id().array());
                stored = key.encrypt(stored, name);
            }
            try (OutputStream out = key == null && name.endsWith(".json") ? stored : new GZIPOutputStream(stored)) {
                out.write(content);
            }
            file.commit();
        }
    }

    public byte[] read(String name) throws IOException {
        try (ArchiveReader file = open(name)) {
            return file.read(Integer.MAX_VALUE);
        }
    }

    /**
     * Compresses and encrypts a part of a file, so that it can be read without the rest.
     *
     * @param place is authenticated too, so that parts can't be exchanged
     */
    public byte[] pack(byte[] content, String place) throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (OutputStream out = new DeflaterOutputStream(
                key == null ? stored : key.encrypt(stored, place),
                deflater,
                Math.min(BUFFER_BYTES, content.length + 1))) {
            out.write(content);
        } finally {
            deflater.end();
        }
        return stored.toByteArray();
    }

    /** Reverses {@link #pack}. */
    public byte[] unpack(byte[] packed, String place) throws DamageException {
        InputStream stored = new ByteArrayInputStream(packed);
        Inflater inflater = new Inflater();
        try (InputStream in = new InflaterInputStream(
                key == null ? stored : key.decrypt(stored, place),
                inflater,
                Math.min(BUFFER_BYTES, packed.length + 1))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new DamageException(
                    location.describe(place), key == null ? "it can't be decompressed" : "its authentication fails", e);
        } finally {
            inflater.end();
        }
    }

    @Override
    public String toString() {
        return location.describe("");
    }
}
