package dev.gramme.tools.input;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a text. Without a flag it is detected only from reliable evidence: a byte-order mark, the zero bytes
 * of UTF-16, or valid UTF-8, which other encodings hardly ever produce by chance.
 *
 * @param markBytes the length of the byte-order mark
 */
record Encoding(Charset charset, int markBytes) {
    /** The encodings with a byte-order mark. The mark of UTF-32LE begins with that of UTF-16LE, so it comes first. */
    private static final List<String> MARKED = List.of("UTF-8", "UTF-32LE", "UTF-32BE", "UTF-16LE", "UTF-16BE");

    /** @throws IOException if the byte-order mark contradicts the encoding that the user named */
    static Encoding of(byte[] first, @Nullable Charset named) throws IOException {
        Encoding marked = marked(first);
        if (marked != null) {
            if (named != null && !marked.charset().name().startsWith(named.name())) {
                throw new IOException("the byte-order mark of the input says " + marked.charset() + ", not " + named
                        + ". Leave out --encoding");
            }
            return marked;
        }
        if (named != null && !named.equals(StandardCharsets.UTF_16)) {
            return new Encoding(named, 0);
        }
        Charset byZeros = byZeros(first);
        return new Encoding(byZeros == null ? StandardCharsets.UTF_8 : byZeros, 0);
    }

    private static @Nullable Encoding marked(byte[] first) {
        for (String name : MARKED) {
            byte[] mark = "\ufeff".getBytes(Charset.forName(name));
            if (Arrays.equals(mark, Arrays.copyOf(first, Math.min(mark.length, first.length)))) {
                return new Encoding(Charset.forName(name), mark.length);
            }
        }
        return null;
    }

    /**
     * Recognizes UTF-16 without a mark. Its line ends, digits and Latin letters have a zero byte each, always on the
     * same side; other text has none.
     */
    private static @Nullable Charset byZeros(byte[] first) throws IOException {
        boolean even = false;
        boolean odd = false;
        for (int i = 0; i < first.length; i++) {
            even |= first[i] == 0 && i % 2 == 0;
            odd |= first[i] == 0 && i % 2 == 1;
        }
        if (!even && !odd) {
            return null;
        }
        Charset utf16 = even ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
        if ((even && odd) || hasStrayZeros(first, utf16)) {
            String bytes = new String(first, StandardCharsets.ISO_8859_1);
            long line = bytes.substring(0, bytes.indexOf(0) + 1).lines().count();
            throw new IOException("line " + line + " has a NUL byte (0x00), so the input is damaged or is not text."
                    + " Remove such bytes with: tr -d '\\000' < FILE. To keep them, or if the text is UTF-16, name its"
                    + " encoding with --encoding");
        }
        return utf16;
    }

    /** Whether this is rather text of one byte per letter, whose few zeros lie on one side by chance. */
    private static boolean hasStrayZeros(byte[] first, Charset utf16) {
        String bytes = new String(first, StandardCharsets.ISO_8859_1);
        if (4 * bytes.chars().filter(each -> each == 0).count() > first.length) {
            return false;
        }
        if (bytes.lines().count() > 2 && new String(first, utf16).lines().count() == 1) {
            return true;
        }
        // UTF-16 with few zeros is in another script, whose bytes are control characters or invalid in UTF-8.
        String text = new String(first, StandardCharsets.UTF_8);
        return text.chars().limit(text.length() - 1L).noneMatch(each -> each == '\ufffd')
                && text.chars().allMatch(each -> each >= ' ' || "\0\t\r\n".indexOf(each) >= 0);
    }
}
