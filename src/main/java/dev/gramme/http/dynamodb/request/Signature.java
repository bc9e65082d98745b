package dev.gramme.http.dynamodb.request;

import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import io.vertx.core.http.HttpServerRequest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@code Authorization} of a request that is signed with AWS's Signature Version 4.
 *
 * <p>The client computes an HMAC over the request's method, path, chosen headers and body, with a key that is derived
 * from its secret and the scope. {@link #verify} repeats that computation.
 *
 * @param keyName the access key id
 * @param scope the date, the region, the service and {@code aws4_request}, with slashes between them
 * @param headers the names of the signed headers, with semicolons between them
 * @param hex the signature itself, in hexadecimal digits
 */
public record Signature(String keyName, String scope, String headers, String hex) {
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final Pattern FORM = Pattern.compile(
            ALGORITHM
                    + " +Credential=([^/,]+)/([0-9]{8}/[^/,]+/[^/,]+/aws4_request), *SignedHeaders=([^, ]+), *Signature=([0-9A-Za-z]+)");
    private static final Pattern SPACES = Pattern.compile(" +");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Duration MAX_SKEW = Duration.ofMinutes(15);

    /** Returns null if the header is something else. */
    public static @Nullable Signature parse(@Nullable String authorization) {
        Matcher form = FORM.matcher(authorization == null ? "" : authorization);
        return form.matches() ? new Signature(form.group(1), form.group(2), form.group(3), form.group(4)) : null;
    }

    public String region() {
        return scope.split("/", -1)[1];
    }

    /** @throws Refusal if the request is not for this API or not from now, or leaves its operation unsigned */
    public void checkScope(HttpServerRequest request, Instant now) {
        Instant signed = timeOf(request);
        String time = TIME.format(signed);
        List<String> names = List.of(headers.split(";", -1));
        if (!names.contains("x-amz-target") || names.stream().noneMatch(Signature::isHost)) {
            throw new Refusal(
                    Refusal.Kind.INCOMPLETE_SIGNATURE,
                    "'Host' and 'X-Amz-Target' must be a 'SignedHeader' in the AWS Authorization.");
        }
        if (!time.startsWith(scope.substring(0, 8)) || !scope.endsWith("/dynamodb/aws4_request")) {
            throw invalid("Credential should be scoped to the date of the request and to correct service: 'dynamodb'.");
        }
        if (signed.isBefore(now.minus(MAX_SKEW))) {
            throw invalid("Signature expired: " + time + " is now earlier than " + TIME.format(now.minus(MAX_SKEW))
                    + " (" + TIME.format(now) + " - 15 min.)");
        }
        if (signed.isAfter(now.plus(MAX_SKEW))) {
            throw invalid("Signature not yet current: " + time + " is still later than "
                    + TIME.format(now.plus(MAX_SKEW)) + " (" + TIME.format(now) + " + 15 min.)");
        }
    }

    private static Instant timeOf(HttpServerRequest request) {
        String own = request.getHeader("X-Amz-Date");
        String time = own != null ? own : String.valueOf(request.getHeader("Date"));
        try {
            return (own == null && time.contains(" ") ? DateTimeFormatter.RFC_1123_DATE_TIME : TIME)
                    .parse(time, Instant::from);
        } catch (DateTimeException e) {
            throw new Refusal(
                    Refusal.Kind.INCOMPLETE_SIGNATURE,
                    "Authorization header requires existence of either a 'X-Amz-Date' header in ISO-8601 'basic format' or a 'Date' header.");
        }
    }

    private static boolean isHost(String header) {
        return header.equals("host") || header.equals(":authority");
    }

    /** Returns the host and port that the client has asked. HTTP/2 has no header Host. */
    public static String hostOf(HttpServerRequest request) {
        return Objects.requireNonNullElseGet(request.getHeader("Host"), () -> String.valueOf(request.authority()));
    }

    /**
     * Returns the paths that the client may have signed. A reverse proxy may have removed a prefix from the path, which
     * it then names in {@code X-Forwarded-Prefix}. That header need not be trusted, because a wrong prefix only fails
     * the signature.
     */
    private static List<String> pathsOf(HttpServerRequest request) {
        String prefix = request.getHeader("X-Forwarded-Prefix");
        if (prefix == null) {
            return List.of(request.path());
        }
        // A signature encodes the path a second time.
        String path = URLEncoder.encode(prefix.replaceFirst("/$", ""), StandardCharsets.UTF_8)
                .replace("%2F", "/")
                .replace("%7E", "~");
        return List.of(path + '/', path, request.path());
    }

    /** @throws Refusal unless one of the secrets has signed this request */
    public void verify(HttpServerRequest request, Bytes body, List<String> secrets) {
        String time = TIME.format(timeOf(request));
        String behindPath = canonicalBehindPath(request, body);
        List<String> texts = pathsOf(request).stream()
                .map(path ->
                        String.join("\n", ALGORITHM, time, scope, hashOf(Bytes.utf8("POST\n" + path + behindPath))))
                .toList();
        for (String secret : secrets) {
            byte[] key = Bytes.utf8("AWS4" + secret).array();
            for (String part : scope.split("/", -1)) {
                key = hmac(key, part);
            }
            for (String signed : texts) {
                if (MessageDigest.isEqual(
                        Bytes.utf8(HexFormat.of().formatHex(hmac(key, signed))).array(),
                        Bytes.utf8(hex).array())) {
                    return;
                }
            }
        }
        throw invalid(
                "The request signature we calculated does not match the signature you provided. Check your AWS Secret Access Key and signing method. Consult the service documentation for details.");
    }

    /** Returns the lines of AWS's canonical request that follow the path: query, signed headers and the body's hash. */
    private String canonicalBehindPath(HttpServerRequest request, Bytes body) {
        StringBuilder lines = new StringBuilder("\n")
                .append(Objects.requireNonNullElse(request.query(), ""))
                .append('\n');
        for (String name : headers.split(";", -1)) {
            List<String> values =
                    isHost(name) ? List.of(hostOf(request)) : request.headers().getAll(name);
            lines.append(name)
                    .append(':')
                    .append(values.stream()
                            .map(value -> SPACES.matcher(value.strip()).replaceAll(" "))
                            .collect(Collectors.joining(",")))
                    .append('\n');
        }
        return lines.append('\n')
                .append(headers)
                .append('\n')
                .append(hashOf(body))
                .toString();
    }

    private static String hashOf(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.sha256().array());
    }

    private static byte[] hmac(byte[] key, String text) {
        return Hashes.hmacSha256(key).doFinal(Bytes.utf8(text).array());
    }

    private static Refusal invalid(String message) {
        return new Refusal(Refusal.Kind.INVALID_SIGNATURE, message);
    }
}
