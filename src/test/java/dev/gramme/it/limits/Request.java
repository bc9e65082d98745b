package dev.gramme.it.limits;

import dev.gramme.model.version.Bytes;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A request on a connection of its own. The JDK's client would copy each body, and keep each answer whole.
 *
 * @param head the request line and the headers, each with its line end
 */
record Request(String head, byte[] body) {
    private static final int KEPT_BYTES = 64 << 10;
    private static final int TIMEOUT_MILLIS = 300_000;
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    static Request of(String method, String path) {
        return new Request(method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n", new byte[0]);
    }

    static Request get(String path) {
        return of("GET", path);
    }

    static Request dynamo(String operation, String json) {
        return of("POST", "/")
                .header("X-Amz-Target", "DynamoDB_20120810." + operation)
                .json(json);
    }

    static String joined(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
    }

    Request header(String name, String value) {
        return new Request(head + name + ": " + value + "\r\n", body);
    }

    Request body(byte[] bytes) {
        return new Request(head, bytes);
    }

    /** Single quotes become double ones. */
    Request json(String text) {
        return header("Content-Type", "application/json")
                .body(Bytes.utf8(text.replace('\'', '"')).array());
    }

    /** Of a stream of events it reads only the beginning. */
    Answer sendTo(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write(Bytes.utf8(head + "Content-Length: " + body.length + "\r\n\r\n")
                            .array());
            socket.getOutputStream().write(body);
            InputStream in = new BufferedInputStream(socket.getInputStream(), KEPT_BYTES);
            String answerHead = readHead(in);
            int length = bodyBytes(answerHead);
            byte[] kept = in.readNBytes(Math.min(length, KEPT_BYTES));
            byte[] skipped = new byte[KEPT_BYTES];
            for (int left = length - kept.length; left > 0; left -= KEPT_BYTES) {
                new DataInputStream(in).readFully(skipped, 0, Math.min(left, KEPT_BYTES));
            }
            return new Answer(Integer.parseInt(answerHead.split(" ")[1]), new String(kept, StandardCharsets.UTF_8));
        }
    }

    private int bodyBytes(String answerHead) {
        Matcher length = LENGTH.matcher(answerHead);
        if (length.find() && !head.startsWith("HEAD")) {
            return Integer.parseInt(length.group(1));
        }
        return answerHead.contains("text/event-stream") ? KEPT_BYTES : 0;
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf("\r\n\r\n", text.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the connection was closed after: " + text);
            }
            text.append((char) next);
        }
        return text.toString();
    }
}
