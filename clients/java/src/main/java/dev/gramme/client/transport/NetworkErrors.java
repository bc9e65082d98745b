package dev.gramme.client.transport;

import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Explains the exceptions of requests that got no response. */
public final class NetworkErrors {
    /** How a port with TLS ends a plain request. It resets the connection if it has not read the whole body. */
    private static final Pattern HUNG_UP = Pattern.compile(
            ResponseParser.NO_RESPONSE + "|header parser received no bytes|Connection reset|Broken pipe");

    private NetworkErrors() {}

    /** Says why a node has not answered. Java's exceptions for that often have no message. */
    public static String describe(String url, Throwable failure) {
        if (url.isEmpty()) {
            return failure.toString();
        }
        if (failure instanceof Dialer.ProxyUnreachableException) {
            return String.valueOf(failure.getMessage());
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
                return "the host name " + URI.create(url).getHost() + " is unknown";
            }
        }
        if (failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException) {
            return "can't connect";
        }
        if (failure instanceof SSLException) {
            return failure + ". Check that the node uses TLS, and that the client has its CA";
        }
        String text = ResponseParser.NO_RESPONSE.equals(failure.getMessage())
                ? ResponseParser.NO_RESPONSE
                : failure.toString();
        if (mayNeedTls(url, failure)) {
            return text + ". If the node uses TLS, write https://";
        }
        return failure instanceof TimeoutException ? "no complete response in time" : text;
    }

    /** Whether a plain request has ended as it would at a port with TLS. */
    public static boolean mayNeedTls(String url, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (HUNG_UP.matcher(cause.toString()).find()) {
                return url.startsWith("http:");
            }
        }
        return false;
    }
}
