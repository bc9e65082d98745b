package dev.gramme.cli.input;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** An input as text, unpacked and decoded. Its first characters are available separately, to detect the format. */
public final class Text implements Closeable {
    static final int HEAD_CHARACTERS = 1 << 16;

    private static final int HEAD_BYTES = 1 << 12;

    private final Reader reader;
    private final String head;
    private final boolean whole;

    private Text(Reader reader, String head, boolean whole) {
        this.reader = reader;
        this.head = head;
        this.whole = whole;
    }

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
            if (FileKind.isGzip(first)) {
                all = new GZIPInputStream(new ConcatenatedGzipStream(all), HEAD_BYTES);
                first = all.readNBytes(HEAD_BYTES);
                all = new SequenceInputStream(new ByteArrayInputStream(first), all);
            }
            FileKind.refuseBinary(first, input.name());
            Encoding found = Encoding.of(first, encoding);
            all.skipNBytes(found.markBytes());
            return of(new BufferedReader(new StrictReader(all, found.charset()), HEAD_CHARACTERS));
        } catch (IOException | RuntimeException e) {
            in.close();
            throw e;
        }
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

    /** Returns the first characters, {@value #HEAD_CHARACTERS} at most. */
    public String head() {
        return head;
    }

    /** Whether the head is the whole text. */
    boolean isWhole() {
        return whole;
    }

    Reader reader() {
        return reader;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
