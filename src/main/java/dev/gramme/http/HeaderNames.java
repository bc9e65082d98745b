package dev.gramme.http;

import io.netty.util.AsciiString;

/**
 * The request headers that each get or put looks for, apart from those that Vert.x names. An {@link AsciiString} keeps
 * its hash code, whereas a string would be hashed for each lookup.
 */
public final class HeaderNames {
    public static final AsciiString ATTEMPT = AsciiString.cached("gramme-attempt");
    public static final AsciiString CONTEXT = AsciiString.cached("gramme-context");
    public static final AsciiString FORWARDED_PREFIX = AsciiString.cached("x-forwarded-prefix");
    public static final AsciiString IDEMPOTENCY_KEY = AsciiString.cached("idempotency-key");
    public static final AsciiString IF_UNMODIFIED_SINCE = AsciiString.cached("if-unmodified-since");
    public static final AsciiString RING = AsciiString.cached("gramme-ring");
    public static final AsciiString TTL = AsciiString.cached("gramme-ttl");

    private HeaderNames() {}
}
