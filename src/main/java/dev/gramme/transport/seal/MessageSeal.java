package dev.gramme.transport.seal;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Mac;

/**
 * Authenticates a batch. The sender appends a <i>seal</i>, a message authentication code under the cluster key. Nothing
 * is encrypted. The first byte of a batch says which kind of seal ends it; older versions know fewer kinds. Not
 * thread-safe: the Mac is kept, because creating one takes longer than sealing a small batch.
 */
public final class MessageSeal {

    /** The tag is the first half of an HMAC-SHA256 (RFC 2104, section 5). */
    public static final int HMAC = 1;

    /** AES-GMAC with a random nonce, under one key for the whole cluster. Only for peers with message format 14. */
    public static final int GMAC = 2;

    /** AES-GMAC under {@link GmacSubkeys}. Since message format 15. */
    public static final int SUBKEY_GMAC = 3;

    private static final int HMAC_BYTES = 16;

    private final SecureRandom random = new SecureRandom();
    private final Mac hmac;
    private final Gmac gmac;
    private final GmacSubkeys subkeys;

    public MessageSeal(Bytes clusterKey) {
        this.hmac = Hashes.hmacSha256(derive(clusterKey, HMAC));
        this.gmac = new Gmac(derive(clusterKey, GMAC), Gmac.PREFIX_BYTES);
        this.subkeys = new GmacSubkeys(clusterKey);
    }

    /** Each kind has its own key, so that its tags are worthless where the cluster key seals other things. */
    private static byte[] derive(Bytes clusterKey, int kind) {
        Bytes purpose = Bytes.utf8("gramme transport batch, format " + kind);
        return Hashes.hmacSha256(clusterKey.array()).doFinal(purpose.array());
    }

    public static int sizeBytes(int kind) {
        return kind == GMAC || kind == SUBKEY_GMAC ? Gmac.SEAL_BYTES : HMAC_BYTES;
    }

    /** Returns the bytes that must follow the first {@code length} ones. */
    public byte[] of(byte[] batch, int length) {
        return switch (batch[0]) {
            case SUBKEY_GMAC -> subkeys.seal(batch, length);
            case GMAC -> gmac.seal(batch, length, randomNonce());
            default -> hmac(batch, length);
        };
    }

    /** Whether the first {@code length} bytes are followed by their seal. Takes the same time for every wrong tag. */
    public boolean isValid(byte[] batch, int length) {
        return switch (batch[0]) {
            case SUBKEY_GMAC -> subkeys.isValid(batch, length);
            case GMAC -> gmac.isValid(batch, length);
            default ->
                MessageDigest.isEqual(hmac(batch, length), Arrays.copyOfRange(batch, length, length + HMAC_BYTES));
        };
    }

    private byte[] hmac(byte[] batch, int length) {
        hmac.update(batch, 0, length);
        return Arrays.copyOf(hmac.doFinal(), HMAC_BYTES);
    }

    private byte[] randomNonce() {
        byte[] nonce = new byte[Gmac.PREFIX_BYTES];
        random.nextBytes(nonce);
        return nonce;
    }
}
