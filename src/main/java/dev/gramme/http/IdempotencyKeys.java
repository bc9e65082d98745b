package dev.gramme.http;

import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Gives every write an idempotency key, which is stored with the new version so that a retry is recognised and not
 * applied twice.
 *
 * <p>It is the client's {@code Idempotency-Key} if there is one. Otherwise the node makes one, from 12 characters that
 * are chosen at random when the process starts, and a counter. These keys are text, so that an answer can carry one
 * when the outcome of a write is unknown, and the client can send it back.
 */
@ApplicationScoped
public class IdempotencyKeys {
    public static final String HEADER = "Idempotency-Key";

    private final String process = text(random(9));
    private final AtomicLong count = new AtomicLong();

    /** The request's own key, or a new one that is unique in the cluster. */
    public Bytes of(@Nullable String header) {
        if (header == null) {
            return Bytes.utf8(process + Long.toString(count.incrementAndGet(), Character.MAX_RADIX));
        }
        if (header.isEmpty() || header.length() > Content.MAX_IDEMPOTENCY_KEY_BYTES) {
            String detail =
                    HEADER + " must have 1 to " + Content.MAX_IDEMPOTENCY_KEY_BYTES + " bytes, not " + header.length();
            throw ProblemKind.BAD_HEADER.exception(detail);
        }
        // The server decodes headers as ISO-8859-1 and encodes them so again, which keeps every byte.
        return Bytes.of(header.getBytes(StandardCharsets.ISO_8859_1));
    }

    public static String header(Bytes key) {
        return new String(key.array(), StandardCharsets.ISO_8859_1);
    }

    /**
     * Derives a name for what a request creates: the key of a value that is written by {@code POST}, or the id of a
     * bulk delete. The same idempotency key gives the same name, so a retried request does not create a second one.
     */
    public static String nameFor(String bucket, Bytes idempotencyKey) {
        byte[] both = (bucket + '\0' + header(idempotencyKey)).getBytes(StandardCharsets.ISO_8859_1);
        return text(Arrays.copyOf(Bytes.of(both).sha256().array(), 16));
    }

    private static byte[] random(int bytes) {
        byte[] random = new byte[bytes];
        new SecureRandom().nextBytes(random);
        return random;
    }

    private static String text(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
