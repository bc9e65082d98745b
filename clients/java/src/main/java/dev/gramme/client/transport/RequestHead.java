package dev.gramme.client.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The request line and the headers of an HTTP/1.1 request. Nothing in them can break out of its line. */
final class RequestHead {
    private static final List<String> RESTRICTED =
            List.of("connection", "content-length", "expect", "host", "transfer-encoding", "upgrade");

    private final String method;
    private final String target;
    /** Names and values in turn. */
    private final List<String> headers = new ArrayList<>(24);

    /** @throws IllegalArgumentException if HTTP can't carry the path or a header */
    RequestHead(Origin origin, Request request, Map<String, String> ofClient, Map<String, String> ofCall) {
        method = request.method();
        target = origin.target(request.path());
        for (int i = 0; i < target.length(); i++) {
            if (target.charAt(i) <= ' ' || target.charAt(i) > '~') {
                throw new IllegalArgumentException("illegal character at index " + i + " of the path " + target);
            }
        }
        set("Host", origin.authority());
        set("User-Agent", "gramme-java");
        ofClient.forEach(this::set);
        ofCall.forEach(this::setForApplication);
        request.headers().forEach(this::setChecked);
        if (!method.equals("GET")) {
            set("Content-Length", Integer.toString(request.body().length));
        }
    }

    /** Follows the rules of {@code java.net.http}, including its property for exceptions. */
    private void setForApplication(String name, String value) {
        for (String restricted : RESTRICTED) {
            if (restricted.equalsIgnoreCase(name)
                    && !System.getProperty("jdk.httpclient.allowRestrictedHeaders", "")
                            .toLowerCase(Locale.ROOT)
                            .contains(restricted)) {
                throw new IllegalArgumentException("restricted header name: \"" + name + '"');
            }
        }
        setChecked(name, value);
    }

    private void setChecked(String name, String value) {
        boolean isValid = !name.isEmpty();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            isValid &= (c >= 'a' && c <= 'z') || (c > ' ' && c <= '~' && "\"(),/:;<=>?@[\\]{}".indexOf(c) < 0);
        }
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            isValid &= (c >= ' ' || c == '\t') && c != 0x7F && c <= 0xFF;
        }
        if (!isValid) {
            throw new IllegalArgumentException("the header \"" + name + "\" has a character that HTTP can't carry");
        }
        set(name, value);
    }

    private void set(String name, String value) {
        for (int i = 0; i < headers.size(); i += 2) {
            if (headers.get(i).equalsIgnoreCase(name)) {
                headers.set(i + 1, value);
                return;
            }
        }
        headers.add(name);
        headers.add(value);
    }

    /** @param proxied the node's scheme and authority if a forward proxy reads the request, and otherwise empty */
    ByteBuffer encode(String proxied) {
        return encode(method, proxied.concat(target), true, !proxied.isEmpty());
    }

    /** Returns the request that asks a proxy for a tunnel. The proxy sees only its own headers. */
    ByteBuffer encodeConnect(String hostAndPort) {
        return encode("CONNECT", hostAndPort, false, true);
    }

    private ByteBuffer encode(String verb, String resource, boolean isForNode, boolean isForProxy) {
        StringBuilder text = new StringBuilder(24 * headers.size());
        text.append(verb).append(' ').append(resource).append(" HTTP/1.1\r\n");
        if (!isForNode) {
            text.append("Host: ").append(resource).append("\r\n");
        }
        for (int i = 0; i < headers.size(); i += 2) {
            String name = headers.get(i);
            if (name.regionMatches(true, 0, "proxy-", 0, 6) ? isForProxy : isForNode) {
                text.append(name).append(": ").append(headers.get(i + 1)).append("\r\n");
            }
        }
        return ByteBuffer.wrap(text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    }
}
