package dev.gramme.tools.input;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * An input as text, decompressed and decoded.
 *
 * @param reader reads the whole text, including the head
 * @param head the first characters, {@value #HEAD_CHARACTERS} at most, from which the format is detected
 * @param isWhole whether the head is the whole text
 */
public record Text(Reader reader, String head, boolean isWhole) implements Closeable {
    private static final int HEAD_CHARACTERS = 1 << 16;
    private static final int HEAD_BYTES = 1 << 12;
    /** The first bytes of a gzip file, one character for each. */
    private static final String GZIP = "\u001f\u008b";

    /** Files that are not text, by their first bytes. */
    private static final Map<String, String> BINARY = Map.of(
            "PK\u0003\u0004", "a spreadsheet or a zip archive. Save the table as CSV, or unpack the archive",
            "\u00d0\u00cf\u0011\u00e0", "an old spreadsheet. Save the table as CSV",
            "BZh", "compressed with bzip2. Unpack it with: bzip2 -dc FILE | gramme import -",
            "\u00fd7zXZ", "compressed with xz. Unpack it with: xz -dc FILE | gramme import -",
            "(\u00b5/\u00fd", "compressed with zstd. Unpack it with: zstd -dc FILE | gramme import -",
            "PAR1", "a Parquet file. Convert it to CSV or to JSON lines",
            "SQLite format 3", "an SQLite database. Export the table as CSV",
            "%PDF", "a PDF file. Save its table as CSV");

    /**
     * Opens an input and reads only its head.
     *
     * @param encoding null to detect it from the byte-order mark, with UTF-8 as the default
     * @throws IOException if the input is not text, or not in this encoding
     */
    public static Text open(Input input, @Nullable Charset encoding) throws IOException {
        InputStream in = input.open();
        try {
            byte[] first = in.readNBytes(HEAD_BYTES);
            InputStream all = new SequenceInputStream(new ByteArrayInputStream(first), in);
            if (startsWith(first, GZIP)) {
                all = new GZIPInputStream(new ConcatenatedGzipStream(all), HEAD_BYTES);
                first = all.readNBytes(HEAD_BYTES);
                all = new SequenceInputStream(new ByteArrayInputStream(first), all);
            }
            for (Map.Entry<String, String> kind : BINARY.entrySet()) {
                if (startsWith(first, kind.getKey())) {
                    throw new IOException(input.name() + " is not text but " + kind.getValue());
                }
            }
            Encoding found = Encoding.of(first, encoding);
            all.skipNBytes(found.markBytes());
            return of(new BufferedReader(new StrictReader(all, found.charset()), HEAD_CHARACTERS));
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
    }

    private static boolean startsWith(byte[] first, String magic) {
        return new String(first, StandardCharsets.ISO_8859_1).startsWith(magic);
    }

    private static Text of(Reader reader) throws IOException {
        reader.mark(HEAD_CHARACTERS);
        char[] head = new char[HEAD_CHARACTERS];
        int length = 0;
        int read = 0;
        while (read >= 0 && length < head.length) {
            read = reader.read(head, length, head.length - length);
            length += Math.max(read, 0);
        }
        reader.reset();
        return new Text(reader, new String(head, 0, length), read < 0);
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
