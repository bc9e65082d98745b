package dev.gramme.http.rest;

import io.vertx.core.MultiMap;
import java.util.stream.Stream;

/** The header {@code Prefer} (RFC 7240). A server may ignore any preference, so no value of it is an error. */
public final class Preferences {
    public static final String REPRESENTATION = "return=representation";

    private Preferences() {}

    /** Whether the client wants to see what it has changed. */
    public static boolean wantRepresentation(MultiMap headers) {
        return headers.getAll("Prefer").stream()
                .flatMap(line -> Stream.of(line.split(",")))
                .map(preference -> preference.split(";", 2)[0].replaceAll("[\\s\"]", ""))
                .anyMatch(REPRESENTATION::equalsIgnoreCase);
    }
}
