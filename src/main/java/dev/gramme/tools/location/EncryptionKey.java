package dev.gramme.tools.location;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.subtle.Hkdf;
import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

/**
 * Encrypts and authenticates files with Tink's streaming AEAD (AES-256-GCM with HKDF-SHA256), which derives a new key
 * for each file. A file's name is authenticated too, so files can't be exchanged.
 */
public final class EncryptionKey {
    static final int ID_BYTES = 8;
    private static final int KEY_BYTES = 32;
    private static final int MAX_FILE_BYTES = 4_096;
    private static final int SEGMENT_BYTES = 64 << 10;

    private final StreamingAead cipher;
    private final Bytes id;

    private EncryptionKey(byte[] secret) throws GeneralSecurityException {
        this.cipher = new AesGcmHkdfStreaming(secret, "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0);
        this.id = Bytes.of(Hkdf.computeHkdf(
                "HmacSha256", secret, null, Bytes.utf8("gramme key id").array(), ID_BYTES));
    }

    /** Reads random bytes, or a text. A text stays the same key whatever white space an editor adds. */
    public static EncryptionKey read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            // A byte-order mark of UTF-16 begins with 0xfe or 0xff.
            boolean isUtf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
            String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                    .replaceAll("[\\s\\uFEFF]", "");
            byte[] secret = text.matches("\\p{Graph}*") ? Bytes.utf8(text).array() : bytes;
            if (secret.length < KEY_BYTES || bytes.length > MAX_FILE_BYTES) {
                throw new IOException(file + " must hold a random key of " + KEY_BYTES + " to " + MAX_FILE_BYTES
                        + " bytes. Create one with: openssl rand -base64 32");
            }
            return new EncryptionKey(secret);
        } catch (GeneralSecurityException e) {
            throw new IOException("can't use the key in " + file + ": " + e.getMessage(), e);
        }
    }

    /** Tells a wrong key from a damaged file. It reveals nothing of the key. */
    Bytes id() {
        return id;
    }

    OutputStream encrypt(OutputStream out, String name) throws IOException {
        try {
            return cipher.newEncryptingStream(out, Bytes.utf8(name).array());
        } catch (GeneralSecurityException e) {
            throw new IOException("can't encrypt " + name + ": " + e.getMessage(), e);
        }
    }

    InputStream decrypt(InputStream in, String name) throws IOException {
        try {
            return cipher.newDecryptingStream(in, Bytes.utf8(name).array());
        } catch (GeneralSecurityException e) {
            throw new IOException("can't decrypt " + name + ": " + e.getMessage(), e);
        }
    }
}
