package dev.gramme.model.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A permission: a kind of request that an access key allows. The order of the constants is part of the wire format. */
public enum Permission {
    /** Read values, and the properties of buckets. */
    READ,
    /** Write, renew and delete values. */
    WRITE,
    /**
     * Change the properties of buckets. If granted for all buckets, it also allows everything about the cluster, its
     * access keys and its backups, and includes {@link #METRICS}.
     */
    ADMIN,
    /** See metrics and the state of the cluster. */
    METRICS;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Permission> named(String text) {
        return Stream.of(values())
                .filter(permission -> permission.text().equals(text))
                .findFirst();
    }

    /** Returns the names of all permissions, for messages to people. */
    public static String names() {
        return Stream.of(values()).map(Permission::text).collect(Collectors.joining(", "));
    }
}
