package dev.gramme.http.dynamodb.request;

import dev.gramme.http.Reply;
import dev.gramme.http.RequestBody;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Builds the reply to a successful call, compressed with gzip or deflate if it is large and the client accepts that.
 */
public final class Compression {
    private static final int LEAST_BYTES = 4_096;
    private static final String IDENTITY = "identity";
    private static final List<String> ENCODINGS = List.of("gzip", "deflate", IDENTITY);
    private static final Pattern WEIGHTED = Pattern.compile("([a-z*]+)(?:;q=([0-9]++\\.?[0-9]*+|\\.[0-9]++))?");

    private Compression() {}

    public static Uni<Reply> reply(byte[] body, RoutingContext http) {
        String encoding = body.length < LEAST_BYTES
                ? IDENTITY
                : choose(String.join(",", http.request().headers().getAll(HttpHeaders.ACCEPT_ENCODING)));
        if (encoding.equals(IDENTITY)) {
            return Uni.createFrom().item(Replies.ok(body));
        }
        boolean isGzip = encoding.equals("gzip");
        return RequestBody.convert(
                () -> Replies.ok(compress(body, isGzip)).header("Content-Encoding", encoding), body.length, http);
    }

    /** The highest weight wins, and then the first. A star stands for all that are not named (RFC 9110, 12.5.3). */
    static String choose(String accepted) {
        SequencedMap<String, Double> weights = new LinkedHashMap<>();
        for (String each : accepted.toLowerCase(Locale.ROOT)
                .replace(" ", "")
                .replace("\t", "")
                .split(",", -1)) {
            Matcher match = WEIGHTED.matcher(each);
            if (match.matches()) {
                double weight = Double.parseDouble(Objects.requireNonNullElse(match.group(2), "1"));
                if (match.group(1).equals("*")) {
                    ENCODINGS.forEach(encoding -> weights.putIfAbsent(encoding, weight));
                } else if (ENCODINGS.contains(match.group(1))) {
                    weights.putLast(match.group(1), weight);
                }
            }
        }
        return weights.entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .reduce((best, next) -> next.getValue() > best.getValue() ? next : best)
                .map(Map.Entry::getKey)
                .orElse(IDENTITY);
    }

    private static byte[] compress(byte[] body, boolean isGzip) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = isGzip ? new GZIPOutputStream(compressed) : new DeflaterOutputStream(compressed)) {
            out.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }
}
