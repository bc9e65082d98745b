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
        if (even && odd) {
            throw new IOException(
                    "the input is not text, because it contains zero bytes. If it is text, name its encoding with"
                            + " --encoding");
        }
        return even ? StandardCharsets.UTF_16BE : odd ? StandardCharsets.UTF_16LE : null;
    }
}
