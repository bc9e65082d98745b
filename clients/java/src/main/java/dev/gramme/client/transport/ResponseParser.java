package dev.gramme.client.transport;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.EOFException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;

/** Parses the HTTP/1.1 responses of one connection (RFC 9112), from pieces of any size. Not thread-safe. */
final class ResponseParser {
    static final String NO_RESPONSE = "the connection was closed without a response";

    private static final int MAX_HEAD_BYTES = 384 << 10;
    private static final int MAX_BODY_BYTES = Integer.MAX_VALUE - 8;
    /** Beyond this, memory is allocated for the bytes that arrive, and not for those that a header announces. */
    private static final int MAX_RESERVED_BYTES = 2 << 20;

    private enum State {
        STATUS,
        HEADERS,
        BODY,
        BODY_UNTIL_CLOSE,
        CHUNK_SIZE,
        CHUNK,
        CHUNK_END,
        TRAILERS,
        DONE
    }

    /** A node's responses repeat their header names and many values, so these are kept by their position. */
    private final String[] latest = Collections.nCopies(32, "").toArray(String[]::new);

    private int texts;
    private State state = State.STATUS;
    private byte[] line = new byte[256];
    private int lineBytes;
    private int headBytes;
    private int status;
    private boolean keepsAlive;
    private boolean isChunked;
    /** Of the body or the chunk; -1 if unknown. */
    private int missingBytes;

    private ObjectNode fields = Answer.JSON.createObjectNode();
    private byte[] body = Request.NO_BODY;
    private int bodyBytes;

    /** Consumes a heap buffer up to the end of the response. */
    void parse(ByteBuffer input) throws ProtocolException {
        while (input.hasRemaining() && state != State.DONE) {
            if (state == State.BODY || state == State.CHUNK || state == State.BODY_UNTIL_CLOSE) {
                readBody(input);
            } else if (readLine(input)) {
                state = afterLine();
                lineBytes = 0;
            }
        }
    }

    /** The peer has closed the connection, which ends only a body without a length. */
    void endOfInput() throws EOFException {
        if (state != State.BODY_UNTIL_CLOSE && state != State.DONE) {
            throw new EOFException(hasBegun() ? "the connection was closed in the middle of a response" : NO_RESPONSE);
        }
        state = State.DONE;
        keepsAlive = false;
    }

    boolean hasBegun() {
        return state != State.STATUS || headBytes > 0;
    }

    boolean hasHead() {
        return state != State.STATUS && state != State.HEADERS;
    }

    boolean isDone() {
        return state == State.DONE;
    }

    boolean keepsAlive() {
        return keepsAlive;
    }

    int status() {
        return status;
    }

    /** Returns the complete response, and gets ready for the next. */
    Answer take(String node) {
        Answer answer =
                Answer.of(node, status, fields, bodyBytes == body.length ? body : Arrays.copyOf(body, bodyBytes));
        state = State.STATUS;
        fields = Answer.JSON.createObjectNode();
        body = Request.NO_BODY;
        bodyBytes = 0;
        headBytes = 0;
        return answer;
    }

    private boolean readLine(ByteBuffer input) throws ProtocolException {
        byte[] bytes = input.array();
        int limit = input.limit();
        int end = input.position();
        while (end < limit && bytes[end] != '\n') {
            end++;
        }
        int count = end - input.position();
        headBytes += count + 1;
        if (headBytes > MAX_HEAD_BYTES) {
            throw new ProtocolException("the headers of the response have more than " + MAX_HEAD_BYTES + " bytes");
        }
        if (lineBytes + count > line.length) {
            line = Arrays.copyOf(line, 2 * (lineBytes + count));
        }
        input.get(line, lineBytes, count);
        lineBytes += count;
        if (end == limit) {
            return false;
        }
        input.get();
        lineBytes -= lineBytes > 0 && line[lineBytes - 1] == '\r' ? 1 : 0;
        return true;
    }

    private State afterLine() throws ProtocolException {
        return switch (state) {
            case STATUS -> afterStatus();
            case HEADERS -> lineBytes == 0 ? afterHead() : afterHeader();
            case CHUNK_SIZE -> {
                headBytes = 0;
                missingBytes = number(text(0, indexOf(';')), 16);
                yield missingBytes == 0 ? State.TRAILERS : State.CHUNK;
            }
            case CHUNK_END -> {
                require(lineBytes == 0, "a chunk is longer than its size");
                yield State.CHUNK_SIZE;
            }
            case TRAILERS -> lineBytes == 0 ? State.DONE : State.TRAILERS;
            case BODY, BODY_UNTIL_CLOSE, CHUNK, DONE -> throw new IllegalStateException(state + " has no lines");
        };
    }

    private State afterStatus() throws ProtocolException {
        texts = 0;
        require(lineBytes >= 12 && text(0, 7).equals("HTTP/1."), "it has no status line");
        status = number(text(9, Math.min(13, lineBytes)), 10);
        require(status >= 100 && status <= 999, "its status is out of range");
        keepsAlive = line[7] != '0';
        isChunked = false;
        missingBytes = -1;
        fields.removeAll();
        return State.HEADERS;
    }

    private State afterHeader() throws ProtocolException {
        int colon = indexOf(':');
        if (colon == lineBytes || line[0] <= ' ') {
            // An obsolete continuation line. No header that the client reads has one.
            return State.HEADERS;
        }
        for (int i = 0; i < colon; i++) {
            line[i] = line[i] >= 'A' && line[i] <= 'Z' ? (byte) (line[i] - 'A' + 'a') : line[i];
        }
        String name = text(0, colon);
        String value = text(colon + 1, lineBytes);
        switch (name) {
            case "content-length" -> {
                int length = number(value, 10);
                require(missingBytes < 0 || missingBytes == length, "it has two lengths");
                missingBytes = length;
            }
            case "transfer-encoding" -> {
                require(value.equalsIgnoreCase("chunked"), "its transfer encoding is unknown");
                isChunked = true;
            }
            case "connection" -> keepsAlive &= !value.toLowerCase(Locale.ROOT).contains("close");
            default -> Answer.addHeader(fields, name, value);
        }
        return State.HEADERS;
    }

    private State afterHead() {
        if (status < 200) {
            return State.STATUS;
        }
        if (status == 204 || status == 304) {
            keepsAlive &= !isChunked && missingBytes <= 0;
            return State.DONE;
        }
        if (isChunked) {
            return State.CHUNK_SIZE;
        }
        return missingBytes < 0 ? State.BODY_UNTIL_CLOSE : missingBytes == 0 ? State.DONE : State.BODY;
    }

    private void readBody(ByteBuffer input) throws ProtocolException {
        int count = missingBytes < 0 ? input.remaining() : Math.min(missingBytes, input.remaining());
        require(count <= MAX_BODY_BYTES - bodyBytes, "its body is too large");
        if (bodyBytes + count > body.length) {
            long more = Math.max(Math.max(count, bodyBytes), Math.min(missingBytes, MAX_RESERVED_BYTES));
            body = Arrays.copyOf(body, (int) Math.min(MAX_BODY_BYTES, bodyBytes + more));
        }
        input.get(body, bodyBytes, count);
        bodyBytes += count;
        missingBytes -= missingBytes < 0 ? 0 : count;
        if (missingBytes == 0) {
            state = isChunked ? State.CHUNK_END : State.DONE;
        }
    }

    /** Returns the length of the line if it lacks the character. */
    private int indexOf(char sought) {
        int at = 0;
        while (at < lineBytes && line[at] != sought) {
            at++;
        }
        return at;
    }

    private String text(int from, int to) {
        int start = from < to && line[from] == ' ' ? from + 1 : from;
        int slot = texts++ & (latest.length - 1);
        String known = latest[slot];
        boolean isSame = known.length() == to - start;
        for (int i = start; isSame && i < to; i++) {
            isSame = known.charAt(i - start) == line[i];
        }
        if (!isSame) {
            latest[slot] = new String(line, start, to - start, StandardCharsets.ISO_8859_1).trim();
        }
        return latest[slot];
    }

    private static int number(String digits, int radix) throws ProtocolException {
        int number;
        try {
            number = Integer.parseInt(digits, radix);
        } catch (NumberFormatException e) {
            number = -1;
        }
        require(number >= 0, "its status or length is invalid");
        return number;
    }

    private static void require(boolean holds, String otherwise) throws ProtocolException {
        if (!holds) {
            throw new ProtocolException("the response is not valid HTTP: " + otherwise);
        }
    }
}
