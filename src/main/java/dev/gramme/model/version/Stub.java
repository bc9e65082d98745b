package dev.gramme.model.version;

import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A <em>stub</em> is what an owner keeps of an expired value until its purge: the same version, with checksums in place
 * of the value, its type and its metadata. It still replaces what the value has replaced, and still recognises a retry.
 *
 * <ul>
 *   <li>Its state has the same digest as before, so owners need not agree on stubs, and anti-entropy sees no change.
 *   <li>Its value is empty, so it loses a merge against any whole copy ({@link Version#preferred}). That keeps a value
 *       that was renewed elsewhere, and no node can make another one discard anything.
 *   <li>It has expired by every clock, and can't be renewed.
 * </ul>
 *
 * <p>The checksums are part of the content type, as words of eight hexadecimal digits: the value's size, its CRC32C,
 * its {@link Content#valueDigest}, and the hash codes of the type and of each name and value in the metadata.
 */
public final class Stub {
    /** Begins the content type of a stub. Clients can't use it. */
    public static final String TYPE = "gramme/stub;";

    /** Smaller values are not worth another write. */
    public static final int MIN_BYTES = 128;

    public static final long NEVER = Long.MAX_VALUE;

    private static final int WORD_CHARS = 8;
    private static final int SIZE = 0;
    private static final int CHECKSUM = 1;
    private static final int VALUE_DIGEST = 2;
    private static final int FIRST_HASH_CODE = 3;

    private Stub() {}

    /** Returns the earliest expiry among the values that can become stubs; {@link #NEVER} if there are none. */
    public static long firstExpiry(VersionSet state) {
        long first = NEVER;
        for (Version sibling : state.siblings()) {
            if (canReplace(sibling.content())) {
                first = Math.min(first, sibling.content().expiresMillis());
            }
        }
        return first;
    }

    /** Returns the state with stubs for the values that had expired by {@code wallMillis}. */
    public static VersionSet inPlaceOfExpired(VersionSet state, long wallMillis) {
        List<Version> siblings = state.siblings().stream()
                .map(sibling -> sibling.content().isExpired(wallMillis) ? of(sibling) : sibling)
                .toList();
        return new VersionSet(state.context(), siblings, state.replaced(), state.register());
    }

    /** Returns the version's stub, or the version itself if it gets none. */
    public static Version of(Version version) {
        return canReplace(version.content()) ? ofAnySize(version) : version;
    }

    /** As {@link #of}, also for a value that is too small to save space, but must be erased. */
    public static Version ofAnySize(Version version) {
        Content whole = version.content();
        if (!mayReplace(whole)) {
            return version;
        }
        Bytes value = whole.value();
        StringBuilder type = new StringBuilder(TYPE);
        append(type, value.size(), value.crc32c(), whole.valueDigest());
        append(type, whole.contentType().hashCode());
        whole.metadata().forEach((name, text) -> append(type, name.hashCode(), text.hashCode()));
        Content stub = new Content(
                /* tombstone= */ false,
                Bytes.EMPTY,
                type.toString(),
                Collections.emptySortedMap(),
                whole.idempotencyKey(),
                whole.expiresMillis());
        return new Version(version.dot(), version.time(), stub, version.contiguous());
    }

    /**
     * A document never becomes a stub: another node may have renewed it concurrently, and the merge then needs the
     * changes that only this version has.
     */
    private static boolean mayReplace(Content content) {
        return content.expiresMillis() != 0 && !content.value().isEmpty() && !content.isOfDocument();
    }

    /** Whether the content may become a stub, and is large enough for that to pay. */
    private static boolean canReplace(Content content) {
        if (!mayReplace(content)) {
            return false;
        }
        long bytes = content.value().size();
        for (Map.Entry<String, String> entry : content.metadata().entrySet()) {
            // The stub keeps a word each for the name and the value, so only the rest is saved.
            bytes += entry.getKey().length() + entry.getValue().length() - 2 * WORD_CHARS;
        }
        return bytes >= MIN_BYTES;
    }

    /** Returns the size of the value as it was written, whether or not this is its stub. */
    public static int valueBytes(Content content) {
        return content.isStub() ? word(content, SIZE) : content.value().size();
    }

    public static int checksum(Content stub) {
        return word(stub, CHECKSUM);
    }

    static int valueDigest(Content stub) {
        return word(stub, VALUE_DIGEST);
    }

    /** Returns the hash codes of the type, and then those of each name and value in the metadata. */
    public static int[] hashCodes(Content stub) {
        int words = (stub.contentType().length() - TYPE.length()) / WORD_CHARS;
        return IntStream.range(FIRST_HASH_CODE, words)
                .map(index -> word(stub, index))
                .toArray();
    }

    private static void append(StringBuilder type, int... words) {
        for (int word : words) {
            type.append(HexFormat.of().toHexDigits(word));
        }
    }

    /** A malformed type yields some number and no exception, because it may come from an untrusted backup. */
    private static int word(Content stub, int index) {
        String type = stub.contentType();
        int start = TYPE.length() + index * WORD_CHARS;
        int word = 0;
        for (int i = start; i < Math.min(type.length(), start + WORD_CHARS); i++) {
            word = word << 4 | Character.digit(type.charAt(i), 16);
        }
        return word;
    }
}
