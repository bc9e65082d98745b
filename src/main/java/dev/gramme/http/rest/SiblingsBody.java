package dev.gramme.http.rest;

import dev.gramme.api.KeyName;
import dev.gramme.api.Siblings;
import dev.gramme.http.AcceptHeader;
import dev.gramme.http.Chunks;
import dev.gramme.http.Reply;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers all siblings of a key at once (300): as JSON, or as {@code multipart/mixed} for clients that want the
 * original bytes.
 */
public final class SiblingsBody {
    private static final String MULTIPART = "multipart/mixed";

    private SiblingsBody() {}

    public static Reply write(Key key, List<Version> siblings, String context, EntityTag.Form form) {
        Reply reply = Reply.of(300, Reply.Ending.SIBLINGS);
        if (form == EntityTag.Form.MULTIPART) {
            String boundary = boundary(siblings);
            return reply.body(MULTIPART + "; boundary=" + boundary, multipart(siblings, boundary));
        }
        Siblings all = new Siblings(
                named(key), context, siblings.stream().map(SiblingsBody::json).toList());
        return reply.body("application/json", new Chunks().addJson(all));
    }

    /** The key is always there in Base64, and also as text if it is UTF-8. */
    public static KeyName named(Key key) {
        return KeyName.of(key.bucket(), key.name().array(), key.sort().array());
    }

    public static Siblings.Sibling json(Version version) {
        Content content = version.content();
        return new Siblings.Sibling(
                version.dot().toString(),
                instant(version).toString(),
                content.tombstone(),
                content.contentType(),
                content.userMetadata(),
                base64(content.value()),
                content.encoding().isEmpty() ? null : content.encoding(),
                content.expiresMillis() == 0 ? null : ContentHeaders.instant(content.expiresMillis()),
                content.tombstone() ? null : KeyName.textOf(content.value().array()));
    }

    public static Instant instant(Version version) {
        return Instant.ofEpochMilli(HybridLogicalClock.millis(version.time()));
    }

    public static boolean wantsMultipart(@Nullable String accept) {
        return AcceptHeader.prefers(accept, MULTIPART);
    }

    private static Chunks multipart(List<Version> siblings, String boundary) {
        Chunks out = new Chunks();
        Consumer<String> line = text -> out.add((text + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        for (Version sibling : siblings) {
            Content content = sibling.content();
            line.accept("--" + boundary);
            line.accept("ETag: " + EntityTag.of(sibling.dot()));
            line.accept("Last-Modified: " + ContentHeaders.httpDate(sibling.time()));
            line.accept(content.tombstone() ? "Gramme-Deleted: true" : "Content-Type: " + content.contentType());
            if (!content.encoding().isEmpty()) {
                line.accept("Content-Encoding: " + content.encoding());
            }
            if (content.expiresMillis() != 0) {
                line.accept(ContentHeaders.EXPIRES + ": " + ContentHeaders.instant(content.expiresMillis()));
            }
            line.accept("Content-Length: " + content.value().size());
            content.userMetadata().forEach((name, value) -> line.accept(ContentHeaders.META + name + ": " + value));
            line.accept("");
            out.add(content.value().array());
            line.accept("");
        }
        line.accept("--" + boundary + "--");
        return out;
    }

    /**
     * Returns a multipart boundary that no value contains. It is made from the siblings' ETag. If a value happens to
     * contain that, a hash of all values is appended.
     */
    private static String boundary(List<Version> siblings) {
        StringBuilder boundary = new StringBuilder("gramme")
                .append(EntityTag.of(siblings, EntityTag.Form.JSON).replace("\"", "-"));
        if (siblings.stream().anyMatch(v -> latin(v.content().value()).contains("--" + boundary))) {
            String hashes = siblings.stream()
                    .map(v -> base64(v.content().value().sha256()))
                    .collect(Collectors.joining());
            boundary.append(HexFormat.of().formatHex(Bytes.utf8(hashes).sha256().array(), 0, 12));
        }
        return boundary.toString();
    }

    private static String latin(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    private static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.array());
    }
}
