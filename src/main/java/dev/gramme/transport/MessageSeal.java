package dev.gramme.transport;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;

/**
 * Proves that bytes were written by a node with the cluster key, by the first {@value #TAG_BYTES} bytes of an
 * HMAC-SHA256 (RFC 2104, section 5, allows half of it). Not thread-safe: the Mac is kept, because creating one with its
 * key takes longer than sealing a small batch.
 */
final class MessageSeal {
    static final int TAG_BYTES = 16;

    /**
     * The key is derived from the cluster key and this text, so that a tag made here is worthless where the cluster key
     * seals other things.
     */
    private static final String PURPOSE = "gramme transport batch, format 1";

    private final Mac mac;

    MessageSeal(Bytes clusterKey) {
        Mac derivation = Hashes.hmacSha256(clusterKey.array());
        this.mac = Hashes.hmacSha256(derivation.doFinal(PURPOSE.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Returns the tag of the first {@code length} bytes. */
    byte[] tag(byte[] array, int length) {
        mac.update(array, 0, length);
        return Arrays.copyOf(mac.doFinal(), TAG_BYTES);
    }

    /**
     * Whether the first {@code length} bytes are followed by their tag. The comparison takes the same time for every
     * wrong tag.
     */
    boolean isValid(byte[] array, int length) {
        return MessageDigest.isEqual(tag(array, length), Arrays.copyOfRange(array, length, length + TAG_BYTES));
    }
}
