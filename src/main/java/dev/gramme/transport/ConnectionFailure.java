package dev.gramme.transport;

import dev.gramme.transport.frame.BatchFormat;
import dev.gramme.transport.frame.WrongKeyException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.cert.CertificateException;
import javax.crypto.AEADBadTagException;
import javax.net.ssl.SSLException;

/** Explains why a connection failed. TLS exceptions bury the reason in their chain of causes. */
final class ConnectionFailure {
    private static final String ALERT = "Received fatal alert: ";

    private ConnectionFailure() {}

    static String describe(Throwable failure) {
        if (isDamage(failure)) {
            return "a TLS record was damaged in transit";
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof CertificateException) {
                return message;
            }
            if (cause instanceof NotSslRecordException) {
                return "it does not use TLS, and this node does (--tls)";
            }
            if (cause instanceof SslHandshakeTimeoutException) {
                return "the TLS handshake timed out, as it does if a process hangs or the network drops large packets";
            }
            if (message.contains("Empty client certificate chain")) {
                return "it showed no certificate";
            }
            if (cause instanceof SSLException && message.contains(ALERT)) {
                return alert(message.substring(message.indexOf(ALERT) + ALERT.length()));
            }
        }
        return String.valueOf(failure.getMessage());
    }

    /** Whether a TLS record has failed its integrity check, at this end or at the other. */
    static boolean isDamage(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof AEADBadTagException
                    || String.valueOf(cause.getMessage()).contains(ALERT + "bad_record_mac")) {
                return true;
            }
        }
        return false;
    }

    /** Returns the cause and the remedy if the two sides disagree about TLS; empty after any other failure. */
    static String refusal(Throwable failure) {
        if (isDamage(failure)) {
            return "";
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException
                    || cause instanceof NotSslRecordException
                    || (cause instanceof SSLException
                            && String.valueOf(cause.getMessage()).contains(ALERT))) {
                return describe(failure) + ". " + PeerStatus.TLS_REMEDY;
            }
        }
        return "";
    }

    /** The same for the error with which a bridge has cut the connection. Another node at the address is no refusal. */
    static String refusal(String error) {
        if (error.startsWith(BatchFormat.MISADDRESSED)) {
            return "";
        }
        return error.equals(WrongKeyException.MESSAGE)
                ? PeerStatus.WRONG_KEY
                : "it answers that it got \"" + error + "\"";
    }

    private static String alert(String name) {
        return name.contains("certificate") || name.equals("unknown_ca")
                ? "it does not accept this node's certificate (" + name + "). Its log has the reason"
                : "it ended TLS with the alert " + name;
    }
}
