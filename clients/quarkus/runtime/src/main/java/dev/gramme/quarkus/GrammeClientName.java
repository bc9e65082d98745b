package dev.gramme.quarkus;

import jakarta.inject.Qualifier;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Injects the client that {@code quarkus.gramme.clients.NAME.*} configures, instead of the default one. */
@Qualifier
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER, ElementType.METHOD})
public @interface GrammeClientName {
    /** The name of the client that {@code quarkus.gramme.*} configures. */
    String DEFAULT = "default";

    String value();
}
