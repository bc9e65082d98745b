package dev.gramme.tls;

/** The files of a certificate can't be used. The message names the file, what is wrong, and what to do. */
public final class BadCertificateException extends RuntimeException {
    public BadCertificateException(String message) {
        super(message);
    }

    BadCertificateException(String message, Throwable cause) {
        super(message, cause);
    }
}
