package dev.gramme.transport;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Proves that a batch was written by a node with the cluster key. The first byte of a batch says which kind of tag ends
 * it. Not thread-safe: the Mac and the Cipher are kept, because creating them takes longer than sealing a small batch.
 */
final class MessageSeal {

    /** The tag is the first half of an HMAC-SHA256 (RFC 2104, section 5). */
    static final int HMAC = 1;

    /** A random nonce, and the tag of AES-GMAC (NIST SP 800-38D). Since message format 14. */
    static final int GMAC = 2;

    private static final int TAG_BYTES = 16;

    /** Longer than the usual 12 bytes, because no nonce may repeat in the lifetime of a cluster key. */
    private static final int NONCE_BYTES = 16;

    private final SecureRandom random = new SecureRandom();
    private final Mac hmac;
    private final SecretKeySpec gmacKey;
    private final Cipher gmac;

    MessageSeal(Bytes clusterKey) {
        this.hmac = Hashes.hmacSha256(derive(clusterKey, HMAC));
        this.gmacKey = new SecretKeySpec(derive(clusterKey, GMAC), "AES");
        try {
            this.gmac = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES-GCM", e);
        }
    }

    /** Each kind has its own key, so that its tags are worthless where the cluster key seals other things. */
    private static byte[] derive(Bytes clusterKey, int kind) {
        Bytes purpose = Bytes.utf8("gramme transport batch, format " + kind);
        return Hashes.hmacSha256(clusterKey.array()).doFinal(purpose.array());
    }

    static int sizeBytes(int kind) {
        return kind == GMAC ? NONCE_BYTES + TAG_BYTES : TAG_BYTES;
    }

    /** Returns the bytes that must follow the first {@code length} ones. */
    byte[] of(byte[] batch, int length) {
        if (batch[0] == HMAC) {
            hmac.update(batch, 0, length);
            return Arrays.copyOf(hmac.doFinal(), TAG_BYTES);
        }
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] seal = Arrays.copyOf(nonce, NONCE_BYTES + TAG_BYTES);
        try {
            gmac.init(Cipher.ENCRYPT_MODE, gmacKey, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
            gmac.updateAAD(batch, 0, length);
            gmac.doFinal(seal, NONCE_BYTES);
            return seal;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM refused a valid key and a new nonce", e);
        }
    }

    /** Whether the first {@code length} bytes are followed by their seal. Takes the same time for every wrong tag. */
    boolean isValid(byte[] batch, int length) {
        if (batch[0] == HMAC) {
            return MessageDigest.isEqual(of(batch, length), Arrays.copyOfRange(batch, length, length + TAG_BYTES));
        }
        try {
            GCMParameterSpec nonce = new GCMParameterSpec(TAG_BYTES * Byte.SIZE, batch, length, NONCE_BYTES);
            gmac.init(Cipher.DECRYPT_MODE, gmacKey, nonce);
            gmac.updateAAD(batch, 0, length);
            gmac.doFinal(batch, length + NONCE_BYTES, TAG_BYTES);
            return true;
        } catch (GeneralSecurityException wrongTag) {
            return false;
        }
    }
}
