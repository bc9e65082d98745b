package dev.gramme.tools.input;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import org.jspecify.annotations.Nullable;

/**
 * Decodes text, and fails at the first invalid bytes with the number of their line, after all text before them has been
 * read. The JDK's own reader can't tell the position.
 */
final class StrictReader extends Reader {
    private static final int BUFFER_BYTES = 1 << 14;

    private final InputStream in;
    private final Charset charset;
    private final CharsetDecoder decoder;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES).flip();
    private long line = 1;
    private char last;
    private boolean ended;
    private @Nullable WrongEncodingException fault;

    StrictReader(InputStream in, Charset charset) {
        this.in = in;
        this.charset = charset;
        // A new decoder reports invalid bytes. Only the decoder's convenience methods replace them.
        this.decoder = charset.newDecoder();
    }

    /** @param length at least 2, because one character may take two */
    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        CharBuffer chars = CharBuffer.wrap(buffer, offset, length).slice();
        while (fault == null) {
            CoderResult result = decoder.decode(bytes, chars, ended);
            count(buffer, offset, chars.position());
            if (result.isError()) {
                fault = new WrongEncodingException("line " + line + " is not " + charset.name()
                        + ". Name the encoding of the file, for example --encoding windows-1252");
            }
            if (chars.position() > 0) {
                return chars.position();
            }
            if (fault == null && ended) {
                return -1;
            }
            if (fault == null) {
                fill();
            }
        }
        throw fault;
    }

    private void fill() throws IOException {
        bytes.compact();
        int read = in.read(bytes.array(), bytes.position(), bytes.remaining());
        ended = read < 0;
        bytes.position(bytes.position() + Math.max(read, 0)).flip();
    }

    private void count(char[] buffer, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            char c = buffer[i];
            line += c == '\r' || c == '\n' && last != '\r' ? 1 : 0;
            last = c;
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
