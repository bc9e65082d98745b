package dev.gramme.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Sends HTTP requests exactly as given, on one connection. Client libraries would correct them. */
public final class RawHttp implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Socket socket;
    private final InputStream in;

    public RawHttp(URL server) throws IOException {
        URI uri = URI.create(server.toString());
        socket = new Socket(uri.getHost(), uri.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = socket.getInputStream();
    }

    public record Answer(int status, String head, byte[] body) {
        /** The value of the first header with this name; null if there is none. */
        public String header(String name) {
            return head.lines()
                    .filter(line -> line.regionMatches(true, 0, name + ':', 0, name.length() + 1))
                    .map(line -> line.substring(name.length() + 1).strip())
                    .findFirst()
                    .orElse(null);
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        public boolean isProblem(String type) {
            return head.toLowerCase(Locale.ROOT).contains("content-type: application/problem+json")
                    && text().contains("\"urn:gramme:problem:" + type + '"');
        }
    }

    public static Answer ask(URL server, String method, String target, String... headers) throws IOException {
        try (RawHttp http = new RawHttp(server)) {
            return http.send(method, target, "", headers);
        }
    }

    public Answer send(String method, String target, String body, String... headers) throws IOException {
        StringBuilder request = new StringBuilder(method + ' ' + target + " HTTP/1.1\r\nHost: gramme\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        if (!body.isEmpty()) {
            request.append("Content-Length: ").append(body.length()).append("\r\n");
        }
        write(request + "\r\n" + body);
        return read(method.equals("HEAD"));
    }

    public void write(String latin) throws IOException {
        socket.getOutputStream().write(latin.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
    }

    public void stopSending() throws IOException {
        socket.shutdownOutput();
    }

    /** Waits until the server closes the connection or sends something, and returns whether it closed. */
    public boolean isClosedByServer() throws IOException {
        return in.read() < 0;
    }

    public Answer read() throws IOException {
        return read(false);
    }

    private Answer read(boolean headAlone) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        while (!head.toString(StandardCharsets.ISO_8859_1).endsWith("\r\n\r\n")) {
            int b = in.read();
            if (b < 0) {
                throw new IOException("closed after: " + head);
            }
            head.write(b);
        }
        String text = head.toString(StandardCharsets.ISO_8859_1);
        int status = Integer.parseInt(text.substring(9, 12));
        int length = 0;
        for (String line : text.split("\r\n")) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Integer.parseInt(line.substring(15).strip());
            }
        }
        return new Answer(status, text, in.readNBytes(headAlone ? 0 : length));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
