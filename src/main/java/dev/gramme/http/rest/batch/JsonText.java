package dev.gramme.http.rest.batch;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds JSON from bytes. A general generator would decode each stored value into characters and encode it again, which
 * costs more than reading it from the replicas. Not thread-safe.
 */
final class JsonText {
    static final long NOT_UTF8 = -1;

    private static final String SHORTLY_ESCAPED = "\"\\\b\t\n\f\r";
    private static final String SHORT_ESCAPES = "\"\\btnfr";

    private byte[] bytes;
    private int size;

    JsonText(int expectedBytes) {
        this.bytes = new byte[expectedBytes];
    }

    /** Returns the size of the text inside a JSON string, or {@link #NOT_UTF8}. */
    static long escapedSize(byte[] text) {
        long size = text.length;
        for (int i = endOfPlain(text, 0); i < text.length; i = endOfPlain(text, i)) {
            if (text[i] >= 0) {
                size += text[i] >= ' ' || SHORTLY_ESCAPED.indexOf(text[i]) >= 0 ? 1 : 5;
                i++;
            } else {
                int length = characterLength(text, i);
                if (length == 0) {
                    return NOT_UTF8;
                }
                i += length;
            }
        }
        return size;
    }

    /** Skips the ASCII characters that need no escape. */
    private static int endOfPlain(byte[] text, int from) {
        for (int i = from; i < text.length; i++) {
            byte each = text[i];
            if (each < ' ' || each == '"' || each == '\\') {
                return i;
            }
        }
        return text.length;
    }

    /** Returns the length of the multibyte character that begins here; 0 if it is malformed (RFC 3629, section 3). */
    private static int characterLength(byte[] text, int at) {
        int length = Integer.numberOfLeadingZeros(~(text[at] << 24));
        if (length < 2 || length > 4 || length > text.length - at) {
            return 0;
        }
        int point = text[at] & (0x7F >> length);
        for (int i = at + 1; i < at + length; i++) {
            if ((text[i] & 0xC0) != 0x80) {
                return 0;
            }
            point = (point << 6) | (text[i] & 0x3F);
        }
        int shortest = point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
        boolean isSurrogate = point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE;
        return length == shortest && !isSurrogate && point <= Character.MAX_CODE_POINT ? length : 0;
    }

    /** Appends ASCII as it is. */
    JsonText raw(String ascii) {
        return raw(ascii.getBytes(StandardCharsets.ISO_8859_1));
    }

    JsonText raw(char ascii) {
        makeRoom(1);
        bytes[size++] = (byte) ascii;
        return this;
    }

    JsonText raw(byte[] json) {
        return raw(json, 0, json.length);
    }

    private JsonText raw(byte[] json, int from, int to) {
        makeRoom(to - from);
        System.arraycopy(json, from, bytes, size, to - from);
        size += to - from;
        return this;
    }

    JsonText string(String text) {
        return raw('"').escaped(text.getBytes(StandardCharsets.UTF_8)).raw('"');
    }

    /** Appends valid UTF-8 as the inside of a string. */
    JsonText escaped(byte[] text) {
        int copied = 0;
        for (int i = endOfPlain(text, 0); i < text.length; i = endOfPlain(text, i + 1)) {
            if (text[i] >= 0) {
                raw(text, copied, i).escape((char) text[i]);
                copied = i + 1;
            }
        }
        return raw(text, copied, text.length);
    }

    private void escape(char special) {
        int index = SHORTLY_ESCAPED.indexOf(special);
        raw('\\');
        if (index >= 0) {
            raw(SHORT_ESCAPES.charAt(index));
        } else {
            raw(special < 0x10 ? "u000" : "u001").raw("0123456789ABCDEF".charAt(special & 0xF));
        }
    }

    private void makeRoom(int more) {
        if (more > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * size));
        }
    }

    /** Returns the text, without a copy if it has the expected size. */
    byte[] toBytes() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }
}
